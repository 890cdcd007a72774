package job

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/field"
	"github.com/jobsim/jobsim/pod"
)

// Reconciler is the logic of a Job controller, split into two pure steps.
// [Controller] is the implementation that matches Kubernetes.
//
// Neither method may modify or retain the data that the Observation points to.
// The caller may reuse the Pods slice for the next Observation.
type Reconciler interface {
	// Plan returns the API calls to make.
	Plan(Observation) Plan
	// Settle computes the outcome of the sync from the results of the Plan's
	// calls. It receives the same Observation as Plan. It may be called again
	// with more results.
	Settle(Observation, Plan, Results) Outcome
}

// Observation is the input of a sync. Plan and Settle do not change it.
//
// The Job should come from an API server or have been through [Job.Prepare]. A
// Job without a selector, such as a result of [New], also works but is not
// validated. It gets the defaults, owns the pods made by its [Job.NewPod], and
// adopts no other pods.
//
// The controller reads these pod fields:
//
//   - metadata: name, namespace, uid, labels, ownerReferences, finalizers,
//     creationTimestamp, deletionTimestamp and deletionGracePeriodSeconds. For
//     an Indexed Job it also reads the annotations.
//   - spec: nodeName and initContainers.
//   - status: phase, conditions, and each container's restartCount and
//     state.terminated.
//
// Set finishedAt on terminated containers. Without it, the back-off is measured
// from when the pod became unready, was deleted or was created, so it may
// already have expired.
type Observation struct {
	// Now is the current time.
	Now time.Time
	// Job is the stored Job. Pass the same version to Plan and Settle.
	Job *Job
	// Pods lists the Job's pods. To keep syncs cheap, you may omit pods for
	// which [Job.IsHistory] is true. You may also append pods from the Job's
	// namespace that have no controller. The Job adopts them if they match its
	// selector (upstream: FilterPodsByOwner).
	Pods []*pod.Pod
	// PodsExpected is the number of pod creations and deletions from earlier
	// syncs that Pods does not show yet. It is needed only if Pods comes from a
	// cache. While it is positive, the sync does not create pods, delete excess
	// pods or finish the Job (upstream: satisfiedExpectations in syncJob).
	PodsExpected int
	// Releasing holds the UIDs of pods whose TrackingFinalizer was removed by
	// an earlier sync but still appears in Pods. The sync treats the finalizer
	// as gone, so that no pod is counted twice (upstream:
	// uidTrackingExpectations).
	Releasing map[jobsim.UID]bool
	// Backoff is the Outcome.Backoff of the last sync whose Status was stored.
	// It is zero for a new Job and after a controller restart.
	Backoff backoff.Record
	// Refused is the number of pods that the caller could not create for this
	// same Observation. Only [Controller.Reconcile] reads it, and corrects the
	// status accordingly.
	//
	// Deprecated: Pass the errors to [Controller.Settle] in Results.Create.
	Refused int `json:"-"`
}

// Plan lists the API calls of a sync. Make them in field order. The zero Plan
// has no calls.
//
// First attempt every call in Orphan and Adopt. If any of them fails, stop and
// retry the sync after [Controller.RetryAfter] (upstream: ClaimPods,
// getPodsForJob). Then attempt every deletion, make the creations with
// [SlowStart], and collect the errors in [Results].
type Plan struct {
	// Orphan lists pods of the Job that no longer match its selector. Remove
	// their owner reference and TrackingFinalizer.
	Orphan []*pod.Pod
	// Adopt lists pods that match the selector and have no controller. Add
	// [Job.ControllerReference] and the TrackingFinalizer to each. If a pod no
	// longer exists, call Plan again without it, and do not repeat the
	// adoptions (upstream: ClaimObject).
	Adopt []*pod.Pod
	// Delete lists the pods to delete. Record a [DeletedEvent] or
	// [FailedDeleteEvent] for each.
	Delete []Deletion
	// Create lists the pods to create. Build each pod with [Job.NewPod] or
	// [Creation.Additions], and record a [CreatedEvent] or [RefusedEvent] for
	// it. A Plan never has both creations and deletions.
	Create []Creation
	// Findings is the state that Plan passes to Settle.
	Findings Findings
}

// Findings is the state that Plan passes to Settle, so that Settle does not
// depend on pods that may have changed in between. Most callers pass it on
// unchanged. The fields are exported for tests and for custom [Reconciler]
// implementations.
type Findings struct {
	// Active, Ready and Terminating are the pod counts before the Plan's API
	// calls.
	Active, Ready, Terminating int32
	// Succeeded and Failed are the Job's totals, including the pods in
	// Finished. They are compared with spec.completions and spec.backoffLimit.
	Succeeded, Failed int32
	// CompletedIndexes is status.completedIndexes plus the indexes that have
	// succeeded since that status was written.
	CompletedIndexes Indexes
	// FailedIndexes holds the indexes that have failed and will not be retried.
	// It is nil unless backoffLimitPerIndex is set.
	FailedIndexes *Indexes
	// Finished lists the pods whose TrackingFinalizer this sync may remove.
	Finished []FinishedPod
	// Uncounted lists the pods in status.uncountedTerminatedPods that still
	// have their finalizer (upstream: cleanUncountedPodsWithoutFinalizers).
	Uncounted UncountedTerminatedPods
	// FinishedCondition is the FailureTarget or SuccessCriteriaMet condition
	// that ends the Job, or nil if Plan found no reason to end it.
	FinishedCondition *Condition
	// Managed is true if Plan compared the number of active pods with the
	// desired number (upstream: manageJobCalled).
	Managed bool
	// RequeueAfter is the delay until the next sync, and Backoff is the updated
	// back-off record. Settle uses them to fill the Outcome.
	RequeueAfter time.Duration
	Backoff      backoff.Record
	// Why explains the Plan. Outcome.Why begins with these reasons.
	Why []jobsim.Reason
}

