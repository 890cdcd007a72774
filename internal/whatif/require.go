package whatif

import (
	"slices"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/explore"
)

// Requirements are the arguments of [Report.Require].
var Requirements = []string{"completes", "ends", "once"}

// Require checks one of the [Requirements] against the cases. If a case breaks it, Require records the
// first such case in r.Broken. If no case counts for it, Require adds it to r.Untested. Cases with the
// failure node-gone count only if countsNodeGone is set. A Job that does not complete even without a
// failure breaks every requirement.
func (r *Report) Require(requirement string, countsNodeGone bool) {
	base := r.undisturbed()
	if !base.completes() || breaks(base, requirement) {
		field.Put(&r.Broken, requirement, base.Case)
		return
	}
	isTested := false
	for _, c := range r.Cases[1:] { // the cases with failures
		if !r.countsFor(c, requirement, countsNodeGone) {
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

// Applies reports whether the requirement has a meaning for the Job. The only exception is "once" for a
// work queue. Its pods divide the work among themselves, so jobsim cannot tell whether they repeat any.
func (r *Report) Applies(requirement string) bool {
	return requirement != "once" || !firstrun.IsWorkQueue(r.subject.spec)
}

// countsFor reports whether a case with failures is one in which the Job has to meet the requirement.
// Cases of extra failures never count. A case with the failure node-gone counts only if countsNodeGone is
// set.
func (r *Report) countsFor(c *Case, requirement string, countsNodeGone bool) bool {
	if c.isExtra {
		return false
	}
	losesNode := slices.Contains(c.Failures, "node-gone")
	if losesNode && !countsNodeGone {
		return false
	}
	if requirement == "completes" { // it covers one failure that is transient, or is node-gone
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
