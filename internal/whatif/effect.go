package whatif

import (
	"slices"

	"github.com/jobsim/jobsim/sim/explore"
)

// compare sets p.Fixes, p.FixesShortRuns and p.Worsens from the reports before and after the change.
// afterLong is the report after the change with the long run time, or nil if only one run time was tried.
func (p *Proposal) compare(before, after, afterLong *Report) {
	if base := before.undisturbed(); !base.completes() { // no failure was tried
		worstHarm := base.Consequences[0]
		p.Fixes = []Effect{{Consequence: worstHarm, Failures: []string{noFailure}}}
		return
	}
	harms := slices.Concat(bySeverity, []explore.Consequence{Later, LessWork})
	for _, harm := range harms {
		for _, f := range before.Failures {
			wasTriedInBoth := f.wasTried() && after.Failure(f.Name).wasTried()
			if wasTriedInBoth && f.Name != severalFailures {
				p.noteIfFixed(harm, f.Name, before, after, afterLong)
				p.noteIfNew(harm, f.Name, before, after, afterLong)
			}
		}
	}
}

// noteIfFixed adds the named failure to p.Fixes if the change frees it of the harm, or to
// p.FixesShortRuns if the harm remains with the long run time. afterLong may be nil.
func (p *Proposal) noteIfFixed(harm explore.Consequence, name string, before, after, afterLong *Report) {
	old := before.Failure(name)
	if !old.has(harm) || !isGone(harm, old, after.Failure(name)) {
		return
	}
	if afterLong == nil || isGone(harm, before.long.Failure(name), afterLong.Failure(name)) {
		addEffect(&p.Fixes, harm, name)
	} else {
		addEffect(&p.FixesShortRuns, harm, name)
	}
}

// noteIfNew adds the named failure to p.Worsens if the change adds the harm to it with either run time.
// afterLong may be nil.
func (p *Proposal) noteIfNew(harm explore.Consequence, name string, before, after, afterLong *Report) {
	isNewInShortRun := isNew(harm, name, before, after)
	isNewInLongRun := afterLong != nil && isNew(harm, name, before.long, afterLong)
	if isNewInShortRun || isNewInLongRun {
		addEffect(&p.Worsens, harm, name)
	}
}

// isGone reports whether a failure is free of some harm after a change, without a worse one in its place.
func isGone(harm explore.Consequence, before, after Failure) bool {
	if after.has(harm) || after.end() < before.end() {
		return false
	}
	switch harm {
	case explore.Fails, explore.Deleted, explore.WorkUnfinished:
		return after.end() == completed
	case explore.NeverStarts, explore.NeverEnds, explore.Unknown, explore.RunsBlocked, explore.JobsPileUp:
		return after.end() != unfinished
	case explore.LogsLost: // only a failed Job has logs to keep
		return after.has(explore.Fails)
	}
	// Any other harm, such as repeated work, must not have gone merely because less work gets done.
	return after.work >= before.work && after.end() != unfinished
}

// negligibleDelaySeconds is the longest further delay that does not count as the harm Later.
const negligibleDelaySeconds = 60

// isNew reports whether a change adds some harm to the named failure.
func isNew(harm explore.Consequence, name string, before, after *Report) bool {
	old := before.Failure(name)
	changed := after.Failure(name)
	if !old.wasTried() || !changed.wasTried() {
		return false
	}
	switch {
	case harm == Later:
		return changed.end() == old.end() && changed.delay > old.delay+negligibleDelaySeconds
	case harm == LessWork:
		return changed.work < old.work || someCaseDoesLess(name, before, after)
	case harm == explore.Fails && old.end() == unfinished: // failing is better than never ending
		return false
	case harm == explore.RunsSkipped && old.has(explore.RunsBlocked): // all runs were skipped before
		return false
	}
	return changed.has(harm) && !old.has(harm)
}

// someCaseDoesLess reports whether a case of the named failure gets less work done than the same case did before.
func someCaseDoesLess(name string, before, after *Report) bool {
	workBefore := map[string]int{}
	for _, c := range before.Cases {
		workBefore[c.Case] = c.work
	}
	for _, c := range after.casesWithOnly(name) {
		if c.work < workBefore[c.Case] {
			return true
		}
	}
	return false
}

// addEffect adds a failure to the list's effect for that harm, and appends the effect if there is none.
func addEffect(list *[]Effect, harm explore.Consequence, failure string) {
	for i := range *list {
		effect := &(*list)[i]
		if effect.Consequence == harm {
			effect.Failures = append(effect.Failures, failure)
			return
		}
	}
	*list = append(*list, Effect{Consequence: harm, Failures: []string{failure}})
}

// hasEffect reports whether the list has any of the consequences for the failure.
func hasEffect(list []Effect, failure string, harms ...explore.Consequence) bool {
	return slices.ContainsFunc(list, func(e Effect) bool {
		return slices.Contains(harms, e.Consequence) && slices.Contains(e.Failures, failure)
	})
}
