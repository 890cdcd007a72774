package sim

import "slices"

// RemoveNode deletes a node and shuts down its machine, as when a spot instance is reclaimed. No
// kubelet reports that the containers have stopped, so the status of the pods does not change at
// first. After 40 to 60s, the pod garbage collector notices that the node is gone. It marks the
// pods Failed, adds the DisruptionTarget condition and deletes them (upstream: gcOrphaned).
func (c *Cluster) RemoveNode(name string) error {
	return c.setNode(name, func(n *node) {
		c.nodeLifecycle.removed(n)
		n.short = shortage{}
		c.scheduler.nodes = slices.DeleteFunc(c.scheduler.nodes, func(other *node) bool { return other == n })
		for r := range c.podsOn(n) {
			c.kubelets.abandon(c, r)
			r.derived.node = nil
		}
		for _, w := range n.orphans {
			c.kubelets.kill(c, w)
		}
		c.scheduler.nominated = slices.DeleteFunc(c.scheduler.nominated, func(one nomination) bool { return one.node == n })
		c.scheduler.measure()
		c.scheduler.waiting.Outdate()
		c.podGC.nodeGone(name)
	})
}

// resume gives the pods of a node that was removed to another one of its name, whose kubelet
// starts their containers anew.
func (c *Cluster) resume(n *node) {
	for r := range c.podsOn(n) {
		if !r.outline().IsTerminal() {
			c.scheduler.enter(n, r)
			c.kubelets.begin(c, r)
		}
	}
}

// abandon ends the worker of a pod whose node is gone.
func (k *kubelets) abandon(c *Cluster, r *podRow) {
	if w := r.derived.worker; w != nil {
		k.working--
		k.kill(c, w)
	}
}
