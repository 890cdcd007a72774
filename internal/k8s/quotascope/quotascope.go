// Package quotascope decides which pods a ResourceQuota with scopes counts.
package quotascope

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/policy"
)

// These are the names of the scopes. No pod is in the scope volumeAttributesClass.
const (
	BestEffort                = "BestEffort"
	NotBestEffort             = "NotBestEffort"
	PriorityClass             = "PriorityClass"
	CrossNamespacePodAffinity = "CrossNamespacePodAffinity"
	terminating               = "Terminating"
	notTerminating            = "NotTerminating"
	volumeAttributesClass     = "VolumeAttributesClass"
)

// A scope is one condition that a pod must meet to count toward a quota.
type scope struct {
	ScopeName string
	Operator  jobsim.LabelSelectorOperator
	Values    []string
}

// Scopes are the conditions of one quota. A quota that has any condition counts no Jobs or CronJobs.
type Scopes []scope

// Of returns the conditions in the scopes and the scopeSelector of a valid quota.
func Of(q *policy.ResourceQuota) Scopes {
	selected, _ := parseSelector(q.Spec.ScopeSelector)
	return append(selected, named(q.Spec.Scopes)...)
}

func parseSelector(text pod.RawJSON) (Scopes, error) {
	var selector struct{ MatchExpressions Scopes }
	err := json.Unmarshal([]byte(cmp.Or(text, "{}")), &selector)
	return selector.MatchExpressions, err
}

func named(names []string) (scopes Scopes) {
	for _, name := range names {
		scopes = append(scopes, scope{ScopeName: name, Operator: jobsim.SelectorExists})
	}
	return scopes
}

// Has reports whether a condition has one of the names.
func (scopes Scopes) Has(names ...string) bool {
	return slices.ContainsFunc(scopes, func(s scope) bool { return slices.Contains(names, s.ScopeName) })
}

// AnyUses reports whether a quota among the policies has the named scope.
func AnyUses(policies []policy.Object, name string) bool {
	return slices.ContainsFunc(policies, func(o policy.Object) bool {
		q, _ := o.(*policy.ResourceQuota)
		return q != nil && Of(q).Has(name)
	})
}

// Cover reports whether a pod meets all conditions. The pod must have the defaults of its LimitRanges. class is the
// name of its priority class, which may be the cluster's default class.
func (scopes Scopes) Cover(p *pod.Pod, class string) bool {
	return !slices.ContainsFunc(scopes, func(s scope) bool { return !s.covers(p, class) })
}

// covers reports whether the pod is in the scope (upstream: podMatchesScopeFunc).
func (s scope) covers(p *pod.Pod, class string) bool {
	switch s.ScopeName {
	case terminating:
		return p.Spec.ActiveDeadlineSeconds != nil
	case notTerminating:
		return p.Spec.ActiveDeadlineSeconds == nil
	case BestEffort:
		return p.Spec.QOSClass() == pod.QOSBestEffort
	case NotBestEffort:
		return p.Spec.QOSClass() != pod.QOSBestEffort
	case PriorityClass:
		return s.selectsClass(class)
	case CrossNamespacePodAffinity:
		return podrules.HasPodTerm(p.Spec.Affinity, selectsNamespaces)
	}
	return false
}

func (s scope) selectsClass(class string) bool {
	isListed := class != "" && slices.Contains(s.Values, class)
	switch s.Operator {
	case jobsim.SelectorIn:
		return isListed
	case jobsim.SelectorNotIn:
		return !isListed
	case jobsim.SelectorExists:
		return class != ""
	}
	return class == ""
}

func selectsNamespaces(t pod.PodAffinityTerm) bool {
	return len(t.Namespaces) > 0 || t.NamespaceSelector != nil
}
