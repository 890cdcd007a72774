package podrules

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// FinishedTime returns the time at which the Job controller takes a pod to have ended (upstream:
// getFinishedTime). That is the first available of: the latest exit of its containers and sidecars,
// the time it became unready, the time its deletion was requested, and its creation time.
func FinishedTime(p *pod.Pod) time.Time {
	if t, ok := lastTermination(p); ok {
		return t
	}
	if c := p.Status.Condition(pod.Ready); c != nil && c.Status == jobsim.ConditionFalse && !c.LastTransitionTime.IsZero() {
		return c.LastTransitionTime
	}
	if p.DeletionTimestamp == nil {
		return p.CreationTimestamp
	}
	return p.DeletionTimestamp.Add(-apitime.Seconds(field.ValueOr(p.DeletionGracePeriodSeconds, 0)))
}

// lastTermination returns the latest exit time of the pod's containers and sidecars (upstream:
// latestFinishTime). If a regular container has not ended, only the sidecars count. If a sidecar
// has not ended, it returns false.
func lastTermination(p *pod.Pod) (last time.Time, ok bool) {
	for i := range p.Status.ContainerStatuses {
		if !ended(&p.Status.ContainerStatuses[i], &last) {
			last = time.Time{}
			break
		}
	}
	for i := range p.Status.InitContainerStatuses {
		status := &p.Status.InitContainerStatuses[i]
		if p.Spec.HasSidecar(status.Name) && !ended(status, &last) {
			return time.Time{}, false
		}
	}
	return last, !last.IsZero()
}

// ended reports whether the container has ended. If it ended after *last, it updates *last.
func ended(status *pod.ContainerStatus, last *time.Time) bool {
	end := status.State.Terminated
	if end == nil || end.FinishedAt.IsZero() {
		return false
	}
	if end.FinishedAt.After(*last) {
		*last = end.FinishedAt
	}
	return true
}

// BacksOffFromStart reports whether the back-off after a failed pod counts from the pod's start. It does if the
// pod failed during initialization, unless a sidecar has an exit time.
func BacksOffFromStart(p *pod.Pod) bool {
	if _, exited := lastTermination(p); exited {
		return false
	}
	c, start := p.Status.Condition(pod.Initialized), p.Status.StartTime
	return c != nil && c.Status == jobsim.ConditionFalse && start != nil && FinishedTime(p).Equal(*start)
}
