package sim

// MarkOutOfService simulates a non-graceful shutdown of a node that was disconnected with
// [Cluster.LoseNode]. The node's containers stop, and the node gets the taint
// node.kubernetes.io/out-of-service. It is an error if the node is not lost.
//
// The taint evicts the node's pods immediately instead of after 300s. Once the node is marked
// unreachable, the pod garbage collector force-deletes them (upstream: gcTerminating). Without the
// taint, they would stay Terminating until the node recovers.
func (c *Cluster) MarkOutOfService(name string) error {
	return c.set(func() error {
		n := c.scheduler.node(name)
		switch {
		case n == nil:
			return notFoundError("nodes", name)
		case !n.lost:
			return &APIError{"BadRequest", "node " + name + " answers: only a node that is lost can be out of service"}
		}
		before := *n
		n.outOfService = true
		for r := range c.podsOn(n) {
			c.kubelets.abandon(c, r)
		}
		c.nodeLifecycle.taintsChanged(&before, n)
		c.scheduler.nodeChanged(&before, n)
		c.podGC.nodeChanged(n)
		return nil
	})
}
