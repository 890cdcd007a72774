package whatif

import (
	"maps"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/input/placeholders"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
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

// Failing returns the weaknesses of that level that are not accepted.
func (r *Report) Failing(level Level) []Weakness {
	return filter(r.Weaknesses, func(w Weakness) bool { return w.reaches(level) && !w.Accepted })
}

// isCritical reports whether a kind of weakness, which the cases show, can cause an outage.
func (r *Report) isCritical(kind Kind, cases []*Case) bool {
	return slices.Contains([]Kind{NeverCompletes, FalseSuccess, BlocksLaterRuns, PilesUp, BlocksDrain}, kind) && r.isSerious(kind, cases)
}

// isSerious reports whether a kind of weakness, which the cases show, is more than general advice. It is serious if
// runs are lost without any failure, if one ordinary failure undoes a run, or if the harm reaches beyond one run.
func (r *Report) isSerious(kind Kind, cases []*Case) bool {
	switch kind {
	case NeverCompletes:
		// A date that does not exist is the idiom for a CronJob that is started by hand.
		isNeverDue := r.subject.cron != nil && len(r.subject.scheduledTimes(sim.DefaultMaxTime, 1)) == 0
		return !isNeverDue
	case SkipsRuns:
		return cases[0] == r.undisturbed()
	case BlocksLaterRuns, BlocksDrain:
		return true
	case PilesUp:
		return r.subject.isDueInOneDay(24)
	case FalseSuccess, FewRetries, FailurePolicy, TightDeadline, Replaced, NoDeadline:
		return slices.ContainsFunc(cases, (*Case).hasOrdinaryFailure)
	}
	return false
}

// hasOrdinaryFailure reports whether the first failure of the case is one of [explore.Transient].
func (c *Case) hasOrdinaryFailure() bool {
	return slices.ContainsFunc(explore.Transient(), func(d explore.Disruption) bool { return d.Name == c.Failures[0] })
}

// These lists hold names of fields. "dev/run-time" is the end of the path of the annotation jobsim.dev/run-time.
var (
	retryFields    = []string{"backoffLimit", "backoffLimitPerIndex", "maxFailedIndexes", "restartPolicy", "parallelism", "completions", "podFailurePolicy"}
	durationFields = []string{"activeDeadlineSeconds", "parallelism", "completions", "dev/run-time"}
	scheduleFields = []string{"schedule", "concurrencyPolicy"}
)

// decidingFields lists the fields whose values decide whether a Job has a kind of weakness.
var decidingFields = map[Kind][]string{
	NeverCompletes:   slices.Concat(durationFields, scheduleFields),
	BlocksLaterRuns:  {"concurrencyPolicy"},
	PilesUp:          scheduleFields,
	FewRetries:       retryFields,
	FailurePolicy:    {"podFailurePolicy"},
	TightDeadline:    durationFields,
	Replaced:         slices.Concat(durationFields, scheduleFields),
	LateDependency:   retryFields,
	RunsOverlap:      scheduleFields,
	SkipsRuns:        append([]string{"startingDeadlineSeconds"}, scheduleFields...),
	LosesLogs:        slices.Collect(maps.Keys(logRules)),
	EarlyReplacement: {"podReplacementPolicy"},
	SeveralFailures:  slices.Concat(retryFields, durationFields),
}

// isDecidedBy reports whether the field at path can decide whether a Job has this kind of weakness.
func (k Kind) isDecidedBy(path string) bool {
	return slices.ContainsFunc(strings.Split(path, "."), func(name string) bool { return slices.Contains(decidingFields[k], name) })
}

// decidingPlaceholders returns the sorted paths of the fields that hold a placeholder and can decide a weakness.
func decidingPlaceholders(o jobsim.Object) []string {
	paths := slices.Sorted(maps.Keys(placeholders.Of(o.GetObjectMeta())))
	return filter(paths, func(path string) bool {
		return slices.ContainsFunc(Kinds, func(k Kind) bool { return k.isDecidedBy(path) })
	})
}

// doubtAbout returns a sentence that says why the cases cannot tell whether the real Job has a kind of
// weakness, or "" if they can.
func (r *Report) doubtAbout(kind Kind) string {
	for _, path := range r.intent().Placeholders {
		if kind.isDecidedBy(path) {
			return placeholderDoubt(path)
		}
	}
	if kind == NeverCompletes {
		return r.doubtAboutUndisturbedRun()
	}
	return ""
}

// placeholderDoubt returns a sentence about the placeholder in the field at path.
func placeholderDoubt(path string) string {
	return path + " is a placeholder, so the cases used a stand-in for its value."
}

// doubtAboutUndisturbedRun returns a sentence if the undisturbed run does not complete, although the real Job may.
func (r *Report) doubtAboutUndisturbedRun() string {
	base := r.undisturbed()
	hasCompleted := r.subject.cron == nil && len(r.input.Past) > 0 && !r.input.HasWorkload
	switch {
	case base.lacksNeighbor:
		return "The pods that it must run beside are not in the input."
	case hasCompleted && !base.completes():
		return "It has completed in its cluster, but it does not complete in the simulated one."
	}
	return ""
}

// Doubts returns a sentence for each reason why the cases may not describe the real Job.
func (r *Report) Doubts() []string {
	var doubts []string
	for _, path := range r.intent().Placeholders {
		doubts = append(doubts, placeholderDoubt(path))
	}
	if doubt := r.doubtAboutUndisturbedRun(); doubt != "" {
		doubts = append(doubts, doubt)
	}
	if r.IsPatched {
		places := legible.Each(r.input.patches, func(p inventory.Patch) string { return document.Position(p.Kustomization, p.Line) })
		doubts = append(doubts, "A patch changes the Job ("+legible.List(legible.Items(slices.Compact(places), 3))+"), and the cases ran without it.")
	}
	if len(doubts) > 0 && r.accepts(NotChecked) {
		r.recordAccepted(NotChecked)
		return nil
	}
	return doubts
}

// HasDecidingPlaceholder reports whether a field that can decide a weakness holds a placeholder.
func (r *Report) HasDecidingPlaceholder() bool { return len(r.intent().Placeholders) > 0 }
