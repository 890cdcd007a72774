package job

import (
	"math"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
)

// facts holds the values that decide whether a Job ends.
type facts struct {
	job                *Job
	now, startTime     time.Time
	failed             int32 // failed pods, including those not counted yet
	restarts           int64 // container restarts in pods that have not ended
	ignoreBackoffLimit bool
	failJobMessage     string   // empty unless the podFailurePolicy fails the Job
	completed          Indexes  // only for an Indexed Job
	failedIndexes      *Indexes // nil unless backoffLimitPerIndex is set
}

// A check tests one way in which a Job can end, such as exceeding backoffLimit. If the Job ends
// that way, it returns the Job condition to set, an explanation and true.
type check func(facts) (c Condition, why jobsim.Reason, ok bool)

// These checks decide whether a Job ends. They run in the order of upstream's syncJob, and the
// first match wins. Failures are checked before successes, so a pod that fails in the same sync as
// the last success still counts. evaluateAfterPods checks spec.completions after the API calls.
var (
	// checksBeforePods test whether a Job ends. They run before pods are created or deleted.
	checksBeforePods = []check{
		announced(SuccessCriteriaMet), // hasSuccessCriteriaMetCondition
		announced(FailureTarget),      // findConditionByType(…, JobFailureTarget)
		podFailurePolicy,              // getFailJobMessage
		exceedsBackoffLimit,
		pastBackoffLimitOnFailure,
		pastActiveDeadline,
	}
	// checksOfIndexes test whether an Indexed Job ends, and run after checksBeforePods. The Job is
	// requeued for its active deadline even if one of these checks ends it.
	checksOfIndexes = []check{
		exceedsMaxFailedIndexes,
		hasFailedIndexes,
		successPolicy, // matchSuccessPolicy
	}
)

// evaluateBeforePods decides whether the Job fails or succeeds, before any pod is created or
// deleted. It also requeues the Job for its active deadline.
func (s *planContext) evaluateBeforePods() {
	f := s.facts()
	end, why := firstOf(checksBeforePods, f)
	if end == nil {
		if left, ok := timeToDeadline(f); ok {
			s.requeue(left)
		}
		if s.job.isIndexed() {
			end, why = firstOf(checksOfIndexes, f)
		}
	}
	s.plan.Findings.FinishedCondition = end
	if why != (jobsim.Reason{}) { // a condition from an earlier sync has no reason
		s.because(why)
	}
}

// evaluateAfterPods marks the Job as succeeded if enough pods have succeeded and none is active
// after the API calls. A Job without spec.completions needs one success. If the Job continues,
// evaluateAfterPods updates the Suspended condition.
func (s *settleContext) evaluateAfterPods() {
	succeeded, wanted := s.plan.Findings.Succeeded, s.job.Spec.Completions
	if succeeded < field.ValueOr(wanted, 1) || s.active > 0 {
		if s.plan.Findings.Managed {
			s.setSuspended()
		}
		return
	}
	end := s.condition(SuccessCriteriaMet, jobsim.ConditionTrue, ReasonCompletionsReached, "Reached expected number of succeeded pods")
	s.finishedCondition = &end
	if wanted == nil {
		s.because(ruleWorkQueue.Standing("{0 success|successes}, and no active pod is left, so the Job has succeeded", num(succeeded)))
		return
	}
	s.because(ruleCompletions.Standing("{0 success|successes} of {1} required, and no pod is active, so the Job has succeeded", num(succeeded), num(*wanted)))
}

// firstOf runs the checks in order, and returns the Job condition and explanation from the first
// check that ends the Job. The condition is nil if the Job continues.
func firstOf(checks []check, f facts) (end *Condition, why jobsim.Reason) {
	for _, holds := range checks {
		if c, why, ok := holds(f); ok {
			found := c // a copy, so that c escapes to the heap only if the Job ends
			return &found, why
		}
	}
	return nil, why
}

