package pod

import (
	"fmt"
	"iter"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// SchedulingGate prevents a pod from being scheduled until the gate is removed.
type SchedulingGate struct {
	// Name must be unique among the pod's scheduling gates.
	Name string `json:"name"`
}

// PreemptionPolicy specifies whether an unschedulable pod may preempt pods of
// lower priority.
type PreemptionPolicy string

// The preemption policies.
const (
	// PreemptLowerPriority allows the pod to preempt pods of lower priority.
	PreemptLowerPriority PreemptionPolicy = "PreemptLowerPriority"
	// PreemptNever forbids preemption. The pod still waits ahead of
	// lower-priority pods in the scheduling queue.
	PreemptNever PreemptionPolicy = "Never"
)

// Toleration allows a pod to run on nodes that have a matching taint.
type Toleration struct {
	// Key is the taint key to match. An empty key with the operator Exists
	// matches all keys.
	Key string `json:"key,omitempty"`
	// Operator specifies how Value is compared with the taint's value. The
	// default is Equal.
	Operator TolerationOperator `json:"operator,omitempty"`
	Value    string             `json:"value,omitempty"`
	// Effect is the taint effect to match. An empty effect matches all effects.
	Effect TaintEffect `json:"effect,omitempty"`
	// TolerationSeconds is how long the pod tolerates a NoExecute taint before
	// it is evicted. If it is nil, the pod tolerates the taint forever.
	TolerationSeconds *int64 `json:"tolerationSeconds,omitempty"`
}

// Tolerates reports whether t matches a taint with the given key, value and
// effect (upstream: Toleration.ToleratesTaint).
func (t *Toleration) Tolerates(key, value string, effect TaintEffect) bool {
	if t.Effect != "" && t.Effect != effect || t.Key != "" && t.Key != key {
		return false
	}
	switch t.Operator {
	case TolerationEqual, "":
		return t.Value == value
	case TolerationExists:
		return true
	}
	return false
}

// Taint marks a node so that it repels pods without a matching toleration.
type Taint struct {
	// Key identifies the taint. A node may have only one taint for each
	// combination of key and effect.
	Key string `json:"key"`
	// Value is compared with the value of a toleration whose operator is Equal.
	// It may be empty.
	Value string `json:"value,omitempty"`
	// Effect specifies what happens to pods that do not tolerate the taint.
	Effect TaintEffect `json:"effect"`
}

// String returns the taint in the syntax of kubectl taint: key=value:effect, or
// key:effect if the value is empty.
func (t Taint) String() string {
	if t.Value == "" {
		return t.Key + ":" + string(t.Effect)
	}
	return t.Key + "=" + t.Value + ":" + string(t.Effect)
}

// ParseTaint parses a taint of the form key=value:effect or key:effect. It
// checks only the syntax. Use [ValidateTaints] to validate the key, value and
// effect.
func ParseTaint(text string) (Taint, error) {
	of, effect, ok := strings.Cut(text, ":")
	key, value, _ := strings.Cut(of, "=")
	if !ok || key == "" || effect == "" {
		return Taint{}, fmt.Errorf("invalid taint spec: %s: must be key=value:effect or key:effect", text)
	}
	return Taint{Key: key, Value: value, Effect: TaintEffect(effect)}, nil
}

// TolerationOperator specifies how a toleration matches the value of a taint.
type TolerationOperator string

// The operators of a [Toleration]. Validation rejects the numeric operators Lt
// and Gt, because the TaintTolerationComparisonOperators feature gate is off.
const (
	// TolerationExists matches a taint regardless of its value.
	TolerationExists TolerationOperator = "Exists"
	// TolerationEqual matches a taint whose value equals the toleration's value.
	TolerationEqual TolerationOperator = "Equal"
)

const (
	tolerationLt TolerationOperator = "Lt"
	tolerationGt TolerationOperator = "Gt"
)

// TaintEffect is what a taint does to pods that do not tolerate it.
type TaintEffect string

// The effects of a taint.
const (
	// NoSchedule prevents new pods from being scheduled on the node unless they
	// tolerate the taint.
	NoSchedule TaintEffect = "NoSchedule"
	// PreferNoSchedule makes the scheduler avoid the node if another node is
	// available.
	PreferNoSchedule TaintEffect = "PreferNoSchedule"
	// NoExecute acts like NoSchedule and also evicts running pods that do not
	// tolerate the taint.
	NoExecute TaintEffect = "NoExecute"
)

// Affinity holds a pod's required and preferred scheduling constraints.
type Affinity struct {
	// NodeAffinity selects nodes by their labels. PodAffinity and
	// PodAntiAffinity select nodes by the pods that run in the same topology
	// domain.
	NodeAffinity    *NodeAffinity    `json:"nodeAffinity,omitempty"`
	PodAffinity     *PodAffinity     `json:"podAffinity,omitempty"`
	PodAntiAffinity *PodAntiAffinity `json:"podAntiAffinity,omitempty"`
}

// NodeAffinity constrains a pod to nodes with certain labels.
type NodeAffinity struct {
	// RequiredDuringSchedulingIgnoredDuringExecution selects the nodes that the
	// pod may be scheduled on. If it is nil, all nodes qualify.
	RequiredDuringSchedulingIgnoredDuringExecution *NodeSelector `json:"requiredDuringSchedulingIgnoredDuringExecution,omitempty"`
	// PreferredDuringSchedulingIgnoredDuringExecution lists preferences, which a
	// node need not satisfy.
	PreferredDuringSchedulingIgnoredDuringExecution []PreferredSchedulingTerm `json:"preferredDuringSchedulingIgnoredDuringExecution,omitempty"`
}

// NodeSelector matches a node if at least one of its terms matches.
type NodeSelector struct {
	// NodeSelectorTerms lists alternatives, of which a node must match at least
	// one. It must not be empty.
	NodeSelectorTerms []NodeSelectorTerm `json:"nodeSelectorTerms"`
}

// NodeSelectorTerm matches a node that meets all of its requirements. A term
// without requirements matches no nodes.
type NodeSelectorTerm struct {
	// MatchExpressions are requirements on the node's labels. MatchFields are
	// requirements on its fields, and support only metadata.name.
	MatchExpressions []NodeSelectorRequirement `json:"matchExpressions,omitempty"`
	MatchFields      []NodeSelectorRequirement `json:"matchFields,omitempty"`
}

// NodeSelectorRequirement is a condition on one label or field of a node.
type NodeSelectorRequirement struct {
	// Key names the label or field. Operator specifies how its value is compared
	// with Values.
	Key      string               `json:"key"`
	Operator NodeSelectorOperator `json:"operator"`
	Values   []string             `json:"values,omitempty"`
}

// NodeSelectorOperator is the comparison that a [NodeSelectorRequirement]
// applies.
type NodeSelectorOperator string

// The operators of a NodeSelectorRequirement.
const (
	// NodeSelectorIn matches nodes whose label has one of the listed values.
	NodeSelectorIn NodeSelectorOperator = "In"
	// NodeSelectorNotIn matches nodes whose label is missing or has none of the
	// listed values.
	NodeSelectorNotIn NodeSelectorOperator = "NotIn"
	// NodeSelectorExists matches nodes that have the label, with any value.
	NodeSelectorExists NodeSelectorOperator = "Exists"
	// NodeSelectorDoesNotExist matches nodes that do not have the label.
	NodeSelectorDoesNotExist NodeSelectorOperator = "DoesNotExist"
	// NodeSelectorGt matches nodes whose label is an integer greater than the
	// requirement's only value.
	NodeSelectorGt NodeSelectorOperator = "Gt"
	// NodeSelectorLt matches nodes whose label is an integer less than the
	// requirement's only value.
	NodeSelectorLt NodeSelectorOperator = "Lt"
)

// PreferredSchedulingTerm is a weighted preference for certain nodes.
type PreferredSchedulingTerm struct {
	// Weight is the strength of the preference, from 1 to 100.
	Weight int32 `json:"weight"`
	// Preference selects the preferred nodes.
	Preference NodeSelectorTerm `json:"preference"`
}

// PodAffinity asks the scheduler to place a pod in the same topology domain as
// certain other pods.
type PodAffinity struct {
	// RequiredDuringSchedulingIgnoredDuringExecution lists terms that a node
	// must all satisfy. PreferredDuringSchedulingIgnoredDuringExecution lists
	// preferences.
	RequiredDuringSchedulingIgnoredDuringExecution  []PodAffinityTerm         `json:"requiredDuringSchedulingIgnoredDuringExecution,omitempty"`
	PreferredDuringSchedulingIgnoredDuringExecution []WeightedPodAffinityTerm `json:"preferredDuringSchedulingIgnoredDuringExecution,omitempty"`
}

// PodAntiAffinity asks the scheduler to keep a pod out of the topology domains
// of certain other pods.
type PodAntiAffinity struct {
	// RequiredDuringSchedulingIgnoredDuringExecution lists terms that a node
	// must all satisfy. PreferredDuringSchedulingIgnoredDuringExecution lists
	// preferences.
	RequiredDuringSchedulingIgnoredDuringExecution  []PodAffinityTerm         `json:"requiredDuringSchedulingIgnoredDuringExecution,omitempty"`
	PreferredDuringSchedulingIgnoredDuringExecution []WeightedPodAffinityTerm `json:"preferredDuringSchedulingIgnoredDuringExecution,omitempty"`
}

// WeightedPodAffinityTerm is a preferred pod affinity or anti-affinity term
// with its weight.
type WeightedPodAffinityTerm struct {
	// Weight is the strength of the preference, from 1 to 100.
	Weight int32 `json:"weight"`
	// PodAffinityTerm selects the pods that the preference refers to.
	PodAffinityTerm PodAffinityTerm `json:"podAffinityTerm"`
}

// PodAffinityTerm selects a set of pods and defines the topology domain, such
// as a node or zone, to share with them or to avoid.
type PodAffinityTerm struct {
	// LabelSelector selects pods by their labels. If it is nil, no pods match.
	LabelSelector *jobsim.LabelSelector `json:"labelSelector,omitempty"`
	// Namespaces lists the namespaces to search for pods, in addition to the
	// namespaces that NamespaceSelector matches. If neither is set, the pod's
	// own namespace is searched.
	Namespaces []string `json:"namespaces,omitempty"`
	// TopologyKey is a node label. Nodes with the same value for this label form
	// one topology domain.
	TopologyKey       string                `json:"topologyKey"`
	NamespaceSelector *jobsim.LabelSelector `json:"namespaceSelector,omitempty"`
	// MatchLabelKeys lists labels whose values must be the same on the selected
	// pods as on this pod. MismatchLabelKeys lists labels whose values must
	// differ.
	MatchLabelKeys    []string `json:"matchLabelKeys,omitempty"`
	MismatchLabelKeys []string `json:"mismatchLabelKeys,omitempty"`
}

// podTerms yields each pod affinity and anti-affinity term with its field path under p. Affinity
// terms come before anti-affinity terms, and within each group required terms come first.
func (a *Affinity) podTerms(p field.Path) iter.Seq2[*PodAffinityTerm, field.Path] {
	return func(yield func(*PodAffinityTerm, field.Path) bool) {
		each := func(p field.Path, l PodAffinity) bool {
			for i := range l.RequiredDuringSchedulingIgnoredDuringExecution {
				if !yield(&l.RequiredDuringSchedulingIgnoredDuringExecution[i], p.Child(requiredField).Index(i)) {
					return false
				}
			}
			for i := range l.PreferredDuringSchedulingIgnoredDuringExecution {
				term := &l.PreferredDuringSchedulingIgnoredDuringExecution[i].PodAffinityTerm
				if !yield(term, p.Child(preferredField).Index(i).Child("podAffinityTerm")) {
					return false
				}
			}
			return true
		}
		if a.PodAffinity != nil && !each(p.Child("podAffinity"), *a.PodAffinity) {
			return
		}
		if a.PodAntiAffinity != nil {
			each(p.Child("podAntiAffinity"), PodAffinity(*a.PodAntiAffinity))
		}
	}
}
