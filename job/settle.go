package job

import "github.com/jobsim/jobsim/internal/k8s/field"

// settleContext holds the state of one call to Settle (upstream: syncJobCtx, after manageJob has
// returned).
type settleContext struct {
	controller Controller
	observed   Observation
	job        *Job
	plan       Plan
	// active, ready and terminating are the pod counts after the Plan's API calls.
	active, ready, terminating int32
	finishedCondition          *Condition
	// status is the Job's new status. It starts as a shallow copy of the stored status, so its
	// slices and pointers must be replaced, never modified in place.
	status     Status
	needsFlush bool
	room       []flushed // preallocated storage for the statuses that flush returns
	outcome    Outcome
}

// Settle performs the second half of a sync. It computes the status updates,
// finalizer removals and events from a Plan and the results of its API calls
// (upstream: the rest of syncJob).
//
// Pass the Observation that you passed to [Controller.Plan], with the Job as it
// was before the calls. Settle does not read o.Pods.
func (c Controller) Settle(o Observation, p Plan, r Results) Outcome {
	if ignores(o.Job) {
		return Outcome{Why: p.Findings.Why}
	}
	o.Job = o.Job.defaulted()
	s := settleContext{controller: c, observed: o, job: o.Job, plan: p, status: o.Job.Status}
	if s.status.StartTime == nil && !s.job.suspended() {
		s.start()
	}
	s.outcome = Outcome{RequeueAfter: p.Findings.RequeueAfter, Backoff: p.Findings.Backoff, Why: p.Findings.Why}
	s.applyResults(r)
	if p.Findings.FinishedCondition == nil {
		s.evaluateAfterPods()
	}
	s.setPodCounts()
	s.trackJobStatusAndRemoveFinalizers(r.Release)
	if s.outcome.Status == nil { // the back-off record changes only together with a status update
		s.outcome.Backoff = o.Backoff
	}
	return s.outcome
}

// applyResults updates the pod counts from the results of the Plan's API calls. The Job does not
// finish in this sync if a pod deletion failed, or if the cache does not yet show earlier creations
// and deletions.
func (s *settleContext) applyResults(r Results) {
	found := &s.plan.Findings
	s.active, s.ready, s.terminating = found.Active, found.Ready, found.Terminating
	notCreated := s.applyCreations(r.Create)
	notDeleted := s.applyDeletions(r.Delete)
	s.outcome.Failed = notCreated+notDeleted > 0
	if notDeleted == 0 && s.observed.PodsExpected <= 0 {
		s.finishedCondition = found.FinishedCondition
	}
}

func (s *settleContext) applyCreations(errs []error) (failed int) {
	refused := 0
	for i := range s.plan.Create {
		switch err := field.ResultAt(errs, i); {
		case err == nil:
			s.active++
			continue
		case !isNotTried(err):
			refused++
		}
		failed++
	}
	if failed == 0 {
		return 0
	}
	text := "{0} of {1 creation|creations} failed: the controller will retry, and does not count this as a pod failure"
	if failed > refused {
		text = "{0} of {1 creation|creations} failed and {2 was|were} not tried: the controller will retry, and does not count this as a pod failure"
	}
	s.because(ruleAPI.Reason(text, num(refused), num(len(s.plan.Create)), num(failed-refused)))
	return failed
}

// applyDeletions updates the pod counts from the results of the pod deletions, and returns how many
// failed. As in upstream's deleteJobPods and deleteActivePods, a pod counts as not ready until the
// next sync even if its deletion fails.
func (s *settleContext) applyDeletions(errs []error) (failed int) {
	for i, d := range s.plan.Delete {
		err := field.ResultAt(errs, i)
		if d.Ready && !isFinalizerError(err) && !isPodGone(err) {
			s.ready--
		}
		if err != nil && !isPodGone(err) {
			failed++
			continue
		}
		s.active--
		s.terminating++
	}
	if failed > 0 {
		s.because(ruleAPI.Reason("{0} of {1 deletion|deletions} failed: the controller will retry", num(failed), num(len(s.plan.Delete))))
	}
	return failed
}
