package sim

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/events"
	"github.com/jobsim/jobsim/sim/internal/external"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
	"github.com/jobsim/jobsim/sim/sched"
)

// Bind assigns a pod to a node, like a request to pods/binding; see [Config.ExternalSchedulers].
// It returns an [*APIError] if the pod does not exist, has a node or scheduling gates, or is being
// deleted. As in Kubernetes, it does not check the node: the kubelet rejects a pod that does not
// fit, and the pod garbage collector deletes a pod whose node does not exist.
func (c *Cluster) Bind(namespace, name, node string) error {
	return c.changePod(namespace, name, func(r *store.Pod) error {
		switch {
		case node == "":
			return apiserver.BadRequest("target.name: Required value")
		case apiserver.CheckBind(r) == nil:
			c.scheduler.Forget(r)
		}
		return external.Bind(c.api.User(), r, node, c.loop.Timestamp())
	})
}

// Unbound returns the number of pods that wait for an external scheduler. fitting counts those
// that fit some node, as [sched.Node.Fits] decides.
func (c *Cluster) Unbound() (waiting, fitting int) { return c.orZero().external.Unbound() }

// startExternal connects the named external schedulers.
func (c *Cluster) startExternal(names []string) error {
	if len(names) == 0 {
		return nil
	}
	if slices.Contains(names, "") {
		return fmt.Errorf("sim.Config: the name of an external scheduler is empty; pods without a schedulerName belong to %q", ComponentScheduler)
	}
	c.external = external.New(external.Options{
		Loop: &c.loop, Guard: &c.guard, Pods: &c.store.Pods, Nodes: c.nodes, Classes: &c.classes, Affinity: c.scheduler, Names: names,
	})
	c.api.AddAdmission(c.external.Admit)
	for _, name := range field.Keys(c.cfg.Schedulers) {
		var s sched.Scheduler
		if create := c.cfg.Schedulers[name]; create != nil {
			s = create()
		}
		if s == nil {
			return fmt.Errorf("sim.Config.Schedulers[%q]: Required value: a function that returns a scheduler", name)
		}
		client := c.api.ReliableClient(name)
		c.external.Add(client, c.events.Source(client, events.Plain), func(r *external.Round) error { return s.Schedule((*sched.Round)(r)) })
	}
	return nil
}

func (c *Cluster) schedulerOf(p *pod.Pod) string { return c.external.SchedulerOf(p) }

// externalWait returns why a pod waits for an external scheduler, and whether it does.
func (c *Cluster) externalWait(p *pod.Pod) (diagnosis.Cause, bool) {
	cause, ok := diagnosis.External(p, c.schedulerOf(p))
	reason := "it has given no reason"
	if c.cfg.Schedulers[cause.Detail] == nil {
		reason = "it is external, and not part of the simulation"
	}
	cause.Message = "the scheduler " + cause.Detail + " has not placed the pod: " + cmp.Or(cause.Message, reason)
	return cause, ok
}

// nodeChanged tells all schedulers of a change to a node. For a new node, before is nil.
func (c *Cluster) nodeChanged(before, n *nodes.Node) {
	c.scheduler.NodeChanged(before, n)
	c.external.NodeChanged(n)
	c.usage.nodeChanged(n)
}
