// Package nodelifecycle simulates the node lifecycle controller and the taint eviction controller.
//
// The [Controller] owns the Unreachable and Evicting fields of each node, the eviction rate of each
// zone, and the timers of pods that tolerate a NoExecute taint for a limited time.
//
// The package uses the event loop, the store's table of pods, the node registry, and an API client
// and an event source for each of the two controllers.
package nodelifecycle

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/outage"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/events"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// monitorGracePeriod is how long a node may be silent before it counts as unreachable
// (kube-controller-manager: --node-monitor-grace-period).
const monitorGracePeriod = 50 * time.Second

// monitorRetry is the delay after a failure to mark a node's pods (--node-monitor-period).
var monitorRetry = loop.Every(5 * time.Second)

// Options are the dependencies of a [Controller].
type Options struct {
	// Loop runs the work queues.
	Loop *loop.Loop
	// Pods is the store's table of pods.
	Pods *store.Table[pod.Pod]
	// Nodes holds the nodes.
	Nodes *nodes.Registry
	// NodeClient and EvictionClient make the requests of the node lifecycle controller and the taint
	// eviction controller.
	NodeClient, EvictionClient *apiserver.Client
	// NodeEvents and EvictionEvents record the events of the same two controllers.
	NodeEvents, EvictionEvents *events.Source
	// OnUnreachable is called after a node has been marked unreachable.
	OnUnreachable func(before, after *nodes.Node)
	// OnTainted is called after a node has gained or lost the unreachable NoExecute taint.
	OnTainted func(before, after *nodes.Node)
}

// A Controller taints lost nodes and evicts the pods that do not tolerate their node's taints.
type Controller struct {
	opts      Options
	zones     outage.Zones
	lost      loop.WorkQueue[*nodes.Node] // nodes in their grace period
	notReady  loop.WorkQueue[*nodes.Node] // nodes whose pods must be marked not ready
	taints    loop.WorkQueue[struct{}]    // the next update of the NoExecute taints
	evictions loop.WorkQueue[*store.Pod]  // pods to evict
	canceled  loop.WorkQueue[*store.Pod]  // pods whose canceled eviction must be reported
	// hadOutage is set once a node has been unreachable or not ready.
	hadOutage bool
}

// New returns a Controller that is subscribed to the pods.
func New(opts Options) *Controller {
	c := &Controller{opts: opts}
	c.lost = loop.NewWorkQueue(opts.Loop, loop.Immediately, c.markUnreachable)
	c.notReady = loop.NewWorkQueue(opts.Loop, monitorRetry, c.markPodsNotReady)
	c.taints = loop.NewWorkQueue(opts.Loop, loop.Immediately, c.updateTaints)
	c.evictions = loop.NewWorkQueue(opts.Loop, evictionRetry, c.evict)
	c.canceled = loop.NewWorkQueue(opts.Loop, loop.Immediately, c.reportCanceled)
	opts.Pods.Subscribe(c.podChanged)
	return c
}

// NodeLost starts the grace period of a node that has stopped responding.
func (c *Controller) NodeLost(n *nodes.Node) { c.lost.AddAfter(n, monitorGracePeriod) }

// NodeNotReady schedules the NoExecute taint of a node that has reported that it is not ready.
func (c *Controller) NodeNotReady() {
	c.hadOutage = true
	c.ZonesChanged()
}

// NodeRecovered marks a node as reachable, and schedules the removal of its NoExecute taint.
func (c *Controller) NodeRecovered(n *nodes.Node) {
	n.Unreachable = false
	c.lost.Cancel(n)
	c.notReady.Cancel(n)
	c.ZonesChanged()
}

// NodeRemoved forgets a node that is being removed.
func (c *Controller) NodeRemoved(n *nodes.Node) {
	if (n.Unreachable || n.NotReady) && !n.Evicting {
		c.zones.Removed(n.Zone())
	}
	c.NodeRecovered(n)
}

// ZonesChanged schedules an update of the NoExecute taints, which depend on the size and health of
// each zone. It must be called when a node is added or moves to another zone.
func (c *Controller) ZonesChanged() { c.taints.Add(struct{}{}) }

func (c *Controller) markUnreachable(n *nodes.Node) error {
	if n.Lost {
		before := *n
		n.Unreachable, c.hadOutage = true, true
		c.opts.OnUnreachable(&before, n)
		if n.NotReady {
			c.TaintsChanged(&before, n) // unreachable replaces not-ready
		} else {
			c.notReady.Add(n) // only on a change from Ready (upstream: monitorNodeHealth)
		}
		c.ZonesChanged()
	}
	return nil
}

// markPodsNotReady clears the Ready condition of an unreachable node's pods (upstream:
// MarkPodsNotReady).
func (c *Controller) markPodsNotReady(n *nodes.Node) error {
	if !n.Unreachable {
		return nil
	}
	var errs apiserver.Errors
	for r := range c.opts.Nodes.PodsOn(n) {
		ready := r.Outline().Status.Condition(pod.Ready)
		if ready == nil || ready.Status == jobsim.ConditionFalse {
			continue
		}
		condition := *ready
		condition.Status, condition.LastTransitionTime = jobsim.ConditionFalse, c.opts.Loop.Timestamp()
		errs.Add(c.opts.NodeClient.SetPodCondition(r, condition))
		c.opts.NodeEvents.Record(r, jobsim.EventNote{Type: jobsim.EventWarning, Reason: "NodeNotReady", Message: "Node is not ready"})
	}
	return errs.Err()
}

// updateTaints adds and removes the unreachable or not-ready NoExecute taint as the zones' rate
// limits allow.
func (c *Controller) updateTaints(struct{}) error {
	if !c.hadOutage {
		return nil
	}
	all, now := c.opts.Nodes.All(), c.opts.Loop.Elapsed()
	states := make([]outage.Node, len(all))
	for i, n := range all {
		states[i] = outage.Node{Zone: n.Zone(), Silent: n.Unreachable || n.NotReady, Tainted: n.Evicting}
	}
	if next := c.zones.Look(now, states); next != outage.Never {
		c.taints.AddAfter(struct{}{}, next-now)
	}
	for i, n := range all {
		if n.Evicting != states[i].Tainted {
			before := *n
			n.Evicting = states[i].Tainted
			c.TaintsChanged(&before, n)
			c.opts.OnTainted(&before, n)
		}
	}
	return nil
}
