package kube

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

// usage simulates how the ResourceQuota controller counts pods. A pod uses quota until a recount finds that it has
// ended or is overdue for deletion. Recounts happen periodically, when a pod is removed, and when an update ends a pod
// or makes it overdue. A pod that was already overdue triggers no recount when it ends.
type usage struct {
	counted map[types.UID]*corev1.Pod
	synced  time.Time // time of the last periodic recount
}

func newUsage() usage { return usage{counted: map[types.UID]*corev1.Pod{}, synced: time.Now()} }

// observe updates the quota usage after a watch event for p.
func (u *usage) observe(kind watch.EventType, p *corev1.Pod) {
	u.catchUp()
	switch old, now := u.counted[p.UID], time.Now(); {
	case kind == watch.Added:
		u.counted[p.UID] = p
	case kind == watch.Deleted, old != nil && countsForQuota(old, now) && !countsForQuota(p, now):
		delete(u.counted, p.UID)
		u.recount(p.Namespace)
	case old != nil:
		u.counted[p.UID] = p
	}
}

// recount drops the pods in namespace that no longer count against the quota.
func (u *usage) recount(namespace string) {
	now := time.Now()
	maps.DeleteFunc(u.counted, func(_ types.UID, p *corev1.Pod) bool { return p.Namespace == namespace && !countsForQuota(p, now) })
}

// catchUp performs the latest periodic recount of quota usage, if it is overdue. A late recount gives the same result
// as a timely one, because catchUp is called before every pod change.
func (u *usage) catchUp() {
	if passed := time.Since(u.synced).Truncate(quotaSyncPeriod); passed > 0 {
		u.synced = u.synced.Add(passed)
		maps.DeleteFunc(u.counted, func(_ types.UID, p *corev1.Pod) bool { return !countsForQuota(p, u.synced) })
	}
}

// of returns the number of pods that count against the namespace's quota.
func (u *usage) of(namespace string) (pods int64) {
	u.catchUp()
	for _, p := range u.counted {
		if p.Namespace == namespace {
			pods++
		}
	}
	return pods
}

// quotaSyncPeriod is how often all quotas are recounted (kube-controller-manager:
// --resource-quota-sync-period).
const quotaSyncPeriod = 5 * time.Minute

// countsForQuota reports whether p counts against a quota. It copies upstream's QuotaV1Pod, because that package has
// too many dependencies. A terminating pod stops counting at its deletionTimestamp plus its grace period. Unlike
// upstream, that includes the exact deadline, because a real quota controller always runs slightly later.
func countsForQuota(p *corev1.Pod, now time.Time) bool {
	return !isTerminal(p) && (p.DeletionTimestamp == nil || now.Before(p.DeletionTimestamp.Add(time.Duration(*p.DeletionGracePeriodSeconds)*time.Second)))
}
