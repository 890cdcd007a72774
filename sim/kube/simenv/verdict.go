package simenv

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// An ending describes a moment at which a function or an operator has reported a result, or was given up.
type ending struct {
	at   time.Duration
	err  error        // the reported failure, nil for success, or errNotReturned
	jobs []*jobRecord // in the order of their creation

	// These fields are set only for an operator.
	readErr        error // why Scenario.Result could not read the result
	followsSuccess bool  // whether the operator had reported success before
	isRetrying     bool  // whether the case was given up although its Jobs went on

	// These fields are set only for a function.
	failedRequests      []*fault      // the faults that had made a request fail
	lastPoll, lastWatch time.Duration // as in call
	isDelayed           bool          // whether lateWatch still held a watch back, or the client had given that watch up
	hasEndedWatch       bool          // whether the server had ended a watch that Run had not started again
	hasExpiredWatch     bool          // whether the server had answered a watch with 410
	hasLostPod          bool          // whether the cluster had removed a pod whose log Run needed
}

// results returns the outcome of each Job.
func (e *ending) results() []sim.Result {
	var results []sim.Result
	for _, r := range e.jobs {
		results = append(results, r.result)
	}
	return results
}

// A judgment compares one report with the true outcomes of the Jobs.
type judgment struct {
	*ending
	x *exploration
	m *monitor
}

// judge gives m the failure or the warnings that follow from the ending e of its case.
func (x *exploration) judge(m *monitor, e *ending) {
	j := judgment{ending: e, x: x, m: m}
	switch {
	case e.err == errNotReturned && m.isFunction:
		j.waitingFunction()
	case e.err == errNotReturned:
		j.silentOperator()
	case m.isFunction && len(e.jobs) == 0 && m.spec.isUndisturbed():
		j.fail("no Job", j.describeReport()+" without having created a Job. It must create one through the Config of its Case.")
	case e.err == nil:
		j.success()
	case m.isFunction:
		j.undisturbedTimeout()
		j.lateError()
		j.failure()
	default:
		j.failure()
	}
}

// fail fails the case with a message of those lines, unless the case has failed already.
func (j judgment) fail(verdict string, lines ...string) {
	if !j.m.hasFailed() {
		j.m.fail(verdict, "%s", joinLines(lines...))
	}
}

// runsOneJob reports whether the client is a function whose Jobs are all attempts at the same work.
func (j judgment) runsOneJob() bool {
	differs := func(r *jobRecord) bool { return !isRetry(r.Job, j.jobs[0].Job) }
	return j.m.isFunction && len(j.x.undisturbedJobs) <= 1 && !slices.ContainsFunc(j.jobs, differs)
}

// decidingJobs returns the Jobs that can justify the report. Of a function's retries, only the last one can.
func (j judgment) decidingJobs() []*jobRecord {
	if len(j.jobs) > 1 && j.runsOneJob() {
		return []*jobRecord{j.lastJob()}
	}
	return j.jobs
}

// waitingFunction judges a function that has not returned.
func (j judgment) waitingFunction() {
	if i := slices.IndexFunc(j.jobs, func(r *jobRecord) bool { return !r.hasEnded() }); i >= 0 {
		j.m.warn("Run was still waiting two hours after Job %s got stuck. "+
			"Give the Job activeDeadlineSeconds, or give the wait a timeout.", j.jobs[i].Name)
		return
	}
	j.fail("never returns", "Run has not returned two hours after "+j.describeLastEvent()+".", j.watchAdvice())
}

// silentOperator judges an operator that reports no result at the end of its case.
func (j judgment) silentOperator() {
	var readNote string
	if j.readErr != nil {
		readNote = fmt.Sprintf("\nResult could not read it: %q.", shorten(j.readErr.Error(), maxMessage))
	}
	stuck := slices.IndexFunc(j.jobs, func(r *jobRecord) bool { return r.isStuck && !r.isDeleted })
	switch {
	case j.isRetrying:
		j.m.warn("The operator reports no result after %s of a failure that never goes away. "+
			"Its Jobs were still being tried, so the case was not judged.%s", formatDuration(j.at), readNote)
	case stuck >= 0:
		j.m.warn("The operator reports no result two hours after Job %s got stuck. "+
			"Give the Job activeDeadlineSeconds, or give the operator a timeout.%s", j.jobs[stuck].Name, readNote)
	default:
		j.fail("never reports", "The operator reports no result two hours after "+j.describeLastEvent()+"."+readNote,
			"If it waits longer on purpose, set Scenario.For.")
	}
}

// success judges a report of success.
func (j judgment) success() {
	culprit := j.lastJob()
	var otherSuccess string
	for _, r := range j.decidingJobs() {
		counts := slices.ContainsFunc(j.x.undisturbedJobs, r.hasImagesOf)
		switch {
		case counts && r.hasSucceeded():
			return
		case counts:
			culprit = r
		case r.hasSucceeded():
			otherSuccess = "The success of Job " + r.Name + " does not count, because no Job of the undisturbed run has its images."
		}
	}
	text := j.contradiction(culprit)
	if culprit != nil && culprit.hasSucceeded() { // no Job counts
		text = j.describeReport() + "."
	}
	if j.m.isFunction && otherSuccess != "" {
		j.m.warn("%s\n%s", text, otherSuccess)
		return
	}
	j.fail("false success", text, otherSuccess, j.deletionNote(), j.watchAdvice())
}

