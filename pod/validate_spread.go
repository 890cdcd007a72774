package pod

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// validateSpread validates topologySpreadConstraints (upstream: validateTopologySpreadConstraints).
func validateSpread(errs *field.Errors, p field.Path, constraints []TopologySpreadConstraint) {
	type identity struct{ topologyKey, whenUnsatisfiable string }
	last := map[identity]int{} // of equal constraints, all but the last are reported
	for i, c := range constraints {
		last[identity{c.TopologyKey, c.WhenUnsatisfiable}] = i
	}
	for i, c := range constraints {
		at := p.Index(i)
		if c.MaxSkew <= 0 {
			errs.Invalid(at.Child("maxSkew"), c.MaxSkew, notPositive)
		}
		if c.TopologyKey == "" {
			errs.Required(at.Child("topologyKey"), "can not be empty")
		}
		optionalEnum(errs, at.Child("whenUnsatisfiable"), &c.WhenUnsatisfiable, "DoNotSchedule", "ScheduleAnyway")
		if last[identity{c.TopologyKey, c.WhenUnsatisfiable}] != i {
			errs.Duplicate(at.Child("{topologyKey, whenUnsatisfiable}"), fmt.Sprintf("{%s, %s}", c.TopologyKey, c.WhenUnsatisfiable))
		}
		if c.MinDomains != nil && *c.MinDomains <= 0 {
			errs.Invalid(at.Child("minDomains"), *c.MinDomains, notPositive)
		}
		if c.MinDomains != nil && c.WhenUnsatisfiable != "DoNotSchedule" {
			errs.Invalid(at.Child("minDomains"), *c.MinDomains, "can only use minDomains if whenUnsatisfiable=DoNotSchedule, not "+c.WhenUnsatisfiable)
		}
		optionalEnum(errs, at.Child("nodeAffinityPolicy"), c.NodeAffinityPolicy, "Honor", "Ignore")
		optionalEnum(errs, at.Child("nodeTaintsPolicy"), c.NodeTaintsPolicy, "Honor", "Ignore")
		validateLabelKeys(errs, at.Child("matchLabelKeys"), c.MatchLabelKeys, c.LabelSelector)
		validateKeysOfSelector(errs, at, &PodAffinityTerm{LabelSelector: c.LabelSelector, MatchLabelKeys: c.MatchLabelKeys})
		errs.LabelSelector(at.Child("labelSelector"), c.LabelSelector, false)
	}
}
