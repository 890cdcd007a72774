package sim

import (
	"errors"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/conditions"
	"github.com/jobsim/jobsim/internal/few"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/pod"
)

// What the scheduler does when the API server refuses its calls.

// callWaits are the waits before it makes a call again that is worth that (client-go: retry.DefaultBackoff,
// without the jitter).
var callWaits = [...]time.Duration{10 * time.Millisecond, 50 * time.Millisecond, 250 * time.Millisecond}

// schedulingBackOff is the wait before it tries a pod again after errors (upstream: calculateBackoffDuration).
var schedulingBackOff = backoff.Exponential{Initial: time.Second, Max: 10 * time.Second}

// backOff is how long a pod waits after so many errors in a row. The scheduler looks every second, at whole ones, for
// pods whose wait was over in the second before (upstream: isEntityBackingoff).
func (s *scheduler) backOff(errors int) time.Duration {
	now := s.cluster.Now()
	return apitime.Whole(now.Add(schedulingBackOff.After(errors))).Add(time.Second).Sub(now)
}

// isWorthAnotherCall reports whether a call that has failed so may soon succeed (upstream: Retriable).
func isWorthAnotherCall(err error) bool {
	return errors.Is(err, errConnectionRefused) || hasReason(err, "InternalError") || hasReason(err, "ServiceUnavailable")
}

// failedBinding is how often a pod could not be bound: calls of the present attempt, and attempts in a row.
type failedBinding struct{ calls, attempts int }

// bindAgain tries a pod again whose binding has failed: soon, as a part of the same attempt, or after the
// back-off (upstream: BindPod, handleBindingCycleError). Meanwhile another pod may get the room.
func (s *scheduler) bindAgain(r *podRow, err error) {
	f := s.failed[r]
	if isWorthAnotherCall(err) && f.calls < len(callWaits) {
		s.later(r, callWaits[f.calls])
		f.calls++
	} else {
		f = failedBinding{attempts: f.attempts + 1}
		s.later(r, s.backOff(f.attempts))
		s.explain(r, "SchedulerError", `running Bind plugin "DefaultBinder": `+err.Error())
	}
	few.Put(&s.failed, r, f)
}

// explain notes on a pod why it is on no node. A condition that says so already stays (upstream:
// handleSchedulingFailure).
func (s *scheduler) explain(r *podRow, reason, message string) {
	c := s.cluster
	c.record(r, ComponentScheduler, jobsim.EventNote{
		Type: jobsim.EventWarning, Reason: "FailedScheduling", Message: message,
	})
	if old := r.get().Status.Condition(pod.Scheduled); old == nil || old.Message != message {
		s.setCondition(r, 0, pod.Condition{
			Type: pod.Scheduled, Status: jobsim.ConditionFalse, Reason: reason, Message: message,
			LastTransitionTime: c.nowWhole(), ObservedGeneration: 1,
		})
	}
}

// setCondition stores a condition of a pod that is on no node, after so many calls that have failed. Where it cannot be
// stored the scheduler logs that: the pod is in the queue by then, and is tried again later (upstream: updatePod,
// PatchPodStatus).
func (s *scheduler) setCondition(r *podRow, failed int, condition pod.Condition) {
	if r.removed || r.get().Spec.NodeName != "" {
		return
	}
	c := s.cluster
	err := ask(c, ComponentScheduler, VerbUpdateStatus, r, podConditions(conditions.With(r.get().Status.Conditions, condition)))
	switch {
	case err == nil:
	case failed < len(callWaits) && (isWorthAnotherCall(err) || hasReason(err, reasonConflict)):
		c.after(callWaits[failed], taskFunc(func(*Cluster) { s.setCondition(r, failed+1, condition) }), 0)
	default:
		c.after(unschedulableFor+flushPeriod-c.now%flushPeriod, (*leftover)(r), 0)
	}
}