func (s *planContext) facts() facts {
	found := &s.plan.Findings
	return facts{
		job: s.job, now: s.observed.Now, startTime: s.observed.startTime(),
		failed: found.Failed, restarts: s.restarts, ignoreBackoffLimit: s.controller.IgnoreBackoffLimit,
		failJobMessage: s.getFailJobMessage(), completed: found.CompletedIndexes, failedIndexes: found.FailedIndexes,
	}
}

// announced returns a check that ends the Job if its status already has the condition t from an
// earlier sync. The check returns no explanation.
func announced(t ConditionType) check {
	return func(f facts) (c Condition, why jobsim.Reason, ok bool) {
		if ok = f.job.Status.IsTrue(t); ok {
			c = *f.job.Status.Condition(t)
		}
		return c, why, ok
	}
}

// podFailurePolicy checks whether a pod matches a FailJob rule of spec.podFailurePolicy.
func podFailurePolicy(f facts) (c Condition, why jobsim.Reason, ok bool) {
	if f.failJobMessage == "" {
		return
	}
	why = rulePodFailurePolicy.Reason("{0}", jobsim.NameArg(f.failJobMessage))
	return f.failure(ReasonPodFailurePolicy, f.failJobMessage), why, true
}

// exceedsBackoffLimit checks the number of failed pods against spec.backoffLimit.
func exceedsBackoffLimit(f facts) (c Condition, why jobsim.Reason, ok bool) {
	limit := f.job.backoffLimit()
	if f.ignoreBackoffLimit || f.failed <= limit {
		return
	}
	why = ruleBackoffLimit.Standing("{0 pod has|pods have} failed, more than the limit of {1}", num(f.failed), num(limit))
	return f.backoffLimitExceeded(), why, true
}

// pastBackoffLimitOnFailure checks the number of container restarts against spec.backoffLimit. The
// first restart ends the Job if the limit is 0 or 1.
func pastBackoffLimitOnFailure(f facts) (c Condition, why jobsim.Reason, ok bool) {
	limit := f.job.backoffLimit()
	if f.ignoreBackoffLimit || !f.job.restartsOnFailure() || f.restarts < podrules.FatalRestarts(int64(limit)) {
		return
	}
	text := "{0 restart|restarts} of containers in unfinished pods: the limit of {1} is reached"
	if limit == 0 {
		text = "{0 restart|restarts} of containers in unfinished pods: the limit of {1} allows no restart"
	}
	return f.backoffLimitExceeded(), ruleBackoffLimit.Standing(text, num(f.restarts), num(limit), countsRestarts), true
}

func (f facts) backoffLimitExceeded() Condition {
	return f.failure(ReasonBackoffLimitExceeded, "Job has reached the specified backoff limit")
}

// pastActiveDeadline checks spec.activeDeadlineSeconds, which does not apply while the Job is
// suspended.
func pastActiveDeadline(f facts) (c Condition, why jobsim.Reason, ok bool) {
	left, limited := timeToDeadline(f)
	if !limited || left > 0 {
		return
	}
	seconds := *f.job.Spec.ActiveDeadlineSeconds
	text := "the Job has been active for {0s}, and {1s} is the limit, so the Job fails"
	if allowed := apitime.Seconds(seconds); allowed < 0 {
		text = "a deadline of {2} seconds overflows in the controller, and becomes {1s}: that deadline has passed"
	}
	why = ruleActiveDeadline.Reason(text, num(f.now.Sub(f.startTime)), num(apitime.Seconds(seconds)), num(seconds))
	return f.failure(ReasonDeadlineExceeded, "Job was active longer than specified deadline"), why, true
}

// timeToDeadline returns how much longer the Job may be active. It returns false if no deadline
// applies.
func timeToDeadline(f facts) (left time.Duration, ok bool) {
	seconds := f.job.Spec.ActiveDeadlineSeconds
	if seconds == nil || f.job.suspended() {
		return 0, false
	}
	allowed := apitime.Seconds(*seconds)
	active := f.now.Sub(f.startTime)
	left = allowed - active
	switch {
	case active >= allowed:
		return 0, true
	case left < 0: // overflow, caused by a start time far in the future
		return math.MaxInt64, true
	}
	return left, true
}

