package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/pod"
)

// quotas count the pods that have not ended, of each ResourceQuota and in all.
type quotas struct {
	finite
	cluster *Cluster
	alive   int
	list    []quota
	// leaving are the pods that count for a quota and are being deleted, and due is when
	// the first of them should be gone. Usage is worked out anew when a pod leaves, and
	// by recounts.
	leaving  []*podRow
	due      time.Time
	recounts workQueue[struct{}]
}

// quota is a ResourceQuota on the number of pods of a namespace.
type quota struct {
	namespace, name string
	pods            int // that the namespace may have
	used            int // that it has
}

// quotaSyncPeriod is how often all usage is worked out anew, counted from the start of
// the cluster (kube-controller-manager: --resource-quota-sync-period).
const quotaSyncPeriod = 5 * time.Minute

func startQuotas(c *Cluster) controller {
	c.quotas = quotas{cluster: c, recounts: newWorkQueue(c, afterQuotaSync, func(c *Cluster, _ struct{}) error {
		c.quotas.recount("")
		return nil
	})}
	c.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) { c.quotas.podChanged(n) })
	return &c.quotas
}

func (q *quotas) busy() bool { return q.alive > 0 }

func (q *quotas) podChanged(n notice[pod.Pod, podDerived]) {
	r := n.row
	if n.kind == Modified && len(q.list) > 0 {
		q.watch(r, n.old.DeletionTimestamp)
	}
	alive := n.kind != Deleted && !r.get().IsTerminal()
	left := r.derived.alive && !alive
	if alive && !r.derived.alive {
		q.alive++
	} else if left {
		q.alive--
	}
	r.derived.alive = alive
	switch {
	case n.kind == Added:
		q.charge(r, alive)
	case n.kind == Deleted, q.counts(n.old) && !q.counts(r.get()):
		q.charge(r, false)
		q.recount(r.get().Namespace)
	}
}

// counts reports whether a pod counts for a quota (upstream: QuotaV1Pod). One that is
// being deleted does until it should have been gone, for a second grace period. At the
// moment itself it no longer does: the quota controller always looks a little later.
func (q *quotas) counts(p *pod.Pod) bool {
	return !p.IsTerminal() && (p.DeletionTimestamp == nil || q.cluster.Now().Before(quotaEnd(p)))
}

// charge lets a pod count for the quotas of its namespace, or no longer.
func (q *quotas) charge(r *podRow, counts bool) {
	if r.derived.charged == counts {
		return
	}
	r.derived.charged = counts
	more := 1
	if !counts {
		more = -1
	}
	for i := range q.list {
		if q.list[i].namespace == r.get().Namespace {
			q.list[i].used += more
		}
	}
}

// watch keeps an eye on a pod that is being deleted, and was to be gone by then before; nil:
// it was not.
func (q *quotas) watch(r *podRow, before *time.Time) {
	now := r.get().DeletionTimestamp
	if !r.derived.charged || now == nil || before != nil && before.Equal(*now) {
		return
	}
	if due := quotaEnd(r.get()); len(q.leaving) == 0 || due.Before(q.due) {
		q.due = due
	}
	if before == nil {
		q.leaving = append(q.leaving, r)
	}
	q.plan()
}

// plan arranges for the recount that finds the next pod overdue.
func (q *quotas) plan() {
	if len(q.leaving) > 0 {
		due := max(q.cluster.now, q.due.Sub(q.cluster.cfg.Start))
		q.recounts.addAfter(struct{}{}, due-due%quotaSyncPeriod+quotaSyncPeriod-q.cluster.now)
	}
}

// recount stops counting the pods of a namespace that should be gone, such as those on a
// node that is lost. An empty namespace is all of them.
func (q *quotas) recount(namespace string) {
	if len(q.leaving) == 0 || q.cluster.Now().Before(q.due) {
		return
	}
	q.leaving = slices.DeleteFunc(q.leaving, func(r *podRow) bool {
		if (namespace == "" || namespace == r.get().Namespace) && !q.counts(r.get()) {
			q.charge(r, false)
		}
		return !r.derived.charged
	})
	for i, r := range q.leaving {
		if due := quotaEnd(r.get()); i == 0 || due.Before(q.due) {
			q.due = due
		}
	}
	q.plan()
}

// quotaEnd is until when a pod that is being deleted counts.
func quotaEnd(p *pod.Pod) time.Time {
	return p.DeletionTimestamp.Add(apitime.Seconds(*p.DeletionGracePeriodSeconds))
}

// SetPodQuota limits the number of non-terminated pods in a namespace, like a ResourceQuota with
// the given name and spec.hard.pods. A negative limit removes the quota. An empty namespace means
// "default".
//
// A pod that is stuck Terminating on a lost node counts against the quota for twice its grace
// period, and after that until the quota's usage is next recalculated. That happens when another
// pod terminates, and every five minutes.
func (c *Cluster) SetPodQuota(namespace, name string, pods int) error {
	return c.set(func() error {
		c.quotas.set(c, namespaceOr(namespace), name, pods)
		return nil
	})
}

// namespaceOr is the namespace, or the default one where none is named.
func namespaceOr(namespace string) string { return cmp.Or(namespace, DefaultNamespace) }

func (q *quotas) set(c *Cluster, namespace, name string, pods int) {
	same := func(q quota) bool { return q.namespace == namespace && q.name == name && q.pods == pods }
	if slices.ContainsFunc(q.list, same) {
		return // nothing has changed, and nothing is worked out anew
	}
	q.list = slices.DeleteFunc(q.list, func(q quota) bool { return q.namespace == namespace && q.name == name })
	if pods < 0 {
		return
	}
	q.leaving = slices.DeleteFunc(q.leaving, func(r *podRow) bool { return r.get().Namespace == namespace })
	used := 0
	for r := range c.pods.all(namespace) {
		if r.derived.charged && r.get().Namespace == namespace {
			used++
			q.watch(r, nil)
		}
	}
	q.list = append(q.list, quota{namespace, name, pods, used})
	q.recount(namespace)
}

// isFull reports whether a quota lets the namespace have no further pod.
func (q *quotas) isFull(namespace string) bool {
	return slices.ContainsFunc(q.list, func(q quota) bool { return q.namespace == namespace && q.used >= q.pods })
}

// withinQuota is the admission that refuses a pod which would exceed a quota,
// in the words of the ResourceQuota plugin.
func withinQuota(c *Cluster, r request) error {
	if r.verb != VerbCreate || len(c.quotas.list) == 0 {
		return nil
	}
	created, isPod := r.about.(*podRow)
	if !isPod {
		return nil
	}
	p := created.get()
	for _, q := range c.quotas.list {
		if used := q.used + r.ahead; q.namespace == p.Namespace && used+1 > q.pods {
			return &APIError{"Forbidden", fmt.Sprintf(
				"pods %q is forbidden: exceeded quota: %s, requested: pods=1, used: pods=%d, limited: pods=%d",
				c.nameInRefusal(r, p), q.name, used, q.pods)}
		}
	}
	return nil
}
