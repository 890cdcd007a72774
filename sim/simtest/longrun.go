package simtest

import (
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// A process that hangs fails the test after maxRunTime. That week can take many minutes of real time, so the
// search names such a process earlier. The process may only be slow, so its case goes on until go test is about
// to time out.

// A process is named once its case has taken pollsUntilNotice polls of the watchdog, if it has also run for
// runTimeUntilNotice. The second limit spares the short cases that only wait for a real server.
const (
	pollsUntilNotice   = pollsPerMinute / 3
	runTimeUntilNotice = 30 * time.Minute
)

// noticeSlowCase names the oldest running process, if it has run for long.
func (cr *caseRun) noticeSlowCase() {
	cr.mu.Lock()
	defer cr.mu.Unlock()
	if i := slices.IndexFunc(cr.processes, (*process).isRunning); i >= 0 && cr.processes[i].runTime() >= runTimeUntilNotice {
		cr.processes[i].noticeLongRun("and the case has taken over 20s of real time. " +
			"If the program waits for ever, give it a timeout, or give the Job a short activeDeadlineSeconds")
	}
}

// errUnfinished is the error of a case that is still running just before go test times out.
var errUnfinished = fmt.Errorf("%w. The case did not finish, but may only be slow. "+
	"If the program waits for ever, give it a timeout. Otherwise raise -timeout", casetest.ErrOutOfTime)

// endBeforeTimeout aborts the case with the place of the oldest running process. It adds the place of the
// busiest process, if that has taken far more steps. It does nothing while no process has a place yet.
func (cr *caseRun) endBeforeTimeout() {
	running := slices.DeleteFunc(slices.Clone(cr.processes), func(p *process) bool {
		isInProgram := p.runTime() > 0 || p.latestStep != namedStep{}
		return !p.isRunning() || !isInProgram
	})
	if len(running) == 0 {
		return
	}
	steps := func(p *process) int { return cr.podState(p.attempt.Pod).steps }
	oldest := running[0]
	busiest := slices.MaxFunc(running, func(a, b *process) int { return steps(a) - steps(b) })
	cr.hung = oldest
	text := oldest.withPlace(fmt.Sprintf("The program in pod %s has run for %s of virtual time", oldest.attempt.Pod, oldest.runTimeText()))
	if steps(busiest) > 2*steps(oldest)+extraWork {
		cr.hung = busiest
		text += "\n" + busiest.withPlace(fmt.Sprintf("The program in pod %s has taken %d steps", busiest.attempt.Pod, steps(busiest)))
	}
	cr.abort(fmt.Errorf("%w.\n%s", errUnfinished, text))
}

// runTime returns the virtual time since the process has started.
func (p *process) runTime() time.Duration { return p.caseRun.cluster.Elapsed() - p.startedAt }

func (p *process) runTimeText() string {
	return legible.TrimZeros(p.runTime().Round(time.Second).String())
}

// startsUntilNotice is how many processes start after a process of a CronJob before that process is named.
const startsUntilNotice = 500

// noticeOvertakenRun is called when a process has started. It names a process of an earlier Job that has outlasted
// startsUntilNotice starts, if there is one.
func (cr *caseRun) noticeOvertakenRun() {
	latest := len(cr.processes) - 1
	if latest < startsUntilNotice {
		return
	}
	if p := cr.processes[latest-startsUntilNotice]; p.isRunning() && p.attempt.Job != cr.processes[latest].attempt.Job {
		p.noticeLongRun(fmt.Sprintf("and has outlasted %d later starts. If it hangs, give the Job a short activeDeadlineSeconds, "+
			"or set concurrencyPolicy to Forbid, which shows the hang sooner", startsUntilNotice))
	}
}

// noticeLongRun says that the process is still running. rest completes that sentence, which a search prints only
// once. It goes to standard error, because a test's log appears only when the test ends.
func (p *process) noticeLongRun(rest string) {
	cr := p.caseRun
	if cr.longRunNotices[rest] {
		return
	}
	field.Put(&cr.longRunNotices, rest, true)
	fmt.Fprintf(os.Stderr, "jobsim: in case %s, the program in pod %s is still running after %s of virtual time, %s. The search goes on.\n",
		cr.trial.Case(), p.attempt.Pod, p.runTimeText(), rest)
}
