package explore

import "slices"

// shrink leaves out parts of a failing case for as long as it still fails. It returns the trial of
// the smallest case that it finds.
func (x *explorer) shrink(t *Trial) *Trial {
	for _, h := range t.smallerCases() {
		smaller := x.try(h)
		if !smaller.failsWithAllDisruptions() {
			smaller = x.tryEarliest(h)
		}
		if smaller.failsWithAllDisruptions() {
			return x.shrink(smaller)
		}
	}
	return t
}

// smallerCases returns the cases that lack one part of h: either a disruption, or that containers
// ignore SIGTERM. It never removes the only disruption.
func (h history) smallerCases() []history {
	var smaller []history
	if len(h.strikes) > 1 {
		for i := range h.strikes {
			others := slices.Concat(h.strikes[:i], h.strikes[i+1:])
			smaller = append(smaller, history{strikes: others, ignoreTerm: h.ignoreTerm})
		}
	}
	if h.ignoreTerm {
		smaller = append(smaller, history{strikes: h.strikes})
	}
	return smaller
}

// tryEarliest runs the disruptions of a case, each at the first moment at which it can hit its Job.
// That helps if a disruption was left out, because the pod or moment of a later one may then not exist.
// It adds one disruption at a time, stops at the first failure, and returns the latest trial.
func (x *explorer) tryEarliest(h history) *Trial {
	t := x.try(history{ignoreTerm: h.ignoreTerm})
	for _, s := range h.strikes {
		if t.err != nil {
			break
		}
		if earliest, found := x.candidatesAfter(t).firstLike(s); found {
			t = x.try(t.followedBy(earliest))
		}
	}
	return t
}
