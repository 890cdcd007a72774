package whatif

import (
	"slices"

	"github.com/jobsim/jobsim/sim/explore"
)

// setEffects records in p which harm its change removes (p.Fixes and p.FixesShortRuns) and which harm it
// adds (p.Worsens). before and after are the reports without and with the change. afterLong is like after,
// but for the long run time. It is nil if only one run time was tried.
func (p *Proposal) setEffects(before, after, afterLong *Report) {
	if base := before.undisturbed(); !base.completes() {
		// No failure was tried. The caller has checked that the changed Job completes, so that is the fix.
		worstHarm := base.Consequences[0]
		p.Fixes = []Effect{{Consequence: worstHarm, Failures: []string{noFailure}}}
		return
	}
	harms := slices.Concat(bySeverity, []explore.Consequence{Later, LessWork})
	for _, harm := range harms {
		for _, f := range before.Failures {
			wasTriedInBoth := f.wasTried() && after.Failure(f.Name).wasTried()
			isSingleFailure := f.Name != severalFailures
			if wasTriedInBoth && isSingleFailure {
				p.recordRemovedHarm(harm, f.Name, before, after, afterLong)
				p.recordAddedHarm(harm, f.Name, before, after, afterLong)
			}
		}
	}
}

// recordRemovedHarm adds an entry to p.Fixes if the named failure does the harm before the change, but not
// after it. If the harm remains with the long run time, the entry goes to p.FixesShortRuns instead.
// afterLong is the report after the change with the long run time, or nil if that was not tried.
func (p *Proposal) recordRemovedHarm(harm explore.Consequence, name string, before, after, afterLong *Report) {
	old := before.Failure(name)
	if !old.has(harm) || !removesHarm(harm, old, after.Failure(name)) {
		return
	}
	if afterLong == nil || removesHarm(harm, before.withLongRunTime.Failure(name), afterLong.Failure(name)) {
		addEffect(&p.Fixes, harm, name)
	} else {
		addEffect(&p.FixesShortRuns, harm, name)
	}
}

// recordAddedHarm adds an entry to p.Worsens if the named failure does the harm after the change, but did
// not before it. Harm with either run time counts. afterLong is the report after the change with the long
// run time, or nil if that was not tried.
func (p *Proposal) recordAddedHarm(harm explore.Consequence, name string, before, after, afterLong *Report) {
	isNewInShortRun := addsHarm(harm, name, before, after)
	isNewInLongRun := afterLong != nil && addsHarm(harm, name, before.withLongRunTime, afterLong)
	if isNewInShortRun || isNewInLongRun {
		addEffect(&p.Worsens, harm, name)
	}
}

// removesHarm reports whether a change removes the harm from a failure, and puts nothing as bad in its
// place. For example, a Job that no longer fails but never ends has gained nothing. before and after
// describe the failure without and with the change.
func removesHarm(harm explore.Consequence, before, after Failure) bool {
	endsWorse := after.worstEnding() < before.worstEnding()
	if after.has(harm) || endsWorse {
		return false
	}
	switch harm {
	case explore.Fails, explore.Deleted, explore.WorkUnfinished:
		return after.worstEnding() == completed
	case explore.NeverStarts, explore.NeverEnds, explore.Unknown, explore.RunsBlocked, explore.JobsPileUp:
		return after.worstEnding() != unfinished
	case explore.LogsLost: // only a failed Job has logs to keep
		return after.has(explore.Fails)
	}
	// Any other harm, such as repeated work, counts as removed only if as much work gets done as before.
	return after.leastWorkDone >= before.leastWorkDone && after.worstEnding() != unfinished
}

// negligibleDelaySeconds is the longest further delay that does not count as the harm Later.
const negligibleDelaySeconds = 60

// addsHarm reports whether the named failure does the harm in the report after a change, but not in the
// report before it. No case has the harms Later and LessWork, so it finds those by comparing delays and
// the work done.
func addsHarm(harm explore.Consequence, name string, before, after *Report) bool {
	old := before.Failure(name)
	changed := after.Failure(name)
	if !old.wasTried() || !changed.wasTried() {
		return false
	}
	switch {
	case harm == Later:
		return changed.worstEnding() == old.worstEnding() && changed.longestDelay > old.longestDelay+negligibleDelaySeconds
	case harm == LessWork:
		return changed.leastWorkDone < old.leastWorkDone || someCaseDoesLess(name, before, after)
	case harm == explore.Fails && old.worstEnding() == unfinished: // failing is better than never ending
		return false
	case harm == explore.RunsSkipped && old.has(explore.RunsBlocked): // skipping some runs is better than blocking all
		return false
	}
	return changed.has(harm) && !old.has(harm)
}

// someCaseDoesLess reports whether a case of the named failure gets less work done than the same case did before.
func someCaseDoesLess(name string, before, after *Report) bool {
	workBefore := map[string]int{}
	for _, c := range before.Cases {
		workBefore[c.Case] = c.workDone
	}
	for _, c := range after.casesWithOnly(name) {
		if c.workDone < workBefore[c.Case] {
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
