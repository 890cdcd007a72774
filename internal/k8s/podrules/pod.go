// Package podrules holds Kubernetes' rules about pods that several packages share, and that the API does not export.
// They cover conditions, exit codes, the order of pods, security contexts, platforms and placement.
package podrules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/image"
	"github.com/jobsim/jobsim/pod"
)

// BreaksNonRoot reports whether the container has both runAsNonRoot and runAsUser 0, so that no
// kubelet creates it. Each field of the container overrides the same field of the pod (upstream:
// verifyRunAsNonRoot, DetermineEffectiveSecurityContext).
func BreaksNonRoot(s *pod.Spec, c *pod.Container) bool {
	var nonRoot *bool
	var user *int64
	if c.Extra != nil && c.Extra.SecurityContext != nil {
		nonRoot = c.Extra.SecurityContext.RunAsNonRoot
		user = c.Extra.SecurityContext.RunAsUser
	}
	if s.Extra != nil && s.Extra.SecurityContext != nil {
		nonRoot = cmp.Or(nonRoot, s.Extra.SecurityContext.RunAsNonRoot)
		user = cmp.Or(user, s.Extra.SecurityContext.RunAsUser)
	}
	return nonRoot != nil && *nonRoot && user != nil && *user == 0
}

// AnyBreaksNonRoot reports whether [BreaksNonRoot] holds for a container or init container of the pod.
func AnyBreaksNonRoot(s *pod.Spec) bool {
	for i := range len(s.InitContainers) + len(s.Containers) {
		if BreaksNonRoot(s, s.Container(i)) {
			return true
		}
	}
	return false
}

const (
	hostnameLabel = "kubernetes.io/hostname"
	osLabel       = "kubernetes.io/os"
	archLabel     = "kubernetes.io/arch"
)

// NodeLabels returns a node's custom labels together with the labels that Kubernetes adds
// (upstream: labelReconcileInfo).
func NodeLabels(name string, own map[string]string) map[string]string {
	all := map[string]string{archLabel: "amd64", hostnameLabel: name, osLabel: "linux"}
	maps.Copy(all, own)
	all["beta."+archLabel] = all[archLabel]
	all["beta."+osLabel] = all[osLabel]
	return all
}

// OtherPlatform returns a platform, such as linux/arm64, on which the named node would match the
// pod's node selection, assuming that the node has no custom labels. It returns "" if linux/amd64
// matches, or if no platform matches. It tries only names that a kubelet can report, so a selector
// for x86_64 matches nothing, as in a real cluster.
func OtherPlatform(s *pod.Spec, node string) string {
	acceptsAnyNode := s.NodeSelector == nil && s.Affinity == nil
	if acceptsAnyNode || MaySelect(s, node, NodeLabels(node, nil)) {
		return ""
	}
	for _, os := range [...]string{"linux", "windows"} {
		for _, arch := range [...]string{"amd64", "arm64", "arm", "ppc64le", "s390x", "riscv64", "loong64", "386"} {
			if MaySelect(s, node, NodeLabels(node, map[string]string{osLabel: os, archLabel: arch})) {
				return os + "/" + arch
			}
		}
	}
	return ""
}

// MaySelect is like [pod.Spec.SelectsNode], but it assumes that the node meets every requirement on
// a key that is not in labels. The labels must include kubernetes.io/hostname.
func MaySelect(s *pod.Spec, node string, labels map[string]string) bool {
	isAssumed := func(key string) bool { _, ok := labels[key]; return !ok }
	known := pod.Spec{NodeSelector: maps.Clone(s.NodeSelector)}
	maps.DeleteFunc(known.NodeSelector, func(key, _ string) bool { return isAssumed(key) })
	a := s.Affinity
	if a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		var terms []pod.NodeSelectorTerm
		for _, term := range a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
			var expressions []pod.NodeSelectorRequirement
			for _, r := range term.MatchExpressions {
				if isAssumed(r.Key) {
					r = pod.NodeSelectorRequirement{Key: hostnameLabel, Operator: pod.NodeSelectorExists} // always true
				}
				expressions = append(expressions, r)
			}
			terms = append(terms, pod.NodeSelectorTerm{MatchExpressions: expressions, MatchFields: term.MatchFields})
		}
		known.Affinity = &pod.Affinity{NodeAffinity: &pod.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &pod.NodeSelector{NodeSelectorTerms: terms},
		}}
	}
	return known.SelectsNode(node, labels)
}

// HasMistakenImage reports whether a container of the pod waits with InvalidImageName; see [image.IsMistake].
func HasMistakenImage(s *pod.Spec) bool {
	isMistake := func(c pod.Container) bool { return image.IsMistake(c.Image) }
	return slices.ContainsFunc(s.InitContainers, isMistake) || slices.ContainsFunc(s.Containers, isMistake)
}
