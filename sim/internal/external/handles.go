package external

import (
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A Pod is the handle of a pod.
type Pod struct {
	hub      *Hub
	row      *store.Pod
	demand   nodes.Demand
	priority int32
	owner    *Round // the scheduler that has seen the pod arrive, or nil
}

// A Node is the handle of a node.
type Node struct {
	hub     *Hub
	node    *nodes.Node
	removed bool
}

func (h *Hub) pod(r *store.Pod) *Pod {
	if h.pods[r] == nil {
		class, _ := h.opts.Classes.Of(r.Get())
		h.pods[r] = &Pod{hub: h, row: r, demand: h.opts.Nodes.Demand(r.Get()), priority: class.Value}
	}
	return h.pods[r]
}

// node returns the handle of n, or nil if n is nil.
func (h *Hub) node(n *nodes.Node) *Node {
	handle := h.nodes[n]
	if handle == nil && n != nil {
		handle = &Node{hub: h, node: n}
		h.nodes[n] = handle
	}
	return handle
}

func (p *Pod) String() string { return p.row.Namespace() + "/" + p.row.Name() }

// Row returns the stored pod.
func (p *Pod) Row() *store.Pod { return p.row }

// Request returns the amount of a resource that the pod requests.
func (p *Pod) Request(resource string) int64 { return p.demand.Of(resource) }

// Priority returns the value of the pod's class.
func (p *Pod) Priority() int32 { return p.priority }

// Waiting reports whether the pod may be bound.
func (p *Pod) Waiting() bool { return p.hub.waiting[p.row] && p.hub.opts.Nodes.NodeOf(p.row) == nil }

// Node returns the node on which the pod takes up capacity, or nil if there is none.
func (p *Pod) Node() *Node { return p.hub.node(p.hub.opts.Nodes.NodeOf(p.row)) }

// Entry returns the node's entry in the registry.
func (n *Node) Entry() *nodes.Node { return n.node }

// Removed reports whether the node has been removed from the registry.
func (n *Node) Removed() bool { return n.removed }

// Pods returns the pods that take up capacity on the node.
func (n *Node) Pods() []*Pod {
	if n.removed {
		return nil
	}
	return legible.Each(n.node.Placed(), n.hub.pod)
}

// Fits reports whether the node accepts the pod now.
func (n *Node) Fits(p *Pod) bool { return !n.removed && n.hub.obstacle(p, n.node) == "" }

func (h *Hub) firstFit(p *Pod) *nodes.Node {
	for _, n := range h.opts.Nodes.All() {
		if h.obstacle(p, n) == "" {
			return n
		}
	}
	return nil
}

// obstacle returns the first reason why the node rejects the pod, or "" if there is none.
func (h *Hub) obstacle(p *Pod, n *nodes.Node) string {
	if !n.Fits(p.demand) {
		return "the node has too little room"
	}
	switch object := p.row.Outline(); {
	case n.IsCordonedFor(object):
		return "the node is cordoned"
	case n.Repels(object):
		return "the node has an untolerated taint"
	case !n.Matches(object):
		return "the node does not match the pod's node selector or affinity"
	case !h.opts.Affinity.HasAffinity():
		return ""
	}
	if h.filtered != p.row {
		h.filtered, h.allows = p.row, h.opts.Affinity.AffinityFilter(p.row)
	}
	if !h.allows(n) {
		return "pod affinity or anti-affinity forbids it"
	}
	return ""
}
