package sim

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conditions"
	"github.com/jobsim/jobsim/internal/k8s/outage"
	"github.com/jobsim/jobsim/pod"
)

// How the control plane treats a node that does not answer.
const (
	// nodeMonitorGrace is how long it may stay silent before its pods count as
	// not ready (kube-controller-manager: --node-monitor-grace-period).
	nodeMonitorGrace = 50 * time.Second
	// nodeMonitorPeriod is how long after a failure its pods are marked again
	// (--node-monitor-period).
	nodeMonitorPeriod = 5 * time.Second
	// evictionTries is how often a pod is tried to be evicted, evictionRetry
	// apart, before it is left where it is (upstream: deletePodHandler).
	evictionTries = 5
	evictionRetry = 10 * time.Millisecond
)

// nodeLifecycle is the node lifecycle controller, and the taint eviction
// controller beside it.
type nodeLifecycle struct {
	finite
	cluster *Cluster
	zones   outage.Zones
	silent  workQueue[*node]    // nodes that are missed
	marks   workQueue[*node]    // those whose pods are to count as not ready
	taints  workQueue[struct{}] // the next node may have its taint
	evict   workQueue[*podRow]  // pods that tolerate it no longer
	spared  workQueue[*podRow]  // pods that were to be evicted, and are not
}

func startNodeLifecycle(c *Cluster) controller {
	c.nodeLifecycle = nodeLifecycle{
		cluster: c,
		silent:  newWorkQueue(c, atOnce, func(c *Cluster, n *node) error { return c.nodeLifecycle.miss(n) }),
		marks:   newWorkQueue(c, afterMonitorPeriod, func(c *Cluster, n *node) error { return c.nodeLifecycle.markNotReady(n) }),
		taints:  newWorkQueue(c, atOnce, func(c *Cluster, _ struct{}) error { return c.nodeLifecycle.taint() }),
		evict:   newWorkQueue(c, afterEvictionRetry, func(c *Cluster, r *podRow) error { return c.nodeLifecycle.evictPod(r) }),
		spared:  newWorkQueue(c, atOnce, func(c *Cluster, r *podRow) error { return c.nodeLifecycle.reportSpared(r) }),
	}
	c.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) { c.nodeLifecycle.podChanged(n) })
	return &c.nodeLifecycle
}

// The waits before a retry that are always the same.
var (
	atOnce             = always(0)
	afterMonitorPeriod = always(nodeMonitorPeriod)
	afterEvictionRetry = always(evictionRetry)
	afterPodGCPeriod   = always(podGCPeriod)
	afterQuarantine    = always(quarantine)
	afterQuotaSync     = always(quotaSyncPeriod)
)

// always is a retry after the same wait each time.
func always(d time.Duration) func(c *Cluster, failures int) time.Duration {
	return func(*Cluster, int) time.Duration { return d }
}

// busy is false: pods on a lost node have not ended, which keeps a run going
// by itself.
func (*nodeLifecycle) busy() bool { return false }

func (l *nodeLifecycle) lost(n *node) { l.silent.addAfter(n, nodeMonitorGrace) }

func (l *nodeLifecycle) recovered(n *node) {
	n.unreachable = false
	l.silent.drop(n)
	l.marks.drop(n)
	l.taints.add(struct{}{})
}

func (l *nodeLifecycle) removed(n *node) {
	if n.unreachable && !n.tainted {
		l.zones.Removed(n.zone())
	}
	l.recovered(n)
}

// miss notices that a node has been silent for too long.
func (l *nodeLifecycle) miss(n *node) error {
	if n.lost {
		before := *n
		n.unreachable = true
		l.cluster.scheduler.nodeChanged(&before, n)
		l.cluster.podGC.nodeChanged(n)
		l.marks.add(n)
		l.taints.add(struct{}{})
	}
	return nil
}

// markNotReady makes the pods of a silent node count as not ready (upstream:
// MarkPodsNotReady).
func (l *nodeLifecycle) markNotReady(n *node) error {
	if !n.unreachable {
		return nil
	}
	var errs errorList
	for r := range l.cluster.podsOn(n) {
		errs.add(l.markPodNotReady(r))
	}
	return errs.err()
}

