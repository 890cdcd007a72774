package workload

import (
	"errors"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/shell"
)

// Later implements [inspect.Inspector].
func (i *inspector) Later(a Attempt) []Outcome { return later(i.work, a) }

// A backdater is a wrapper that changes each outcome to match an earlier release, as a story does.
type backdater interface{ Backdate(Outcome) Outcome }

var errUnpredictable = errors.New("the outcome cannot be predicted")

// later returns the outcomes that w can give the attempt a and all later attempts. It returns nil
// if w is a Script without a rule for the container.
func later(w Workload, a Attempt) (list []Outcome) {
	switch w := w.(type) {
	case Outcome:
		return []Outcome{w}
	case *fromCommand:
		if t := w.traceOf(a.Spec); t != nil {
			list = []Outcome{w.total(t)}
		} else {
			list = later(w.otherwise, a)
		}
		if shell.HasActiveProbe(a.Spec, w.rules) {
			return applyToAll(condition{&Health{FollowExec: true}}, a, list)
		}
		return list
	case *modified:
		m := w.modifier
		if _, isSpan := m.(span); isSpan { // use the longest run time instead of sampling one
			e := Extent{MayFail: true}
			m.widen(&e)
			m = span{points: []time.Duration{e.Longest}}
		}
		return applyToAll(m, a, later(w.work, a))
	case *choice:
		return w.later(a)
	case wrapper:
		if list = laterOfWrapped(w, a); list != nil {
			return list
		}
	}
	return []Outcome{{Err: errUnpredictable}}
}

// laterOfWrapped is like later for the first of the wrapped workloads that describes the attempt. It
// returns nil if there is none, or if the wrapper changes outcomes.
func laterOfWrapped(w wrapper, a Attempt) (list []Outcome) {
	inner, changesOutcomes := w.Wrapped()
	if changesOutcomes {
		return nil
	}
	for _, i := range inner {
		if i != nil && list == nil {
			list = later(i.work, a)
		}
	}
	if dated, ok := w.(backdater); ok {
		for i := range list {
			list[i] = dated.Backdate(list[i])
		}
	}
	return list
}

// later is like the function later. The outcome is errUnpredictable unless all later attempts take
// the same part of the choice, or chance decides between its two parts.
func (c *choice) later(a Attempt) []Outcome {
	i, stays := c.stays(a, byAttempt)
	if i < 0 && c.hasElse {
		i = len(c.list) - 1
	}
	switch p := c.picker.(type) {
	case byChance:
		if !stays {
			return slices.Concat(later(c.list[0].work, a), later(c.list[1].work, a))
		}
	case byPatterns:
		parts := c.matching(p, a)
		if len(parts) == 0 {
			return nil
		}
		stays = len(parts) == 1 // otherwise the pod's name decides
	case *outage: // a lower bound, because renumber would use up a number
		a.number = max(1, p.latest[series{namespace: a.Namespace, job: a.Job, pod: "", container: a.Container, created: a.Created.Unix(), index: a.Index}])
	}
	if !stays || i < 0 {
		return []Outcome{{Err: errUnpredictable}}
	}
	return later(c.list[i].work, a)
}

func applyToAll(m modifier, a Attempt, list []Outcome) []Outcome {
	for i := range list {
		list[i] = m.apply(a, list[i])
	}
	return list
}
