package workload

import "github.com/jobsim/jobsim/internal/util/hidden"

// This file lets the Jobs of several manifests share one Script, although each Job tries the rules in its own order.
// Package rulescope decides that order.

type ruleRanking = hidden.Field[ranking]

// A ranking is empty unless the place where the rule is stored can matter.
type ranking struct {
	Rule interface {
		// Order returns the rules as the attempt's Job tries them, or nil if the Script's order holds for this rule.
		// cronJob names the CronJob from which that Job was made, if there is one.
		Order(a Attempt, cronJob string) []*ScriptRule
	}
}

// Yields reports whether another rule comes first for the attempt's container in every pod of its Job.
func (k ranking) Yields(a *Attempt) bool {
	return k.yields(a, func(pod string) bool { return pod == "" })
}

// yields reports whether another rule, whose pod pattern counts, comes first for the attempt's container.
func (k ranking) yields(a *Attempt, counts func(pod string) bool) bool {
	if k.Rule == nil {
		return false
	}
	for _, r := range k.Rule.Order(*a, a.cronJob()) {
		if hidden.Value(r.ruleRanking) == k {
			break
		}
		if counts(r.Pod) && r.hasPatternsFor(a) && (!a.IsInit() || roleIn(plain(r.Run), a, r.Container != "") == selected) {
			return true
		}
	}
	return false
}

// matchesAnyPod reports whether the rule applies to the attempt, apart from the name of its pod.
func (r *ScriptRule) matchesAnyPod(a *Attempt) bool {
	return r.hasPatternsFor(a) && !hidden.Value(r.ruleRanking).Yields(a)
}

// matchesPod reports whether the name of the attempt's pod lets the rule apply.
func (r *ScriptRule) matchesPod(a *Attempt) bool {
	matchesName := func(pod string) bool { return matches(pod, a.Pod) }
	return matchesName(r.Pod) && !hidden.Value(r.ruleRanking).yields(a, matchesName)
}

// dependsOnPod reports whether the name of the attempt's pod may decide if the rule applies.
func (r *ScriptRule) dependsOnPod(a *Attempt) bool {
	return r.Pod != "" || hidden.Value(r.ruleRanking).yields(a, func(pod string) bool { return pod != "" })
}
