package workload

import (
	"iter"
	"path"
	"slices"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/ruleorder"
)

// ruleRank is set by package load if the place where a rule is stored decides when it is tried.
type ruleRank = hidden.Field[ruleorder.Rank[Attempt]]

// byPatterns picks the first rule of a Script that matches.
type byPatterns struct {
	rules []ScriptRule
	// order is nil if every container tries the rules from the first to the last.
	order ruleorder.Order[Attempt]
}

func newByPatterns(rules ...ScriptRule) *byPatterns {
	rankOf := func(r ScriptRule) ruleorder.Rank[Attempt] { return hidden.Value(r.ruleRank) }
	return &byPatterns{rules: slices.Clone(rules), order: ruleorder.Of(rules, rankOf)}
}

func (p *byPatterns) pick(a Attempt) int {
	if p.order == nil { // every run asks, so the usual Script does without the iterator
		for i := range p.rules {
			if p.rules[i].matches(&a) {
				return i
			}
		}
		return -1
	}
	for i := range p.tried(&a) {
		if p.rules[i].matches(&a) {
			return i
		}
	}
	return -1
}

// tried yields the positions of the rules in the order in which the attempt's container tries them.
func (p *byPatterns) tried(a *Attempt) iter.Seq[int] {
	return func(yield func(int) bool) {
		if p.order != nil {
			p.order.Each(a, yield)
			return
		}
		for i := range p.rules {
			if !yield(i) {
				return
			}
		}
	}
}

// firstAfter returns the first rule that is tried after rule i and that satisfies f, or -1.
func (p *byPatterns) firstAfter(i int, a *Attempt, f func(later int) bool) int {
	isLater := false
	for j := range p.tried(a) {
		if isLater && f(j) {
			return j
		}
		isLater = isLater || j == i
	}
	return -1
}

// readsPodUpTo reports whether rule i, or a rule that is tried before it, has a pattern for pods.
func (p *byPatterns) readsPodUpTo(i int, a *Attempt) bool {
	for j := range p.tried(a) {
		if hasPattern := p.rules[j].Pod != ""; hasPattern || j == i {
			return hasPattern
		}
	}
	return false
}

// matches reports whether all of the rule's patterns match the attempt.
func (r *ScriptRule) matches(a *Attempt) bool { return r.matchesAnyPod(a) && matches(r.Pod, a.Pod) }

// matchesAnyPod reports whether the rule's patterns match the attempt, apart from the name of its pod.
func (r *ScriptRule) matchesAnyPod(a *Attempt) bool {
	if w, ok := r.Run.(fromManifest); ok && !w.Describes(*a) {
		return false
	}
	matchesJob := r.Job == a.cronJob() || matches(r.Job, a.Job)
	return matchesJob && matches(r.Namespace, a.Namespace) && matches(r.Container, a.Container)
}

// matches reports whether name matches the glob pattern. An empty pattern matches everything. It
// tests for equality first, because most patterns are plain names.
func matches(pattern, name string) bool {
	if pattern == "" || pattern == name {
		return true
	}
	ok, err := path.Match(pattern, name)
	return ok && err == nil
}
