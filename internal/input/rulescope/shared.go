package rulescope

import (
	"cmp"
	"slices"
	"sync"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/internal/workloads/ruleorder"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file applies the ranking of places.go to objects that run in one cluster, and so share one
// Script. No rule is copied, so each keeps its number, its patterns and its state.

// MayReorder reports whether an object may borrow a rule, or try the rules in another order than
// they were read. [Scope.Separate] must have been called.
func (s *Scope) MayReorder() bool {
	homes := s.members.homes
	if len(s.rules) == 0 || len(homes) == 0 {
		return false
	}
	for place := range s.reaching {
		if len(s.members.homesIn[place]) < len(homes) {
			return true
		}
	}
	if isOneDocument := s.rules[0].document == s.rules[len(s.rules)-1].document; isOneDocument {
		return false
	}
	return len(homes) > 1 || !slices.IsSorted(inOrder(s.rules, homes[0]))
}

// Share lets each object of the input try the script's rules in its own order. The script must hold
// the scope's rules. Any other Job tries them in the order of the script.
//
// isDescribed may be nil. It reports whether another input in the same cluster describes a container.
// Such a container takes only the rules that are meant for no object of this input.
func (s *Scope) Share(script *workload.Script, isDescribed func(workload.Attempt) bool) {
	k := &ranking{scope: s, isDescribed: isDescribed}
	for _, r := range s.rules {
		hidden.Set(&script.Rules[r.number], ruleorder.Rank[workload.Attempt]{Ranking: k, Number: r.number})
		k.all = append(k.all, r.number)
		if isDescribed != nil && !slices.ContainsFunc(s.members.homes, r.isMeantForAny) {
			k.forOthers = append(k.forOthers, r.number)
		}
	}
}

// A ranking implements [ruleorder.Ranking]. It is safe for concurrent use.
type ranking struct {
	scope       *Scope
	isDescribed func(workload.Attempt) bool
	// all lists every rule, and forOthers the rules that are meant for no object of the input.
	all, forOthers []int
}

func (k *ranking) Own(a workload.Attempt) []int {
	m := k.scope.members.of(&a)
	switch {
	case m != nil:
		return m.home.own.get(func() []int { return inOrder(k.scope.rulesOf(m.home), m.home) })
	case k.isDescribed != nil && k.isDescribed(a):
		return k.forOthers
	}
	return k.all
}

func (k *ranking) Borrowed(a workload.Attempt) []int {
	m := k.scope.members.of(&a)
	if m == nil || m.hasRunTimeFor(a) {
		return nil
	}
	return m.home.borrowed.get(func() []int { return inOrder(k.scope.rulesBeyond(m.home), m.home) })
}

// hasRunTimeFor reports whether an annotation gives the time of the attempt's container. A Job from
// CronJob.NewJob lacks the annotations of its CronJob, but must not borrow a time for that reason.
func (m *member) hasRunTimeFor(a workload.Attempt) bool {
	return firstrun.HasRunTime(a) || m.isAnnotated && firstrun.IsRegular(firstrun.PodSpec(m.object), a.Container)
}

// rulesOf returns the rules that the objects of h do not merely borrow.
func (s *Scope) rulesOf(h *home) (rules []*rule) {
	for _, place := range h.places {
		rules = append(rules, s.reaching[place]...)
	}
	return rules
}

// rulesBeyond returns the rules that [Scope.rulesOf] leaves out.
func (s *Scope) rulesBeyond(h *home) []*rule {
	return legible.Where(s.rules, func(r *rule) bool { return !slices.Contains(h.places, r.outermostPlace()) })
}

// inOrder returns the numbers of the rules in the order in which the objects of h try them.
func inOrder(rules []*rule, h *home) []int {
	type entry struct {
		standing
		number int
	}
	list := legible.Each(rules, func(r *rule) entry { return entry{r.standingFor(h.paths), r.number} })
	slices.SortFunc(list, func(a, b entry) int { return cmp.Or(a.compare(b.standing), a.number-b.number) })
	return legible.Each(list, func(e entry) int { return e.number })
}

// A lazyOrder holds the numbers of some rules from their first use on. Most Jobs never get as far as
// the rules that they borrow, and ranking those for all Jobs would take quadratic time.
type lazyOrder struct {
	once    sync.Once
	numbers []int
}

func (o *lazyOrder) get(compute func() []int) []int {
	o.once.Do(func() { o.numbers = compute() })
	return o.numbers
}
