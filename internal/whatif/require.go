package whatif

import (
	"slices"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/explore"
)

// Requirements are the arguments of [Report.Require].
var Requirements = []string{"completes", "ends", "once"}

// Require adds the first case that breaks a requirement to r.Broken. If no case tests the requirement,
// it adds the requirement to r.Untested. The failure node-gone counts only if nodeGone is set. A Job
// that does not complete undisturbed meets no requirement.
func (r *Report) Require(requirement string, nodeGone bool) {
	base := r.undisturbed()
	if !base.completes() || breaks(base, requirement) {
		field.Put(&r.Broken, requirement, base.Case)
		return
	}
	isTested := false
	for _, c := range r.Cases[1:] { // the cases with failures
		if !r.tests(c, requirement, nodeGone) {
			continue
		}
		if breaks(c, requirement) {
			field.Put(&r.Broken, requirement, c.Case)
			return
		}
		isTested = true
	}
	if !isTested {
		r.Untested = append(r.Untested, requirement)
	}
}

// Applies reports whether the requirement has a meaning for the Job. The pods
// of a work queue divide the work themselves, so jobsim cannot tell whether they repeat any.
func (r *Report) Applies(requirement string) bool {
	return requirement != "once" || !firstrun.IsWorkQueue(r.subject.spec)
}

// tests reports whether a case with failures counts for the requirement. A case with the failure
// node-gone counts only if nodeGone is set.
func (r *Report) tests(c *Case, requirement string, nodeGone bool) bool {
	if c.isExtra {
		return false
	}
	losesNode := slices.Contains(c.Failures, "node-gone")
	if losesNode && !nodeGone {
		return false
	}
	if requirement == "completes" { // the Job need not survive several failures, or other lasting ones
		mustSurvive := c.isTransient() || losesNode
		return len(c.Failures) == 1 && mustSurvive
	}
	return r.Applies(requirement)
}

// breaks reports whether the case does the harm that the requirement rules out.
func breaks(c *Case, requirement string) bool {
	switch requirement {
	case "completes":
		return !c.completes()
	case "ends":
		return c.Has(explore.NeverEnds, explore.Unknown)
	default: // "once"
		return c.Has(explore.WorkRepeated)
	}
}
