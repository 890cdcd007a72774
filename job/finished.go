package job

import (
	"cmp"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
)

// FinishedPod describes how a sync counts one pod that has finished, or whose
// Job is ending. The sync may remove the pod's [TrackingFinalizer]. The
// controller uses these pods to check spec.backoffLimit, compute the back-off
// delay and fill status.uncountedTerminatedPods.
//
// A pod whose finalizer is being removed or is already gone has no FinishedPod.
// As in Kubernetes, such a pod can still affect status.completedIndexes and
// status.failedIndexes, or match a FailJob rule of the podFailurePolicy.
type FinishedPod struct {
	// Pod points to the pod, which is an element of [Observation.Pods].
	Pod *pod.Pod
	// Index is the pod's [CompletionIndex], or -1 in a NonIndexed Job.
	Index int
	// Result is pod.Succeeded or pod.Failed, or empty if the pod has not
	// finished. An unfinished pod loses its [TrackingFinalizer] only if the Job
	// is finishing or being deleted.
	Result pod.Phase
	// New is true if this is the first sync to see that the pod has finished.
	// Only such pods add to the failure count and the back-off delay (upstream:
	// getNewFinishedPods).
	New bool
	// Counts is pod.Succeeded if the pod is added to the Job's
	// status.succeeded, and pod.Failed if it is added to status.failed. It is
	// empty if the pod is already counted or its completion index is invalid.
	// An unfinished pod is added only if the Job fails.
	Counts pod.Phase
	// Action is the action of the podFailurePolicy rule that matches the pod,
	// or empty if no rule matches. With [ActionIgnore], the failure does not
	// count toward spec.backoffLimit, but it still adds to the back-off delay.
	Action PodFailurePolicyAction
	// Delayed is true if the failed pod keeps its [TrackingFinalizer] until its
	// replacement exists. With backoffLimitPerIndex, this applies to the latest
	// failed pod of each index that will be retried.
	Delayed bool
}

// IsHistory reports whether the pod p can no longer affect the Job, so that it
// may be omitted from [Observation.Pods]. That is the case once p has
// terminated and lost its TrackingFinalizer.
//
// The exception is a failed pod that matches a FailJob rule of the
// podFailurePolicy. Such a pod can fail the Job even after it was counted, for
// example if it gets the matching condition later.
func (j *Job) IsHistory(p *pod.Pod) bool {
	if p == nil || !p.IsTerminal() || p.HasFinalizer(TrackingFinalizer) {
		return false
	}
	return p.Status.Phase == pod.Succeeded || !j.mayFailByPolicy() || j.matchPodFailurePolicy(p).action != ActionFailJob
}

// countPods counts the pods before the sync makes any API call.
func (s *planContext) countPods() {
	found, counts := &s.plan.Findings, s.rest
	for _, p := range s.pods {
		counts.Count(p, 1)
		if p.IsTerminating() {
			found.Terminating++
		}
	}
	found.Active, found.Ready = counts.Active, counts.Ready
	if s.job.restartsOnFailure() {
		s.restarts = counts.Restarts
	}
}

// findFinishedPods classifies the finished pods, and uses them to update the counters and the
// back-off record.
func (s *planContext) findFinishedPods() {
	found, status := &s.plan.Findings, &s.job.Status
	found.Uncounted = s.cleanUncountedPods()
	found.Finished = s.trackedPods(false)
	found.Succeeded, found.Failed = status.Succeeded, status.Failed
	if u := status.UncountedTerminatedPods; u != nil {
		found.Succeeded += int32(len(u.Succeeded))
		found.Failed += int32(len(u.Failed))
	}
	times := make([]time.Time, len(found.Finished)) // successes fill it from the front, failures from the back
	succeeded, failed := 0, len(times)
	for i := range found.Finished {
		switch f := &found.Finished[i]; {
		case !f.New:
		case f.Result == pod.Succeeded:
			found.Succeeded++
			times[succeeded] = podrules.FinishedTime(f.Pod)
			succeeded++
		default:
			if f.Action != ActionIgnore {
				found.Failed++
			}
			failed--
			times[failed] = podrules.FinishedTime(f.Pod)
		}
	}
	found.Backoff = s.observed.Backoff.Observe(times[:succeeded], times[failed:])
}

// releaseAllPods makes all pods, including active pods, candidates for removal of the tracking
// finalizer. It is called if the Job ends, may end in this sync, or is being deleted.
func (s *planContext) releaseAllPods() {
	finished := s.trackedPods(true)
	for i := range finished {
		f := &finished[i]
		last := s.lastFailures[f.Index]
		f.Delayed = last != nil && last.Pod == f.Pod
	}
	s.plan.Findings.Finished = finished
}

