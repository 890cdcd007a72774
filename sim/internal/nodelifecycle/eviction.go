package nodelifecycle

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// evictionTries is the number of attempts to evict a pod before the controller gives up (upstream:
// deletePodHandler).
const evictionTries = 5

// evictionRetry is the delay between attempts to evict a pod.
var evictionRetry = loop.Every(10 * time.Millisecond)

// TaintsChanged reconsiders the eviction of all pods on a node, including terminated ones, if its
// NoExecute taints have changed. For a new node, before is nil (upstream: NodeUpdated,
// handleNodeUpdate).
func (c *Controller) TaintsChanged(before, after *nodes.Node) {
	if before != nil && slices.Equal(before.NoExecuteTaints(), after.NoExecuteTaints()) {
		return
	}
	for r := range c.opts.Nodes.PodsOn(after) {
		c.planEviction(after, r)
	}
}

// podChanged cancels the eviction of a deleted pod, and schedules one for a pod that arrives on a
// tainted node.
func (c *Controller) podChanged(change store.Change[pod.Pod]) {
	r := change.Row
	switch n := c.opts.Nodes.NodeOf(r); {
	case change.Type == store.Deleted:
		c.cancelEviction(r)
	case n == nil || !n.HasTaints():
	case change.Type == store.Added || change.Old.Spec.NodeName == "":
		c.planEviction(n, r)
	}
}

// planEviction schedules or cancels a pod's taint-based eviction (upstream: processPodOnNode). An
// eviction that is already scheduled keeps its time, unless the node has an untolerated taint.
func (c *Controller) planEviction(n *nodes.Node, r *store.Pod) {
	switch d, tolerated := n.TolerationTime(r.Outline()); {
	case d == loop.Never:
		c.cancelEviction(r)
	case !tolerated:
		c.cancelEviction(r)
		c.evictions.Add(r)
	case !c.evictions.IsDelayed(r):
		c.evictions.AddAfter(r, d)
	}
}

// cancelEviction cancels a scheduled eviction that has not been tried yet (upstream: CancelWork).
func (c *Controller) cancelEviction(r *store.Pod) {
	if c.evictions.IsDelayed(r) && c.evictions.Failures(r) == 0 {
		c.evictions.Cancel(r)
		c.canceled.Add(r)
	}
}

func (c *Controller) reportCanceled(r *store.Pod) error {
	c.report(r, "Cancelling deletion of")
	return nil
}

func (c *Controller) report(r *store.Pod, action string) {
	p := r.Get()
	c.opts.EvictionEvents.Record(r, jobsim.EventNote{
		Type: jobsim.EventNormal, Reason: "TaintManagerEviction", Message: action + " Pod " + p.Namespace + "/" + p.Name,
	})
}

// evict gives a pod the DisruptionTarget condition and deletes it (upstream: deletePodHandler,
// addConditionAndDeletePod).
func (c *Controller) evict(r *store.Pod) error {
	p, failures := r.Get(), c.evictions.Failures(r)
	if r.Removed() || failures == evictionTries {
		return nil
	}
	if failures == 0 {
		c.report(r, "Marking for deletion")
	}
	disrupted := pod.Condition{
		Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, LastTransitionTime: c.opts.Loop.Timestamp(), ObservedGeneration: p.Generation,
		Reason: "DeletionByTaintManager", Message: "Taint manager: deleting due to NoExecute taint",
	}
	if old := p.Status.Condition(disrupted.Type); old == nil || old.Status != disrupted.Status || old.Reason != disrupted.Reason {
		if err := c.opts.EvictionClient.SetPodCondition(r, disrupted); err != nil {
			return err
		}
	}
	return c.opts.EvictionClient.Delete(r, jobsim.DeleteOptions{})
}
