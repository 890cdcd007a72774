package simenv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// An ending describes the moment at which Scenario.Run returned, or was given up.
type ending struct {
	at     time.Duration
	err    error        // the result of Run, or errNotReturned
	jobs   []*jobRecord // in the order of their creation
	faults []*fault     // the faults that had hit Run's requests

	isDelayed     bool // whether lateWatch still held a watch back, or the client had given that watch up
	hasEndedWatch bool // whether the server had ended a watch that Run had not started again
	hasLostPod    bool // whether the cluster had removed a pod whose log Run needed
}

// results returns the outcome of each Job.
func (e *ending) results() []sim.Result {
	var results []sim.Result
	for _, r := range e.jobs {
		results = append(results, r.result)
	}
	return results
}

// judge gives m the failure or the warnings that follow from the ending e of its case.
func (x *exploration) judge(m *monitor, e *ending) {
	for i, r := range e.jobs {
		if i < shownOutcomes {
			m.outcomes = joinLines(m.outcomes, r.result.String())
		}
	}
	switch {
	case e.err == errNotReturned:
		e.judgeWait(m)
	case len(e.jobs) == 0 && m.trial.Case() == undisturbedCase:
		m.fail("no Job", "Run returned %s without having created a Job. It must create one through the Config of its Case.", e.describeResult())
	case x.createsSeveralJobs: // the test alone knows what each Job means for the result
	case e.hasDifferentJobs(): // the last Job is not a retry, but a rollback, for example
		x.caseWithDifferentJobs = cmp.Or(x.caseWithDifferentJobs, m.trial.Case())
	case e.err == nil:
		e.judgeSuccess(m)
		e.warnOfAbandonedJob(m)
	default:
		if x.AcceptError == nil || !x.AcceptError(e.err) {
			e.judgeError(m)
		}
		e.warnOfAbandonedJob(m)
	}
}

// hasDifferentJobs reports whether the function has created Jobs with different pod specs.
func (e *ending) hasDifferentJobs() bool {
	return slices.ContainsFunc(e.jobs, func(r *jobRecord) bool { return !isRetry(r.Job, e.jobs[0].Job) })
}

// judgeWait judges a function that has not returned.
func (e *ending) judgeWait(m *monitor) {
	if i := slices.IndexFunc(e.jobs, func(r *jobRecord) bool { return !r.hasEnded() }); i >= 0 {
		m.warn("Run was still waiting two hours after Job %s got stuck. "+
			"Give the Job activeDeadlineSeconds, or give the wait a timeout.", e.jobs[i].Name)
		return
	}
	since := "it began, and has no Job"
	if last := e.lastJob(); last != nil && last.isGone {
		since = fmt.Sprintf("Job %s was deleted", last.Name)
	} else if last != nil {
		since = fmt.Sprintf("Job %s finished", last.Name)
	}
	m.fail("never returns", "%s", joinLines("Run has not returned two hours after "+since+".", e.watchAdvice()))
}

// judgeSuccess judges a function that has returned nil.
func (e *ending) judgeSuccess(m *monitor) {
	last := e.lastJob()
	if last != nil && last.outcome == job.Complete {
		return
	}
	text := fmt.Sprintf("Run returned %s, but %s.", e.describeResult(), e.describeJob())
	m.fail("false success", "%s", joinLines(text, e.deletionNote(), e.watchAdvice()))
}

// judgeError judges a function that has returned an error which the scenario does not accept.
func (e *ending) judgeError(m *monitor) {
	if e.explainsError() {
		return
	}
	failedRequests := slices.DeleteFunc(slices.Clone(e.faults), func(f *fault) bool { return f == lateWatch })
	switch {
	case len(failedRequests) == 0:
		accept := "func(err error) bool { return errors.Is(err, yourError) }"
		if wait.Interrupted(e.err) {
			accept = "wait.Interrupted"
		}
		advice := "If Run returns this error on purpose, accept it in the Scenario:\n" +
			"  AcceptError: " + accept + ",\n" +
			"The error for a timeout is accepted if it wraps context.DeadlineExceeded."
		text := fmt.Sprintf("Run returned %s, but %s.", e.describeResult(), e.describeJob())
		m.fail("false failure", "%s", joinLines(text, e.deletionNote(), e.watchAdvice(), advice))
	case len(failedRequests) == 1 && failedRequests[0] == readFails:
		const advice = "An API server fails a request now and then. Repeat a read that fails, unless the error is lasting, such as NotFound or Forbidden."
		m.warn("%s", joinLines("Run gave up after one failed read, when "+e.describeJob()+".", e.deletionNote(), advice))
	}
}

// explainsError reports whether the function had to return an error, even if none of its requests has failed.
func (e *ending) explainsError() bool {
	if last := e.lastJob(); last != nil {
		removedByCluster := last.isDeleted && !last.deletedByRun
		if last.outcome == job.Failed || removedByCluster {
			return true
		}
	}
	return e.hasLostPod || e.isDelayed || errors.Is(e.err, context.DeadlineExceeded)
}

// warnOfAbandonedJob warns if the request to create a Job only seemed to fail, and the function has then neither
// deleted that Job nor waited for it.
func (e *ending) warnOfAbandonedJob(m *monitor) {
	name := m.journal.createdDespiteTimeout("jobs")
	i := slices.IndexFunc(e.jobs, func(r *jobRecord) bool { return r.Name == name })
	if i < 0 {
		return
	}
	r := e.jobs[i]
	wasAwaited := r == e.lastJob() && r.outcome != ""
	if !r.deletedByRun && !wasAwaited {
		m.warn("Run left Job %s running, because the request that created it seemed to fail. "+
			"Choose the Job's name before the request, repeat the request, and take AlreadyExists on a repeat as success.", name)
	}
}

// lastJob returns the Job by which the function is judged, or nil if it has created none.
func (e *ending) lastJob() *jobRecord {
	if len(e.jobs) == 0 {
		return nil
	}
	return e.jobs[len(e.jobs)-1]
}

// describeResult returns a phrase such as "nil after 5s".
func (e *ending) describeResult() string {
	if e.err == nil {
		return "nil after " + formatDuration(e.at)
	}
	return fmt.Sprintf("the error %q after %s", shorten(e.err.Error(), maxMessage), formatDuration(e.at))
}

// describeJob returns a clause such as "Job pay had failed".
func (e *ending) describeJob() string {
	last := e.lastJob()
	switch {
	case last == nil:
		return "it had not created a Job"
	case last.outcome == job.Complete:
		return "Job " + last.Name + " had succeeded"
	case last.outcome == job.Failed:
		return "Job " + last.Name + " had failed"
	case last.isDeleted && !last.deletedByRun:
		return "Job " + last.Name + " had been deleted before it finished"
	}
	return "Job " + last.Name + " " + last.progress
}

// deletionNote returns a sentence if the function has deleted its Job too early, and otherwise "".
func (e *ending) deletionNote() string {
	if last := e.lastJob(); last != nil && last.deletedByRun && last.outcome == "" {
		return "Run deleted the unfinished Job."
	}
	return ""
}

// watchAdvice returns advice if the function has not restarted a watch that the server ended, and otherwise "".
func (e *ending) watchAdvice() string {
	if !e.hasEndedWatch {
		return ""
	}
	return "The API server had ended a watch, as kube-apiserver does after 30 to 60 minutes. A watch that ends must be started again."
}
