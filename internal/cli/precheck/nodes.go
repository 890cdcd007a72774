package precheck

import (
	"cmp"
	"maps"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// HostnameLabel is the label that the kubelet sets to its node's name.
const HostnameLabel = "kubernetes.io/hostname"

// DeclaredNode is a node in the format of a Cluster document.
type DeclaredNode struct {
	// Name and Labels become the Node's metadata.
	Name   string            `yaml:"name"`
	Labels map[string]string `yaml:"labels,omitempty,flow"`
}

// FitsDefaultNode reports whether the pod can run on the default node, with its assumed labels and
// platform.
func FitsDefaultNode(spec *pod.Spec) bool {
	const name = sim.DefaultNode
	if cmp.Or(spec.NodeName, name) != name {
		return false
	}
	matchesLabels := podrules.MaySelect(spec, name, podrules.NodeLabels(name, nil))
	return matchesLabels || podrules.OtherPlatform(spec, name) != ""
}

// NodeFor returns a node that satisfies the pod's nodeName, nodeSelector and first required node
// affinity term. The node also has the labels by which the pod must be spread.
func NodeFor(spec *pod.Spec, name string) DeclaredNode {
	n := DeclaredNode{name, map[string]string{}}
	for _, c := range podrules.RequiredSpread(spec) {
		if _, isBuiltIn := podrules.NodeLabels(name, nil)[c.TopologyKey]; !isBuiltIn {
			n.Labels[c.TopologyKey] = "a"
		}
	}
	if a := spec.Affinity; a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		terms := a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
		for _, term := range terms[:min(1, len(terms))] {
			for _, r := range slices.Concat(term.MatchExpressions, term.MatchFields) {
				if r.Operator == pod.NodeSelectorIn && len(r.Values) > 0 {
					n.Labels[r.Key] = r.Values[0]
				} else if r.Operator == pod.NodeSelectorExists {
					n.Labels[r.Key] = "true"
				}
				isAboutName := r.Key == HostnameLabel || r.Key == "metadata.name"
				for isAboutName && r.Operator == pod.NodeSelectorNotIn && slices.Contains(r.Values, name) {
					name = "other-" + name
				}
			}
		}
	}
	maps.Copy(n.Labels, spec.NodeSelector)
	n.Name = cmp.Or(spec.NodeName, n.Labels["metadata.name"], n.Labels[HostnameLabel], name)
	delete(n.Labels, "metadata.name")
	delete(n.Labels, HostnameLabel)
	return n
}