// Creation describes one pod to create. For a NonIndexed Job it is the zero
// value.
type Creation struct {
	// Index is the pod's completion index, or nil in a NonIndexed Job.
	Index *int
	// FailureCount is the number of earlier failures of the index that count
	// toward its limit. IgnoredFailureCount is the number that the
	// podFailurePolicy ignored. Each becomes a pod annotation unless it is nil.
	FailureCount, IgnoredFailureCount *int32
}

// Deletion describes one pod to delete. Treat a pod that is already gone as
// successfully deleted.
type Deletion struct {
	// Pod is one of Observation.Pods.
	Pod *pod.Pod
	// Uncounted is true if the pod must count as neither failed nor succeeded.
	// In that case, remove its TrackingFinalizer before deleting it. If the
	// removal fails, do not delete the pod. Report [ErrPodGone] if the pod was
	// not found, and otherwise an error that wraps [ErrFinalizer].
	//
	// You can skip the removal if the observed pod has no such finalizer,
	// unless the same Plan adopts the pod.
	Uncounted bool
	// Ready is true if the pod was ready when it was observed.
	Ready bool
}

// Results holds the errors of a sync's API calls, in the same order as the
// calls. A nil error or a nil slice means success.
//
// Report success if the pod was already gone, except as described at
// [ErrPodGone]. Also report success if a creation was rejected because the
// namespace is being deleted.
type Results struct {
	// Create holds the errors for Plan.Create, as returned by [SlowStart].
	Create []error
	// Delete holds the errors for Plan.Delete.
	Delete []error
	// Release holds the errors for Outcome.Release. If removing a finalizer
	// fails, set it and call Settle again.
	Release []error
}

// Equal reports whether r and other are equivalent for Settle. The same calls
// must have failed with the same messages, and the errors must agree on whether
// they match [ErrNotTried], [ErrFinalizer] or [ErrPodGone]. go-cmp uses Equal,
// so it can compare Results that contain any error type.
func (r Results) Equal(other Results) bool {
	return field.SameErrors(r.Create, other.Create, isNotTried) && field.SameErrors(r.Delete, other.Delete, isFinalizerError, isPodGone) &&
		field.SameErrors(r.Release, other.Release)
}

// Outcome lists the updates that complete a sync. Apply them in field order. It
// is safe to stop partway, because the next sync continues from the stored
// state. The zero Outcome means that there is nothing to do.
//
// Handle errors as follows:
//
//   - If storing Status fails, stop and keep the old Backoff. The sync has
//     failed.
//   - If removing a finalizer fails, continue with the other pods in Release.
//     Then call Settle again with the same arguments plus Results.Release. The
//     new Final counts only the released pods and does not finish the Job
//     (upstream: flushUncountedAndRemoveFinalizers).
//   - If storing Final fails, keep the new Backoff and skip FinalEvents. The
//     sync has failed, and the next sync counts the released pods.
//
// Retry a failed sync after [Controller.RetryAfter], or after RequeueAfter if
// that is sooner.
type Outcome struct {
	// Events lists events to record on the Job, even if storing a status fails.
	Events []jobsim.EventNote
	// Status is the first status to store, or nil if no update is needed. It
	// lists the pods in Release as uncounted, so that no pod is missed or
	// counted twice.
	Status *Status
	// Release lists the pods whose TrackingFinalizer must be removed.
	Release []*pod.Pod
	// Final is the status to store after the finalizers are removed, or nil if
	// no second update is needed.
	Final *Status
	// FinalEvents lists events to record on the Job after Final is stored.
	FinalEvents []jobsim.EventNote
	// RequeueAfter is the delay until the next sync if nothing changes before
	// then. If it is 0, sync only after a change.
	RequeueAfter time.Duration
	// Backoff is the updated back-off record. Once Status is stored, pass it in
	// the next Observation.
	Backoff backoff.Record
	// Failed is true if an API call failed, so that the sync must be retried.
	Failed bool
	// Why explains the sync's decisions, starting with the reasons from the
	// Plan.
	Why []jobsim.Reason
}

// Decision is the result of [Controller.Reconcile]. It holds a Plan and the
// Outcome that follows if all of the Plan's API calls succeed.
type Decision struct {
	// Apply the Plan first, and then the Outcome.
	Plan
	Outcome
	// Requeue is a copy of RequeueAfter.
	//
	// Deprecated: Use RequeueAfter.
	Requeue time.Duration `json:"-"`
}

// Reconcile performs a whole sync, assuming that every API call succeeds. It
// combines [Controller.Plan] and [Controller.Settle]. Apply the returned Plan
// first, and then the Outcome. See [Observation] for the pod fields that must
// be set.
func (c Controller) Reconcile(o Observation) Decision {
	p := c.Plan(o)
	out := c.Settle(o, p, refusedResults(&p, o.Refused))
	return Decision{Plan: p, Outcome: out, Requeue: out.RequeueAfter}
}
