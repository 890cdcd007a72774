package simtest

import (
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// A process that hangs stops the search after maxRunTime. That week can take many minutes of real time, so the
// search names such a process earlier. It cannot stop yet, because the process may only be slow.

// pollsUntilNotice is how many polls of the watchdog a case with a server in memory takes before that notice.
const pollsUntilNotice = pollsPerMinute / 3

// noticeSlowCase names the oldest running process, if there is one.
func (cr *caseRun) noticeSlowCase() {
	cr.mu.Lock()
	defer cr.mu.Unlock()
	if i := slices.IndexFunc(cr.processes, (*process).isRunning); i >= 0 {
		cr.processes[i].noticeLongRun("and the case has taken 20s of real time. " +
			"If the program waits for ever, give it a timeout, or give the Job a short activeDeadlineSeconds")
	}
}

// startsUntilNotice is how many processes start after a process of a CronJob before that notice.
const startsUntilNotice = 500

// noticeOvertakenRun is called when a process has started. It names a process of an earlier Job that has outlasted
// startsUntilNotice starts, if there is one.
func (cr *caseRun) noticeOvertakenRun() {
	latest := len(cr.processes) - 1
	if latest < startsUntilNotice {
		return
	}
	if p := cr.processes[latest-startsUntilNotice]; p.isRunning() && p.attempt.Job != cr.processes[latest].attempt.Job {
		p.noticeLongRun(fmt.Sprintf("after %d later starts. If it hangs, give the Job a short activeDeadlineSeconds, "+
			"or set concurrencyPolicy to Forbid, which shows the hang at once", startsUntilNotice))
	}
}

// noticeLongRun says that the process is still running, at most once in a search. rest completes that sentence.
// It prints to standard error, because a test's log appears only when the test ends.
func (p *process) noticeLongRun(rest string) {
	cr := p.caseRun
	if cr.hasNoticedLongRun {
		return
	}
	cr.hasNoticedLongRun = true
	elapsed := legible.TrimZeros(cr.cluster.Elapsed().Round(time.Second).String())
	fmt.Fprintf(os.Stderr, "jobsim: in case %s, the program in pod %s is still running at %s of virtual time, %s. The search goes on.\n",
		cr.trial.Case(), p.attempt.Pod, elapsed, rest)
}
