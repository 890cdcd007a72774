package podrules

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// spotNotices says how long each cloud lets a pod stop when it takes back a spot node, by the domain of its node labels.
var spotNotices = map[string]time.Duration{
	"cloud.google.com":     15 * time.Second, // the other 15s are kept for critical pods
	"kubernetes.azure.com": 30 * time.Second,
	"eks.amazonaws.com":    2 * time.Minute,
	"karpenter.k8s.aws":    2 * time.Minute,
	"karpenter.sh":         2 * time.Minute,
}

// SpotNotice returns the longest time that a preempted pod has to stop. The pod's cloud is the one whose labels or taints
// the spec names. If it names several, the shortest time applies, and if it names none, 30s.
func SpotNotice(s *pod.Spec) time.Duration {
	keys := slices.Collect(maps.Keys(s.NodeSelector))
	for _, t := range s.Tolerations {
		keys = append(keys, t.Key)
	}
	if a := s.Affinity; a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		for _, term := range a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
			for _, r := range term.MatchExpressions {
				keys = append(keys, r.Key)
			}
		}
	}
	var shortest time.Duration
	for _, key := range keys {
		domain, _, _ := strings.Cut(key, "/")
		if notice, ok := spotNotices[domain]; ok {
			shortest = min(notice, cmp.Or(shortest, notice))
		}
	}
	return cmp.Or(shortest, 30*time.Second)
}
