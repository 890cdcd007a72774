package podrules

import (
	"cmp"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// This file has the comparisons with which the Job controller chooses pods to delete, and kubectl chooses the pod
// whose logs to show.

// FalseFirst compares booleans, ordering false before true.
func FalseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// LaterFirst orders later times first, and the zero time before all others (upstream: afterOrZero).
func LaterFirst(a, b time.Time) int {
	if a.IsZero() || b.IsZero() {
		return FalseFirst(!a.IsZero(), !b.IsZero())
	}
	return b.Compare(a)
}

// ReadySince returns when the pod became ready, or the zero time if it is not ready.
func ReadySince(p *pod.Pod) time.Time {
	if !p.IsReady() {
		return time.Time{}
	}
	return p.Status.Condition(pod.Ready).LastTransitionTime
}

// MoreRestartsFirst orders pods by their highest container restart count, descending. Sidecar
// restart counts break ties.
func MoreRestartsFirst(a, b *pod.Pod) int {
	containers, sidecars := mostRestarts(a)
	otherContainers, otherSidecars := mostRestarts(b)
	return cmp.Or(cmp.Compare(otherContainers, containers), cmp.Compare(otherSidecars, sidecars))
}

func mostRestarts(p *pod.Pod) (containers, sidecars int32) {
	for i := range p.Status.ContainerStatuses {
		containers = max(containers, p.Status.ContainerStatuses[i].RestartCount)
	}
	for i := range p.Status.InitContainerStatuses {
		if c := &p.Status.InitContainerStatuses[i]; p.Spec.HasSidecar(c.Name) {
			sidecars = max(sidecars, c.RestartCount)
		}
	}
	return containers, sidecars
}
