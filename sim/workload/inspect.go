package workload

import (
	"slices"
	"time"
)

// End says when and how a container run ends.
type End struct {
	// After is the duration of the run.
	After time.Duration
	// Fails is true if the run exits with a nonzero code. Hangs is true if it never exits.
	Fails, Hangs bool
}

// End is a faster form of [Instance.Run] for a caller that needs only the end of the run. It draws
// the same random numbers, ignores a.Pod and a.Start, and does not affect [Instance.Unused].
//
// It returns false if the run needs more than an End to describe it, for example because it cannot
// start or handles SIGTERM. It also returns false for a [WorkQueue], a custom workload, and a
// rule with a pod pattern.
func (i *Instance) End(a *Attempt) (End, bool) {
	if i == nil || a == nil {
		return End{}, false
	}
	return endOf(i.work, a)
}

func endOf(w Workload, a *Attempt) (End, bool) {
	switch w := w.(type) {
	case *choice:
		if coin, ok := w.picker.(byChance); ok {
			if a.Rand.below(threshold(coin)) {
				return endOf(w.list[0].work, a)
			}
			return endOf(w.list[1].work, a)
		}
		return endOf(w.entryForAnyPod(a), a)
	case *modified:
		e, ok := endOf(w.work, a)
		switch m := w.modifier.(type) {
		case span:
			e.After = addTimes(m.draw(a.Rand), e.After)
		case log, observed:
		default:
			ok = false
		}
		return e, ok
	case Outcome:
		return End{max(0, w.After), w.ExitCode != 0, w.Hang}, w.isOneStep() && w.Term == nil && w.Health == nil
	case *fromCommand:
		t := w.traceOf(a.Spec)
		if t == nil {
			return endOf(w.otherwise, a)
		}
		o, last := t.total(), t
		for last.next != nil {
			last = last.next
		}
		// The steps of a command can change the order of simultaneous events. That order does not
		// matter if the last step takes time and succeeds.
		return End{o.After, o.ExitCode != 0, o.Hang}, last == t || o.Hang || last.sleep > 0 && o.ExitCode == 0
	}
	return End{}, false
}

// entryForAnyPod returns the entry that a run uses, or nil if there is none or if the entry may
// depend on the pod's name.
func (c *choice) entryForAnyPod(a *Attempt) Workload {
	i := c.entryOf(*a)
	if i < 0 {
		return nil
	}
	if rules, ok := c.picker.(byPatterns); ok {
		for j := range min(i+1, len(rules)) {
			if rules[j].Pod != "" {
				return nil
			}
		}
	}
	return c.list[i].work
}

// Branch is one of the ways in which a workload can randomly decide a container run.
type Branch struct {
	// Chance is the probability of the branch. It is above 0.
	Chance Probability
	// Outcome is the outcome with the shortest run time in the branch.
	Outcome Outcome
	// Longest is the longest run time in the branch.
	Longest time.Duration
}

// Branches lists all that the workload can do in the container run a, without drawing random
// numbers. It returns nil if that is unknown: for a run that cannot start, answers probes in its own
// way or has several steps, for a custom workload, and for a rule with a pod pattern.
func (i *Instance) Branches(a Attempt) []Branch {
	if i == nil {
		return nil
	}
	return branchesOf(i.work, &a)
}

func branchesOf(w Workload, a *Attempt) []Branch {
	switch w := w.(type) {
	case *choice:
		coin, ok := w.picker.(byChance)
		if !ok {
			return branchesOf(w.entryForAnyPod(a), a)
		}
		p := threshold(coin).probability()
		var all []Branch
		for side, chance := range [...]Probability{p, 1 - p} {
			list := branchesOf(w.list[side].work, a)
			if list == nil {
				return nil
			}
			for i := range list {
				list[i].Chance *= chance
			}
			all = append(all, list...)
		}
		return slices.DeleteFunc(all, func(b Branch) bool { return b.Chance == 0 })
	case *modified:
		list := branchesOf(w.work, a)
		for i := range list {
			switch b := &list[i]; m := w.modifier.(type) {
			case span:
				e := Extent{Shortest: b.Outcome.After, Longest: b.Longest, MaySucceed: true}
				m.widen(&e)
				b.Outcome.After, b.Longest = e.Shortest, e.Longest
			case log, observed, answer:
				b.Outcome = m.apply(*a, b.Outcome)
			default:
				return nil
			}
		}
		return list
	case Outcome:
		if w.After = max(0, w.After); w.isOneStep() && w.Health == nil {
			return []Branch{{1, w.owned(), w.After}}
		}
	case *fromCommand:
		if t := w.traceOf(a.Spec); t != nil {
			return branchesOf(t.total(), a)
		}
		return branchesOf(w.otherwise, a)
	}
	return nil
}