// exceedsMaxFailedIndexes checks the number of failed indexes against spec.maxFailedIndexes.
func exceedsMaxFailedIndexes(f facts) (c Condition, why jobsim.Reason, ok bool) {
	limit := f.job.Spec.MaxFailedIndexes
	if f.failedIndexes == nil || limit == nil || f.failedIndexes.Count() <= int(*limit) {
		return
	}
	why = ruleMaxFailedIndexes.Standing("{0 index has|indexes have} failed, more than the limit of {1}", num(f.failedIndexes.Count()), num(*limit))
	return f.failure(ReasonMaxFailedIndexesExceeded, "Job has exceeded the specified maximal number of failed indexes"), why, true
}

// hasFailedIndexes checks whether all indexes of a Job with backoffLimitPerIndex have ended and at
// least one has failed.
func hasFailedIndexes(f facts) (c Condition, why jobsim.Reason, ok bool) {
	if f.failedIndexes == nil {
		return
	}
	failed, wanted := f.failedIndexes.Count(), f.job.completions()
	if failed == 0 || failed+f.completed.Count() < wanted {
		return
	}
	text := "all {0} indexes have ended, and {1} of them failed"
	if wanted == 1 {
		text = "the Job's only index has failed"
	}
	why = ruleBackoffLimitPerIndex.Standing(text, num(wanted), num(failed))
	return f.failure(ReasonFailedIndexes, "Job has failed indexes"), why, true
}

// failure returns a FailureTarget condition (upstream: newFailureCondition).
func (f facts) failure(reason, message string) Condition {
	return newCondition(FailureTarget, jobsim.ConditionTrue, reason, message, f.now)
}

func (j *Job) backoffLimit() int32 { return field.ValueOr(j.Spec.BackoffLimit, defaultBackoffLimit) }

func (j *Job) restartsOnFailure() bool {
	return j.Spec.Template.Spec.RestartPolicy == pod.RestartOnFailure
}

// enactJobFinished adds the Failed condition to a Job with FailureTarget, or Complete to a Job with
// SuccessCriteriaMet. It does nothing while pods are still terminating.
func (s *settleContext) enactJobFinished() {
	announced := s.finishedCondition
	if announced == nil {
		return
	}
	if s.terminating > 0 {
		rule, text := ruleFailureTarget, "the Job will fail after {0 terminating pod has|terminating pods have} ended"
		if announced.Type == SuccessCriteriaMet {
			rule, text = ruleSuccessCriteriaMet, "the Job will complete after {0 terminating pod has|terminating pods have} ended"
		}
		s.because(rule.Standing(text, num(s.terminating)))
		return
	}
	end := s.condition(Failed, jobsim.ConditionTrue, announced.Reason, announced.Message)
	if announced.Type == SuccessCriteriaMet {
		end.Type = Complete
		s.status.CompletionTime = &end.LastTransitionTime
	}
	s.setCondition(end)
	s.needsFlush = true
	s.recordJobFinished(end)
}

// recordJobFinished adds the events for the end of the Job to the outcome.
func (s *settleContext) recordJobFinished(end Condition) {
	if end.Type == Failed {
		s.outcome.FinalEvents = []jobsim.EventNote{{Type: jobsim.EventWarning, Reason: end.Reason, Message: end.Message}}
		return
	}
	if wanted := s.job.Spec.Completions; wanted != nil && s.status.Succeeded > *wanted {
		s.outcome.FinalEvents = []jobsim.EventNote{{
			Type: jobsim.EventWarning, Reason: "TooManySucceededPods",
			Message: "Too many succeeded pods running after completion count reached",
		}}
	}
	s.outcome.FinalEvents = append(s.outcome.FinalEvents, normalEvent("Completed", "Job completed")...)
}

// countsRestarts is an unprinted argument of a backoffLimit Reason. It tells code that reads the
// Reason that container restarts, not failed pods, reached the limit.
var countsRestarts = jobsim.NameArg(pod.RestartOnFailure)