// trackedPods returns a FinishedPod for each pod with the tracking finalizer. It includes active
// pods only if activeToo is set. The result is in observed order, or by index in an Indexed Job.
func (s *planContext) trackedPods(activeToo bool) []FinishedPod {
	wanted := func(p *pod.Pod) bool { return (activeToo || !p.IsActive()) && s.hasTrackingFinalizer(p) }
	n := 0
	for _, p := range s.pods {
		if wanted(p) {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	listed := uncountedAs(s.job.Status.UncountedTerminatedPods)
	tracked := make([]FinishedPod, 0, n)
	for i, p := range s.pods {
		if wanted(p) {
			tracked = append(tracked, s.finishedPod(i, listed[p.UID]))
		}
	}
	if s.job.isIndexed() {
		slices.SortStableFunc(tracked, func(f, g FinishedPod) int { return cmp.Compare(f.Index, g.Index) })
	}
	return tracked
}

// finishedPod determines how s.pods[i] counts toward the Job. listed is Succeeded or Failed if
// status.uncountedTerminatedPods has the pod in that list, and "" otherwise.
func (s *planContext) finishedPod(i int, listed pod.Phase) FinishedPod {
	p := s.pods[i]
	f := FinishedPod{Pod: p, Index: unknownCompletionIndex, Result: s.job.result(p)}
	if s.job.isIndexed() {
		f.Index = s.indexes[i]
	}
	as := cmp.Or(f.Result, pod.Failed)
	if as == pod.Failed {
		f.Action = s.job.matchPodFailurePolicy(p).action
	}
	if !s.job.isValidIndex(f.Index) {
		return f
	}
	f.New = f.Result != "" && f.Result != listed
	// A pod that is listed as failed stays failed, and an index succeeds only once.
	if listed != as && listed != pod.Failed && !(as == pod.Succeeded && s.completedBefore.Contains(f.Index)) {
		f.Counts = as
	}
	return f
}

// hasTrackingFinalizer reports whether the pod has the tracking finalizer, or gets it by adoption
// in this sync. A finalizer that an earlier sync removed does not count.
func (s *planContext) hasTrackingFinalizer(p *pod.Pod) bool {
	if len(s.observed.Releasing) > 0 && s.observed.Releasing[p.UID] {
		return false
	}
	return s.carriesFinalizer(p)
}

// carriesFinalizer is like hasTrackingFinalizer, but ignores removals by an earlier sync that the
// observed pod does not show yet.
func (s *planContext) carriesFinalizer(p *pod.Pod) bool {
	return p.HasFinalizer(TrackingFinalizer) || len(s.plan.Adopt) > 0 && p.ControllerOf() == nil
}

// result returns Succeeded or Failed if the pod counts as finished, and "" otherwise (upstream:
// isPodFailed). A terminating pod counts as failed, unless podReplacementPolicy is Failed.
func (j *Job) result(p *pod.Pod) pod.Phase {
	switch {
	case p.IsTerminal():
		return p.Status.Phase
	case p.DeletionTimestamp != nil && !j.onlyReplaceFailedPods():
		return pod.Failed
	}
	return ""
}

// onlyReplaceFailedPods reports whether the Job replaces a terminating pod only after that pod has
// ended.
func (j *Job) onlyReplaceFailedPods() bool {
	return j.Spec.PodReplacementPolicy != nil && *j.Spec.PodReplacementPolicy == ReplaceFailed
}

// cleanUncountedPods returns the status's uncounted pods that still have the tracking finalizer.
// The other pods can now be added to the counters.
func (s *planContext) cleanUncountedPods() UncountedTerminatedPods {
	old := s.job.Status.UncountedTerminatedPods
	if old.count() == 0 {
		return UncountedTerminatedPods{}
	}
	held := make(map[jobsim.UID]bool, len(s.pods))
	for _, p := range s.pods {
		held[p.UID] = s.hasTrackingFinalizer(p)
	}
	return UncountedTerminatedPods{Succeeded: keep(old.Succeeded, held), Failed: keep(old.Failed, held)}
}

// keep returns a new slice with the UIDs that are true in held (upstream: filterInUncountedUIDs).
func keep(uids []jobsim.UID, held map[jobsim.UID]bool) []jobsim.UID {
	var kept []jobsim.UID
	for _, uid := range uids {
		if held[uid] {
			kept = append(kept, uid)
		}
	}
	return kept
}

// uncountedAs maps the UID of each pod in uncountedTerminatedPods to Succeeded or Failed, according
// to its list. It returns nil if both lists are empty, as they usually are.
func uncountedAs(u *UncountedTerminatedPods) map[jobsim.UID]pod.Phase {
	if u.count() == 0 {
		return nil
	}
	listed := make(map[jobsim.UID]pod.Phase, u.count())
	for _, uid := range u.Failed {
		listed[uid] = pod.Failed
	}
	for _, uid := range u.Succeeded {
		listed[uid] = pod.Succeeded
	}
	return listed
}
