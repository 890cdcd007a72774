package job

import (
	"cmp"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
)

// compareForRemoval orders active pods for deletion, so that the pods with the least progress come
// first (upstream: ActivePods). The criteria, in order, are: unscheduled, pending, not ready, ready
// for a shorter time, more container restarts, more sidecar restarts, and created later. Ties keep
// the caller's order.
func compareForRemoval(a, b *pod.Pod) int {
	return cmp.Or(
		podrules.FalseFirst(a.Spec.NodeName != "", b.Spec.NodeName != ""),
		cmp.Compare(phaseRank[a.Status.Phase], phaseRank[b.Status.Phase]),
		podrules.FalseFirst(a.IsReady(), b.IsReady()),
		podrules.LaterFirst(podrules.ReadySince(a), podrules.ReadySince(b)),
		podrules.MoreRestartsFirst(a, b),
		podrules.LaterFirst(a.CreationTimestamp, b.CreationTimestamp),
	)
}

// phaseRank orders active pods by phase. Pods with a lower rank are deleted first.
var phaseRank = map[pod.Phase]int{pod.Pending: 0, pod.Unknown: 1, pod.Running: 2}
