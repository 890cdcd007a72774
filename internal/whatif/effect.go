package whatif

import (
	"slices"

	"github.com/jobsim/jobsim/sim/explore"
)

// setEffects compares the reports before and after the change that p proposes. It records the harm that
// the change removes in p.Fixes or p.FixesShortRuns, and the harm that it adds in p.Worsens.
//
// If the Job's run time is unknown, whatif tries a short and a long guess. afterLong is the report after
// the change with the long guess, or nil if there is none.
func (p *Proposal) setEffects(before, after, afterLong *Report) {
	for _, w := range before.Failing(Critical) {
		if !after.hasWeakness(w.Kind) {
			p.averts = append(p.averts, w.Kind)
		}
	}
	if base := before.undisturbed(); !base.completes() {
		// The original Job did not complete even without a failure, so no failure was tried. The caller
		// has checked that the changed Job completes, so the change removes that harm.
		worstHarm := explore.RunsBlocked // if the first run does no harm, a quota stops the later ones
		if len(base.Consequences) > 0 {
			worstHarm = base.Consequences[0]
		}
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

// recordRemovedHarm adds an entry to p.Fixes if the named failure causes the harm before the proposed
// change, but not after it.
//
// If the Job's run time is unknown, the reports before and after assume a short run, and
// before.withLongRunTime and afterLong assume a long run. A change that helps only the short run goes to
// p.FixesShortRuns instead. afterLong is nil if there is no report for a long run.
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

// recordAddedHarm adds an entry to p.Worsens if the named failure causes the harm after the proposed
// change, but not before it. afterLong is the changed Job's report with a long guess for its run time, or
// nil if there is none. New harm in that report counts too.
func (p *Proposal) recordAddedHarm(harm explore.Consequence, name string, before, after, afterLong *Report) {
	isNewInShortRun := addsHarm(harm, name, before, after)
	isNewInLongRun := afterLong != nil && addsHarm(harm, name, before.withLongRunTime, afterLong)
	if isNewInShortRun || isNewInLongRun {
		addEffect(&p.Worsens, harm, name)
	}
}

// removesHarm reports whether a manifest change removes the given harm, and puts nothing as bad in its
// place. For example, a Job that no longer fails but never ends has gained nothing. The other two
// arguments summarize the same injected failure before and after the change.
func removesHarm(harm explore.Consequence, before, after Failure) bool {
	endsWorse := after.worstEnding() < before.worstEnding() // unfinished < failed < completed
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

// addsHarm reports whether a manifest change makes the named failure cause a harm that it did not cause
// before. It compares the reports before and after the change. The harms Later and LessWork are relative,
// so addsHarm finds them by comparing the delays and the work done.
func addsHarm(harm explore.Consequence, name string, before, after *Report) bool {
	old := before.Failure(name)
	changed := after.Failure(name)
	if !old.wasTried() || !changed.wasTried() {
		return false
	}
	switch {
	case harm == Later:
		endsTheSameWay := changed.worstEnding() == old.worstEnding()
		isMuchLater := changed.longestDelay > old.longestDelay+negligibleDelaySeconds
		return endsTheSameWay && isMuchLater
	case harm == LessWork:
		return changed.leastWorkDone < old.leastWorkDone || someCaseDoesLessWork(name, before, after)
	case harm == explore.Fails && old.worstEnding() == unfinished: // failing is better than never ending
		return false
	case harm == explore.RunsSkipped && old.has(explore.RunsBlocked): // skipping some runs is better than blocking all
		return false
	}
	return changed.has(harm) && !old.has(harm)
}

// someCaseDoesLessWork compares the reports before and after a manifest change. It reports whether any
// case with only the named failure gets less work done after the change.
func someCaseDoesLessWork(name string, before, after *Report) bool {
	workBefore := map[string]int{}
	for _, c := range before.Cases {
		workBefore[c.Case] = c.workDone
	}
	doesLessWork := func(c *Case) bool { return c.workDone < workBefore[c.Case] }
	return slices.ContainsFunc(after.casesWithOnly(name), doesLessWork)
}

// addEffect records in the list that the harm concerns the named failure. The list has one Effect for
// each harm, so addEffect extends that Effect, or appends a new one.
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