func (l *nodeLifecycle) markPodNotReady(r *podRow) error {
	c, ready := l.cluster, r.outline().Status.Condition(pod.Ready)
	if ready == nil || ready.Status == jobsim.ConditionFalse {
		return nil
	}
	not := *ready
	not.Status, not.LastTransitionTime = jobsim.ConditionFalse, c.nowWhole()
	err := ask(c, ComponentNodeController, VerbUpdateStatus, r, podConditions(conditions.With(r.get().Status.Conditions, not)))
	c.record(r, ComponentNodeController, jobsim.EventNote{
		Type: jobsim.EventWarning, Reason: "NodeNotReady", Message: "Node is not ready",
	})
	return err
}

// taint gives the taint that evicts pods to the nodes that are to have it, and takes it
// off the others.
func (l *nodeLifecycle) taint() error {
	all := l.cluster.scheduler.nodes
	nodes := make([]outage.Node, len(all))
	for i, n := range all {
		nodes[i] = outage.Node{Zone: n.zone(), Silent: n.unreachable, Tainted: n.tainted}
	}
	if again := l.zones.Look(l.cluster.now, nodes); again != outage.Never {
		l.taints.addAfter(struct{}{}, again-l.cluster.now)
	}
	for i, n := range all {
		if n.tainted != nodes[i].Tainted {
			before := *n
			n.tainted = nodes[i].Tainted
			l.taintsChanged(&before, n)
			l.cluster.scheduler.nodeChanged(&before, n)
		}
	}
	return nil
}

// taintsChanged looks how long each pod of a node may stay there, those that have ended too, if
// the taints that evict pods are not those that it had before; nil: it is new (upstream: NodeUpdated,
// handleNodeUpdate).
func (l *nodeLifecycle) taintsChanged(before, n *node) {
	if before != nil && slices.Equal(before.evictingTaints(), n.evictingTaints()) {
		return
	}
	for r := range l.cluster.podsOn(n) {
		l.review(n, r)
	}
}

// review plans to evict a pod when it tolerates the taints of its node no longer, or does so no more
// (upstream: processPodOnNode). An eviction that is planned keeps its time as long as the pod
// tolerates all taints, and be it for no time.
func (l *nodeLifecycle) review(n *node, r *podRow) {
	switch wait, isTolerated := n.patience(r.outline()); {
	case wait == never:
		l.spare(r)
	case !isTolerated:
		l.spare(r)
		l.evict.add(r)
	case !l.evict.waits(r):
		l.evict.addAfter(r, wait)
	}
}

// podChanged spares a pod that is gone, and looks how long one may stay that comes to a node with
// taints.
func (l *nodeLifecycle) podChanged(n notice[pod.Pod, podDerived]) {
	r := n.row
	switch on := r.derived.node; {
	case n.kind == Deleted:
		l.spare(r)
	case on == nil || !on.hasTaints():
	case n.kind == Added || n.old.Spec.NodeName == "":
		l.review(on, r)
	}
}

// spare does not evict a pod that was to be. Tries that have begun go on (upstream: CancelWork).
func (l *nodeLifecycle) spare(r *podRow) {
	if l.evict.waits(r) && l.evict.failures(r) == 0 {
		l.evict.drop(r)
		l.spared.add(r)
	}
}

func (l *nodeLifecycle) reportSpared(r *podRow) error {
	l.report(r, "Cancelling deletion of")
	return nil
}

func (l *nodeLifecycle) report(r *podRow, what string) {
	p := r.get()
	l.cluster.record(r, ComponentTaintEviction, jobsim.EventNote{
		Type: jobsim.EventNormal, Reason: "TaintManagerEviction", Message: what + " Pod " + p.Namespace + "/" + p.Name,
	})
}

// evictPod marks a pod as disrupted and deletes it (upstream: deletePodHandler,
// addConditionAndDeletePod).
func (l *nodeLifecycle) evictPod(r *podRow) error {
	c, p, tried := l.cluster, r.get(), l.evict.failures(r)
	if r.removed || tried == evictionTries {
		return nil
	}
	if tried == 0 {
		l.report(r, "Marking for deletion")
	}
	disrupted := pod.Condition{
		Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, LastTransitionTime: c.nowWhole(), ObservedGeneration: p.Generation,
		Reason: "DeletionByTaintManager", Message: "Taint manager: deleting due to NoExecute taint",
	}
	if said := p.Status.Condition(disrupted.Type); said == nil || said.Status != disrupted.Status || said.Reason != disrupted.Reason {
		if err := ask(c, ComponentTaintEviction, VerbUpdateStatus, r, podConditions(conditions.With(p.Status.Conditions, disrupted))); err != nil {
			return err
		}
	}
	return r.askDelete(c, ComponentTaintEviction, jobsim.DeleteOptions{})
}
