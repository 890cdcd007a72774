package scheduler

import (
	"maps"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/nodes"
)

// A spread holds the counts for the required topology spread constraints of the pod being scheduled
// (upstream: the preFilterState of PodTopologySpread).
type spread struct {
	pod         *pod.Pod
	constraints []*constraint
}

// A constraint is a topology spread constraint with the number of pods that it selects in each domain.
type constraint struct {
	pod.TopologySpreadConstraint
	// pods has an entry for each value of the topology key among the included nodes, even if it is 0.
	pods map[string]int
	// fewest is the count that the skew is measured from.
	fewest int
}

// newSpread counts the pods that p's constraints select on the nodes.
// It leaves out a constraint whose topology key the nodes are only assumed to have, because
// their domains are unknown.
func newSpread(p *pod.Pod, all []*nodes.Node) spread {
	s := spread{pod: p}
	for _, c := range podrules.RequiredSpread(&p.Spec) {
		assumesKey := func(n *nodes.Node) bool { _, hasKey := n.Label(c.TopologyKey); return !hasKey && n.AssumesLabels() }
		if !slices.ContainsFunc(all, assumesKey) {
			s.constraints = append(s.constraints, &constraint{TopologySpreadConstraint: c, pods: map[string]int{}})
		}
	}
	for _, c := range s.constraints {
		for _, n := range all {
			value, isIncluded := s.domainOf(n, c)
			if !isIncluded {
				continue
			}
			selected := 0
			for _, r := range n.Placed() {
				if s.selects(c, r.Get()) {
					selected++
				}
			}
			c.pods[value] += selected
		}
		c.findFewest()
	}
	return s
}

// domainOf returns the node's value for the constraint's topology key, and whether the constraint
// includes the node in its counts (upstream: nodeLabelsMatchSpreadConstraints, matchNodeInclusionPolicies).
func (s spread) domainOf(n *nodes.Node, c *constraint) (value string, isIncluded bool) {
	const honor, ignore = "Honor", "Ignore"
	lacksKey := func(c *constraint) bool { _, ok := n.Label(c.TopologyKey); return !ok }
	switch {
	case n.IsStandIn(),
		slices.ContainsFunc(s.constraints, lacksKey),
		field.ValueOr(c.NodeAffinityPolicy, honor) == honor && !n.Matches(s.pod),
		field.ValueOr(c.NodeTaintsPolicy, ignore) == honor && n.Repels(s.pod):
		return "", false
	}
	return n.Label(c.TopologyKey)
}

// selects reports whether the constraint counts the other pod. Unlike in pod affinity, an empty selector
// selects no pod, and a terminating pod does not count (upstream: countPodsMatchSelector).
func (s spread) selects(c *constraint, other *pod.Pod) bool {
	selector := c.LabelSelector
	if selector == nil || len(selector.MatchLabels)+len(selector.MatchExpressions) == 0 {
		return false
	}
	return other.Namespace == s.pod.Namespace && other.DeletionTimestamp == nil && selector.Matches(other.Labels)
}

// findFewest sets c.fewest to the lowest count of any domain, or to 0 if there are fewer than minDomains.
func (c *constraint) findFewest() {
	c.fewest = 0
	if len(c.pods) >= int(field.ValueOr(c.MinDomains, 1)) {
		c.fewest = slices.Min(slices.Collect(maps.Values(c.pods)))
	}
}

// count updates the counts for a pod that is added to node n (delta is 1) or removed from it (delta is -1).
func (s spread) count(other *pod.Pod, n *nodes.Node, delta int) {
	for _, c := range s.constraints {
		if value, isIncluded := s.domainOf(n, c); isIncluded && s.selects(c, other) {
			c.pods[value] += delta
			c.findFewest()
		}
	}
}

// filter returns why the first violated constraint keeps the pod off the node, or 0 if there is none
// (upstream: PodTopologySpread.Filter).
func (s spread) filter(n *nodes.Node) unschedulable.Reasons {
	if n.IsStandIn() {
		return 0
	}
	for _, c := range s.constraints {
		value, hasKey := n.Label(c.TopologyKey)
		if !hasKey {
			return unschedulable.NoTopologyKey
		}
		skew := c.pods[value] - c.fewest
		if s.selects(c, s.pod) {
			skew++
		}
		if skew > int(c.MaxSkew) {
			return unschedulable.Skewed
		}
	}
	return 0
}
