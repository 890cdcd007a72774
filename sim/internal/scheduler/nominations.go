package scheduler

import (
	"slices"

	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A nomination reserves capacity on a node for a pod that has preempted others there.
type nomination struct {
	pod      *store.Pod
	node     *nodes.Node
	priority int32
}

// precedes reports whether the nominated pod has a prior claim to node n over the pod p.
func (m nomination) precedes(p podInfo, n *nodes.Node) bool {
	return m.node == n && m.priority >= p.priority && m.pod.Get() != p.Pod
}

func (s *Scheduler) nominatedNode(r *store.Pod) *nodes.Node {
	for _, m := range s.nominations {
		if m.pod == r {
			return m.node
		}
	}
	return nil
}

// nominate sets the pod's nominated node, or clears it if n is nil. Capacity that was reserved on
// another node becomes available to other pods (upstream: hasNominatedNodeNameChanged).
func (s *Scheduler) nominate(r *store.Pod, n *nodes.Node, priority int32) {
	before := s.nominatedNode(r)
	s.touch(before)
	s.touch(n)
	leavesNode := before != nil && before != n
	if leavesNode && r.Get().Spec.NodeName == "" {
		s.capacityFreed(before)
	}
	s.nominations = slices.DeleteFunc(s.nominations, func(m nomination) bool { return m.pod == r })
	if n != nil {
		s.nominations = append(s.nominations, nomination{pod: r, node: n, priority: priority})
	}
}

// withNominated returns the node as p sees it: other nominated pods of at least p's priority count
// as if they were already there (upstream: RunFilterPluginsWithNominatedPods).
func (s *Scheduler) withNominated(n *nodes.Node, p podInfo) *nodes.Node {
	seen := n
	for _, m := range s.nominations {
		if !m.precedes(p, n) {
			continue
		}
		if seen == n {
			seen = n.Hypothetical()
		}
		seen.Count(s.podInfo(m.pod).demand, 1)
	}
	return seen
}

// countNominated adds the pods nominated for n with at least p's priority to p's affinity counts.
// If delta is -1, it subtracts them instead.
func (s *Scheduler) countNominated(n *nodes.Node, p podInfo, delta int) {
	for _, m := range s.nominations {
		if m.precedes(p, n) {
			p.neighbors.count(m.pod.Get(), n, delta)
		}
	}
}
