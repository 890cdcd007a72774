package podgc

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// quarantine is the time from the check that finds a node missing to the deletion of its pods
// (upstream: podgc's quarantineTime).
const quarantine = 40 * time.Second

// isOrphaned reports whether the pod is bound to a node that does not exist.
func (c *Collector) isOrphaned(p *pod.Pod) bool {
	return p.Spec.NodeName != "" && c.opts.Nodes.Find(p.Spec.NodeName) == nil
}

// quarantineNodeOf schedules the deletion of the pods on r's missing node. The delay starts at the
// next periodic collection, if r still exists then.
func (c *Collector) quarantineNodeOf(r *store.Pod) {
	c.opts.Loop.AfterFunc(c.untilCheck(), func() {
		if !r.Removed() {
			c.missingNodes.AddAfter(r.Outline().Spec.NodeName, quarantine)
		}
	})
}

// NodeRemoved schedules the deletion of the pods of a node that no longer exists.
func (c *Collector) NodeRemoved(name string) {
	c.missingNodes.AddAfter(name, c.untilCheck()%checkPeriod+quarantine)
}

// syncMissingNode deletes the pods bound to the named node, unless the node exists again. If it
// finds any, it immediately schedules another pass, so a pod created later may be deleted sooner.
func (c *Collector) syncMissingNode(name string) error {
	if c.opts.Nodes.Find(name) != nil {
		return nil
	}
	c.applyThresholdFirst()
	var errs apiserver.Errors
	for _, r := range slices.Collect(store.PodsOn(c.opts.View.Pods, name)) {
		if isForceDeleted(r.Outline()) {
			continue
		}
		c.missingNodes.AddInBackground(name, quarantine)
		p := r.Get()
		conditions := podrules.WithCondition(p.Status.Conditions, pod.Condition{
			Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, LastTransitionTime: c.opts.Loop.Timestamp(), ObservedGeneration: p.Generation,
			Reason: "DeletionByPodGC", Message: "PodGC: node no longer exists",
		})
		errs.Add(c.forceDelete(r, conditions))
	}
	return errs.Err()
}

// NodeChanged schedules the deletion of the node's terminating pods for the next check, if the node
// is shut down (upstream: gcTerminating).
func (c *Collector) NodeChanged(n *nodes.Node) {
	if n.IsShutDown() {
		c.shutDownNodes.AddAfter(n, c.untilCheck())
	}
}

// syncShutDownNode force-deletes the node's terminating pods if the node is still shut down.
func (c *Collector) syncShutDownNode(n *nodes.Node) error {
	if !n.IsShutDown() {
		return nil
	}
	c.applyThresholdFirst()
	var errs apiserver.Errors
	for _, r := range slices.Collect(store.PodsOn(c.opts.View.Pods, n.Name)) {
		if p := r.Outline(); p.DeletionTimestamp != nil && !isForceDeleted(p) {
			errs.Add(c.forceDelete(r, nil))
		}
	}
	return errs.Err()
}
