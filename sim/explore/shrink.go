package explore

import "slices"

// shrink minimizes the case of the failed trial t. It reruns the case with one part removed, and
// repeats that with the first smaller case that still fails. It returns the trial of the smallest
// failing case, which is t if no part can be removed.
func (x *explorer) shrink(t *Trial) *Trial {
	for _, cs := range t.smallerCases() {
		smaller := x.try(cs)
		if !smaller.failsWithAllDisruptions() {
			// Without the removed part, a remaining disruption may miss its pod or time. Try it at another time.
			smaller = x.tryEarliest(cs)
		}
		if x.stopErr != nil {
			return t
		}
		if smaller.failsWithAllDisruptions() {
			return x.shrink(smaller)
		}
	}
	return t
}

// smallerCases returns each case that results from removing one part of cs. A part is an injection, or
// the setting that containers ignore SIGTERM. The only injection of a case is never removed.
func (cs caseSpec) smallerCases() []caseSpec {
	var smaller []caseSpec
	if len(cs.injections) > 1 {
		for i := range cs.injections {
			others := slices.Concat(cs.injections[:i], cs.injections[i+1:])
			smaller = append(smaller, cs.with(others))
		}
	}
	if cs.ignoreTerm {
		cs.ignoreTerm = false
		smaller = append(smaller, cs)
	}
	return smaller
}

// tryEarliest runs a variant of the case in which each disruption hits its Job as early as possible.
// It starts with an undisturbed run, and adds one disruption at a time, because each run shows when
// the next disruption can happen. It skips a disruption that cannot happen, and stops as soon as a run
// fails. It returns the trial of the last run.
func (x *explorer) tryEarliest(cs caseSpec) *Trial {
	t := x.try(cs.with(nil))
	for _, inj := range cs.injections {
		if t.err != nil {
			break
		}
		if earliest, found := x.candidatesAfter(t).firstWithSameDisruptionAndJob(inj); found {
			t = x.try(t.followedBy(earliest))
		}
	}
	return t
}
