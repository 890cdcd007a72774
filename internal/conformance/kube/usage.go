package kube

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

// usage stands in for the quota controller. A pod counts from its creation until the usage is
// worked out anew and finds that it does not. The end of a pod that was overdue is no reason for that.
type usage struct {
	counted map[types.UID]*corev1.Pod
	synced  time.Time // the latest of the periodic times
}

func newUsage() usage { return usage{counted: map[types.UID]*corev1.Pod{}, synced: time.Now()} }

// observe looks at each revision of a pod.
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

// recount works out the usage of a namespace anew.
func (u *usage) recount(namespace string) {
	now := time.Now()
	maps.DeleteFunc(u.counted, func(_ types.UID, p *corev1.Pod) bool { return p.Namespace == namespace && !countsForQuota(p, now) })
}

// catchUp does what the latest of the periodic times has done: no pod has changed since.
func (u *usage) catchUp() {
	if passed := time.Since(u.synced).Truncate(quotaSyncPeriod); passed > 0 {
		u.synced = u.synced.Add(passed)
		maps.DeleteFunc(u.counted, func(_ types.UID, p *corev1.Pod) bool { return !countsForQuota(p, u.synced) })
	}
}

// of is how many pods count in a namespace.
func (u *usage) of(namespace string) (pods int64) {
	u.catchUp()
	for _, p := range u.counted {
		if p.Namespace == namespace {
			pods++
		}
	}
	return pods
}

// quotaSyncPeriod is how often the usage of all quotas is worked out anew
// (kube-controller-manager: --resource-quota-sync-period).
const quotaSyncPeriod = 5 * time.Minute

// countsForQuota reports whether a pod counts (upstream: QuotaV1Pod, a package with too many
// others behind it): one that is being deleted does until it should have been gone, for a
// second grace period. At the moment itself it no longer does, since the quota controller
// always looks a little later.
func countsForQuota(p *corev1.Pod, now time.Time) bool {
	return !isTerminal(p) && (p.DeletionTimestamp == nil || now.Before(p.DeletionTimestamp.Add(time.Duration(*p.DeletionGracePeriodSeconds)*time.Second)))
}
