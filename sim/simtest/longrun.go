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
