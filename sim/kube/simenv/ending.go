package simenv

import (
	"time"

	"github.com/jobsim/jobsim/sim"
)

// An ending describes a moment at which a function or an operator has reported a result, or was given up.
type ending struct {
	at   time.Duration
	err  error        // the reported failure, nil for success, or errNotReturned
	jobs []*jobRecord // in the order of their creation

	// These fields are set only for an operator.
	holder         ref            // the object whose write has made the result appear
	readErr        error          // why Scenario.Result could not read the result
	followsSuccess bool           // whether the operator had reported success before
	standing       operatorResult // at the end of a case, the result that counts, or the zero value
	isRetrying     bool           // whether the case was given up although its Jobs went on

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

// lastJob returns the newest Job, or nil if there is none.
func (e *ending) lastJob() *jobRecord {
	if len(e.jobs) == 0 {
		return nil
	}
	return e.jobs[len(e.jobs)-1]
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
