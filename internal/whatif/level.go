package whatif

import (
	"slices"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/explore"
)

// A Level says how much harm a weakness must do to fail a gate. No weakness reaches the empty level.
type Level string

// These are the levels. Whatever is critical is also serious.
const (
	Critical Level = "critical"
	Serious  Level = "serious"
)

// reaches reports whether the weakness is of that level, accepted or not.
func (w Weakness) reaches(level Level) bool {
	return (level == Critical && w.Critical) || (level == Serious && w.Serious)
}

// Failing returns the weaknesses of that level that are not accepted. The critical ones come first.
func (r *Report) Failing(level Level) []Weakness {
	failing := legible.Where(r.Weaknesses, func(w Weakness) bool { return w.reaches(level) && !w.Accepted })
	critical := legible.Where(failing, func(w Weakness) bool { return w.Critical })
	return append(critical, legible.Where(failing, func(w Weakness) bool { return !w.Critical })...)
}

// isSerious reports whether a kind of weakness, which the cases show, is more than general advice. It is serious if
// runs are lost without any failure, if one ordinary failure undoes a run, or if the harm reaches beyond one run.
func (r *Report) isSerious(kind Kind, cases []*Case) bool {
	switch kind {
	case SkipsRuns:
		return cases[0] == r.undisturbed()
	case BlocksLaterRuns:
		return true
	case FewRetries, FailurePolicy, TightDeadline, Replaced, NoDeadline:
		return slices.ContainsFunc(cases, (*Case).hasOrdinaryFailure)
	}
	return r.isCritical(kind, cases)
}

// hasOrdinaryFailure reports whether the first failure of the case is one of [explore.Transient].
func (c *Case) hasOrdinaryFailure() bool {
	return slices.ContainsFunc(explore.Transient(), func(d explore.Disruption) bool { return d.Name == c.Failures[0] })
}
