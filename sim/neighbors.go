package sim

import (
	"cmp"
	"maps"
	"slices"

	"github.com/jobsim/jobsim/pod"
)

// Neighbors returns the cluster's current neighbors; see [Config.Neighbors].
func (c *Cluster) Neighbors() []pod.Neighbor { return copyNeighbors(c.orZero().cfg.Neighbors...) }

// SetNeighbor declares whether the pods of a neighbor are running; see [Config.Neighbors]. It replaces
// any neighbor with the same kind, namespace and name. If runs is false, it removes that neighbor.
// Pods that already have a node stay there.
func (c *Cluster) SetNeighbor(n pod.Neighbor, runs bool) error {
	return c.change(func() error {
		n = copyNeighbors(n)[0]
		c.cfg.Neighbors = slices.DeleteFunc(c.cfg.Neighbors, func(old pod.Neighbor) bool {
			return old.Kind == n.Kind && old.Namespace == n.Namespace && old.Name == n.Name
		})
		c.scheduler.ForgetShapes() // its cached results depend on the neighbors
		if runs {
			c.cfg.Neighbors = append(c.cfg.Neighbors, n)
			c.scheduler.NeighborAdded()
			c.external.AllNodesChanged()
		}
		return nil
	})
}

// copyNeighbors returns deep copies of the neighbors. An empty namespace becomes the default namespace.
func copyNeighbors(list ...pod.Neighbor) (copies []pod.Neighbor) {
	for _, n := range list {
		n.Namespace = cmp.Or(n.Namespace, DefaultNamespace)
		n.Labels = maps.Clone(n.Labels)
		copies = append(copies, n)
	}
	return copies
}
