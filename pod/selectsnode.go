package pod

import (
	"slices"
	"strconv"
)

// SelectsNode reports whether a node with the given name and labels satisfies
// the pod's nodeSelector and required node affinity (upstream:
// RequiredNodeAffinity.Match).
func (s *Spec) SelectsNode(name string, labels map[string]string) bool {
	if s == nil {
		return true
	}
	for key, value := range s.NodeSelector {
		if has, ok := labels[key]; !ok || has != value {
			return false
		}
	}
	if s.Affinity == nil || s.Affinity.NodeAffinity == nil || s.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return true
	}
	return slices.ContainsFunc(s.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms, func(t NodeSelectorTerm) bool {
		return t.selects(name, labels)
	})
}

func (t *NodeSelectorTerm) selects(name string, labels map[string]string) bool {
	fields := map[string]string{"metadata.name": name}
	isWrong := func(in map[string]string) func(NodeSelectorRequirement) bool {
		return func(r NodeSelectorRequirement) bool { return !r.holds(in) }
	}
	return len(t.MatchExpressions)+len(t.MatchFields) > 0 &&
		!slices.ContainsFunc(t.MatchExpressions, isWrong(labels)) && !slices.ContainsFunc(t.MatchFields, isWrong(fields))
}

// holds reports whether the labels satisfy the requirement (upstream: labels.Requirement.Matches).
func (r *NodeSelectorRequirement) holds(labels map[string]string) bool {
	value, ok := labels[r.Key]
	switch r.Operator {
	case NodeSelectorIn:
		return ok && slices.Contains(r.Values, value)
	case NodeSelectorNotIn:
		return !ok || !slices.Contains(r.Values, value)
	case NodeSelectorExists:
		return ok
	case NodeSelectorDoesNotExist:
		return !ok
	case NodeSelectorGt, NodeSelectorLt:
		return ok && len(r.Values) == 1 && r.compares(value)
	}
	return false
}

// compares evaluates the Gt or Lt operator on the label value and the requirement's only value. It
// returns false unless both are integers.
func (r *NodeSelectorRequirement) compares(label string) bool {
	has, err := strconv.ParseInt(label, 10, 64)
	if err != nil {
		return false
	}
	than, err := strconv.ParseInt(r.Values[0], 10, 64)
	return err == nil && (has > than) == (r.Operator == NodeSelectorGt) && has != than
}
