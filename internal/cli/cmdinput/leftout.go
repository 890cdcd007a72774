package cmdinput

import (
	"encoding/json"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/policy"
)

// This file finds the overlays and policies that may decide a Job's verdict, but that its cases leave out.

// doubtsAboutLeftOut returns a sentence for each such overlay or policy of the object at index. policies holds the
// policies that apply to the object.
func (r *Repository) doubtsAboutLeftOut(index int, policies []policy.Object) (doubts []string) {
	j, listed := r.Objects[index], hidden.Of(&r.Origins[index])
	if overlays := unrenderedOverlaysOf(r.Origins[index]); len(overlays) > 0 && !isPatched(j, r.Origins[index]) {
		doubts = append(doubts, "The cases ran without its overlay, because "+listed.Inventory().WhyNotRendered(overlays...)+".")
	}
	leaveOut := func(what, cause string) {
		doubts = append(doubts, "The cases ran without "+legible.Line(what)+", because "+cause+".")
	}
	for _, p := range unfilledPolicies(r.Input, index, r.namedPaths) {
		if p.Budget == nil || maySelect(p.Budget.Selector, whatif.PodLabelsOf(j)) {
			leaveOut(p.String(), "it has a placeholder. Fill it in before the check")
		}
	}
	for _, b := range unsimulatedBudgets(j, listed.Peers(), policies) {
		leaveOut(b.String(), "it is not a budget of policy/v1 in the Job's namespace. Correct its apiVersion, or pass the namespace with -n")
	}
	for _, p := range policies {
		if q, isQuota := p.(*policy.ResourceQuota); isQuota && hasScopeFor(q, j, policies) {
			leaveOut("ResourceQuota "+q.Name, "jobsim does not enforce a quota with scopes. It may refuse the Job's pods")
		}
	}
	return doubts
}

// isPatched reports whether a patch changes the object. Package whatif then has a doubt that names the overlay.
func isPatched(o jobsim.Object, origin manifest.Origin) bool {
	meta := o.GetObjectMeta()
	return len(hidden.Of(&origin).Inventory().PatchesOf(origin.File, origin.Kind, meta.Name, meta.Labels)) > 0
}

// UnrenderedOverlays returns the kustomization files of the overlays that were not rendered, and have a Job in r.Objects.
func (r *Repository) UnrenderedOverlays() []string {
	return slices.Concat(legible.Each(r.Origins, unrenderedOverlaysOf)...)
}

// unrenderedOverlaysOf is like [Repository.UnrenderedOverlays] for one object.
func unrenderedOverlaysOf(origin manifest.Origin) []string {
	find := hidden.Of(&origin).Inventory().UnrenderedOverlays
	if find == nil || origin.Kind == pod.Kind {
		return nil
	}
	return find(origin.File)
}

// maySelect reports whether the selector may match the labels once its placeholders are filled in.
func maySelect(selector *jobsim.LabelSelector, labels map[string]string) bool {
	if selector == nil {
		return false
	}
	filled := jobsim.LabelSelector{MatchLabels: map[string]string{}, MatchExpressions: selector.MatchExpressions}
	for key, value := range selector.MatchLabels {
		if inventory.HasPlaceholder(value) {
			value = labels[key]
		}
		filled.MatchLabels[key] = value
	}
	return filled.Matches(labels)
}

// unsimulatedBudgets returns the budgets among the peers that select the pods of a Job or CronJob, but are not among
// its policies although they have no placeholder. An example is a budget with the version policy/v1beta1.
func unsimulatedBudgets(j jobsim.Object, peers []*inventory.Object, policies []policy.Object) (found []*inventory.Object) {
	for _, o := range peers {
		if o.Budget == nil || o.IsUnfilled || !o.MayBeIn(j.GetObjectMeta().Namespace) {
			continue
		}
		// If only one of the two states a namespace, only the labels can show that the budget is meant for the Job.
		if o.Namespace != j.GetObjectMeta().Namespace && o.Budget.Selector.Matches(nil) {
			continue
		}
		isSame := func(b *policy.PodDisruptionBudget) bool { return b.Name == o.Name }
		if o.Budget.Selector.Matches(whatif.PodLabelsOf(j)) && !slices.ContainsFunc(whatif.BudgetsOf(j, policies), isSame) {
			found = append(found, o)
		}
	}
	return found
}

// A scopeTerm is one condition that a pod must meet to count toward a quota.
type scopeTerm struct {
	ScopeName, Operator string
	Values              []string
}

// hasScopeFor reports whether the quota has scopes, and the pods of the Job or CronJob may be in all of them.
func hasScopeFor(q *policy.ResourceQuota, j jobsim.Object, policies []policy.Object) bool {
	var selector struct{ MatchExpressions []scopeTerm }
	_ = json.Unmarshal([]byte(q.Spec.ScopeSelector), &selector) // most quotas have none
	terms := selector.MatchExpressions
	for _, name := range q.Spec.Scopes {
		terms = append(terms, scopeTerm{ScopeName: name, Operator: "Exists"})
	}
	isInNamespace := whatif.IDOf("", &q.ObjectMeta).Namespace == whatif.IDOf("", j.GetObjectMeta()).Namespace
	excludesPods := func(t scopeTerm) bool { return !t.mayInclude(firstrun.PodSpec(j), policies) }
	return isInNamespace && len(terms) > 0 && !slices.ContainsFunc(terms, excludesPods)
}

// mayInclude reports whether a pod may meet the term once the policies have given it their defaults (upstream:
// podMatchesScopeFunc).
func (t scopeTerm) mayInclude(spec *pod.Spec, policies []policy.Object) bool {
	class, mayGetRequests := spec.PriorityClassName, false
	for _, p := range policies {
		switch p := p.(type) {
		case *policy.LimitRange:
			mayGetRequests = true
		case *policy.PriorityClass:
			if class == "" && p.GlobalDefault {
				class = p.Name
			}
		}
	}
	switch t.ScopeName {
	case "Terminating":
		return spec.ActiveDeadlineSeconds != nil
	case "NotTerminating":
		return spec.ActiveDeadlineSeconds == nil
	case "BestEffort":
		return spec.QOSClass() == "BestEffort"
	case "NotBestEffort":
		return spec.QOSClass() != "BestEffort" || mayGetRequests
	case "PriorityClass":
		isListed := slices.Contains(t.Values, class)
		return map[string]bool{"In": isListed, "NotIn": !isListed, "Exists": class != "", "DoesNotExist": class == ""}[t.Operator]
	}
	return true
}
