package simenv

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	// noticeLimit is how long after the end of its Jobs a function may time out.
	noticeLimit = 10 * time.Minute
	// A function that still polls or watches pollLimit after the end of its Jobs is waiting for them. The limit allows
	// for a poll every five minutes, which call.await notes up to a minute late.
	pollLimit = 6 * time.Minute
)

// undisturbedTimeout fails the undisturbed case if the function times out, unless the test may expect that.
func (j judgment) undisturbedTimeout() {
	if !j.m.spec.isUndisturbed() || !errors.Is(j.err, context.DeadlineExceeded) {
		return
	}
	hasOpenJob := slices.ContainsFunc(j.jobs, func(r *jobRecord) bool { return r.outcome == "" })
	switch {
	case j.lastJob().hasSucceeded() && !hasOpenJob:
		j.fail("misses the end", j.contradiction(j.lastJob()), j.watchAdvice())
	case j.x.Check == nil && j.x.AcceptError == nil:
		j.fail("always times out", j.describeReport()+", although nothing was disrupted.",
			"Compare the function's timeout with the workload in Scenario.Config. If the test expects the timeout, set AcceptError or Check.")
	}
}

// lateError judges a function that has returned an error more than noticeLimit after the end of its Jobs.
func (j judgment) lateError() {
	last := j.lastToEnd()
	if last == nil || j.at-last.changedAt <= noticeLimit {
		return
	}
	hasRetried := slices.ContainsFunc(j.jobs, func(r *jobRecord) bool { return r != last && !r.hasSucceeded() })
	hasCleanedUp := last.deletedByClient && last.deletedAt-last.changedAt <= pollLimit
	hasReacted := hasRetried || hasCleanedUp
	keptPolling := j.lastPoll-last.changedAt > pollLimit
	keptWatching := j.lastWatch-last.changedAt > pollLimit && !hasReacted // an informer also watches during a pause
	keptWaiting := keptPolling || keptWatching
	needsNoRetry := last.hasSucceeded() && !last.isRemovedByCluster()
	isTimeout := wait.Interrupted(j.err) || j.isAccepted()

	text := fmt.Sprintf("%s, but %s %s earlier.", j.describeReport(), last.describeEnd(), formatDuration(j.at-last.changedAt))
	const advice = "The wait must end when the Job has the condition Complete or Failed, or is gone."
	switch {
	case isTimeout && (keptWaiting || needsNoRetry):
		j.fail("misses the end", text, advice, j.watchAdvice())
	case isTimeout && !hasReacted:
		j.m.warn("%s\nRun had stopped reading the Job, so it is assumed to have paused before a retry.", text)
	case keptWaiting:
		j.m.warn("%s\nIf this error is a timeout, Run has missed the end of the Job. %s", text, advice)
	}
}

// lastToEnd returns the Job that has ended last. It returns nil if there is no Job, or if a Job has not ended.
func (e *ending) lastToEnd() (last *jobRecord) {
	for _, r := range e.jobs {
		if !r.hasEnded() {
			return nil
		}
		if last == nil || r.changedAt >= last.changedAt {
			last = r
		}
	}
	return last
}