// failure judges a report of a failure.
func (j judgment) failure() {
	last := j.lastJob()
	isTimeout := j.m.isFunction && errors.Is(j.err, context.DeadlineExceeded)
	switch {
	case j.m.hasFailed(), isTimeout, j.hasLostPod, j.isDelayed:
	case j.isAccepted(), slices.ContainsFunc(j.decidingJobs(), j.justifiesFailure):
		isSurprising := last != nil && (last.hasSucceeded() || last.isStuck && !j.isAccepted())
		if isSurprising && j.m.spec.isUndisturbed() && j.x.Check == nil {
			j.m.warn("%s, when %s. Nothing was disrupted, so the test may never see a success.", j.describeReport(), last.describe())
		}
	case slices.Equal(j.failedRequests, []*fault{readFails}):
		const advice = "An API server fails a request now and then. Repeat a read that fails, unless the error is lasting, such as NotFound or Forbidden."
		j.m.warn("%s", joinLines("Run gave up after one failed read, when "+last.describe()+".", j.deletionNote(), advice))
	case len(j.failedRequests) > 0:
	case j.hasExpiredWatch:
		j.m.warn("%s", joinLines("Run gave up after a watch had expired, when "+last.describe()+".", j.deletionNote(), j.watchAdvice()))
	default:
		j.fail("false failure", j.describeFalseFailure(), j.deletionNote(), j.watchAdvice(), j.acceptAdvice())
	}
}

// isAccepted reports whether the scenario accepts the reported error.
func (j judgment) isAccepted() bool { return j.x.AcceptError != nil && j.x.AcceptError(j.err) }

// justifiesFailure reports whether the Job of r is a reason to report a failure.
func (e *ending) justifiesFailure(r *jobRecord) bool {
	isResultKnown := r.hasSucceeded() && e.followsSuccess
	return r.outcome == job.Failed || r.isStuck || r.isRemovedByCluster() && !isResultKnown
}

// acceptAdvice says how to accept the reported error.
func (j judgment) acceptAdvice() string {
	accept := "func(err error) bool { return errors.Is(err, yourError) }"
	if wait.Interrupted(j.err) {
		accept = "wait.Interrupted"
	}
	advice := " on purpose, accept it in the Scenario:\n  AcceptError: " + accept + ","
	if !j.m.isFunction {
		return "If the operator reports this failure" + advice
	}
	return "If Run returns this error" + advice + "\nThe timeout of a slow Job is accepted if it wraps context.DeadlineExceeded."
}

// warnOfAbandonedJob warns if the request to create a Job only seemed to fail, and the function has then neither
// deleted that Job nor waited for it.
func (x *exploration) warnOfAbandonedJob(m *monitor, e *ending) {
	name := m.journal.createdDespiteTimeout("jobs")
	i := slices.IndexFunc(e.jobs, func(r *jobRecord) bool { return r.Name == name })
	if i < 0 || e.err == errNotReturned {
		return
	}
	r := e.jobs[i]
	hasExtraJob := len(e.jobs) > len(x.undisturbedJobs)
	isReplaced := hasExtraJob && slices.ContainsFunc(e.jobs[i+1:], func(later *jobRecord) bool { return isRetry(later.Job, r.Job) })
	wasAwaited := r.outcome != "" && !isReplaced
	if !r.deletedByClient && !wasAwaited {
		m.warn("Run left Job %s running, because the request that created it seemed to fail. "+
			"Choose the Job's name before the request, repeat the request, and take AlreadyExists on a repeat as success.", name)
	}
}

// lastJob returns the newest Job, or nil if there is none.
func (e *ending) lastJob() *jobRecord {
	if len(e.jobs) == 0 {
		return nil
	}
	return e.jobs[len(e.jobs)-1]
}

// describeReport returns a clause such as "Run returned nil after 5s".
func (j judgment) describeReport() string {
	success, failure := "The operator reported success", "The operator reported the failure"
	if j.m.isFunction {
		success, failure = "Run returned nil", "Run returned the error"
	}
	if j.err == nil {
		return success + " after " + formatDuration(j.at)
	}
	return fmt.Sprintf("%s %q after %s", failure, shorten(j.err.Error(), maxMessage), formatDuration(j.at))
}

// contradiction returns a sentence that contrasts the report with the state of r, which may be nil.
func (j judgment) contradiction(r *jobRecord) string {
	return j.describeReport() + ", but " + r.describe() + "."
}

// describeLastEvent returns a clause for the event after which a report was due.
func (e *ending) describeLastEvent() string {
	if len(e.jobs) == 0 {
		return "it began, and has no Job"
	}
	return e.lastJob().describeEnd()
}

// describeFalseFailure contrasts a reported failure with the Jobs that could have justified it.
func (j judgment) describeFalseFailure() string {
	last := j.lastJob()
	switch {
	case len(j.jobs) <= 1:
		return j.contradiction(last)
	case j.runsOneJob():
		const format = "%s\nJob %s has the same pod spec as Job %s, so it was taken for a retry. Only the last attempt counts."
		return fmt.Sprintf(format, j.contradiction(last), last.Name, j.jobs[0].Name)
	}
	return j.describeReport() + ", but none of its Jobs had failed."
}

// deletionNote returns a sentence if the client has deleted its Job too early, and otherwise "".
func (j judgment) deletionNote() string {
	switch last := j.lastJob(); {
	case last == nil || !last.deletedByClient || last.outcome != "":
		return ""
	case j.m.isFunction:
		return "Run deleted the unfinished Job."
	}
	return "The operator deleted the unfinished Job."
}

// watchAdvice returns advice if a watch of the function has expired, or has ended for good. Otherwise it returns "".
func (e *ending) watchAdvice() string {
	switch {
	case e.hasExpiredWatch:
		return "The API server had answered a resumed watch with 410, as kube-apiserver does after a restart. List again, and watch from the version of the list."
	case e.hasEndedWatch:
		return "The API server had ended a watch, as kube-apiserver does after 30 to 60 minutes. A watch that ends must be started again."
	}
	return ""
}
