package explore

import (
	"slices"

	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim/workload"
)

// instantRuns gives a run time to the runs of one trial that succeed at once, so that failures can reach them.
type instantRuns struct {
	// keepsAll changes no run, and keepsStated changes only the runs that follow a command, such as "echo hi".
	keepsAll, keepsStated bool
	occurred              bool // a run has succeeded at once
	wereHarmful           bool // the trial is the undisturbed case, and longer runs have changed its result
}

// lengthen returns the outcome with the run time that the trial uses.
func (r *instantRuns) lengthen(o workload.Outcome) workload.Outcome {
	if !firstrun.SucceedsAtOnce(o) {
		return o
	}
	r.occurred = true
	isStated := !o.FollowTerm
	if r.keepsAll || r.keepsStated && isStated {
		return o
	}
	o.After = firstrun.InstantRunTime
	o.FollowTerm = false // as PID 1, the command would ignore SIGTERM, and its short run would outlast every stop
	return o
}

// baselineFor returns the trial from which the disrupted cases take their moments and their settings. first is
// the undisturbed case. If it has runs that succeed at once, baselineFor repeats it with longer runs, and uses
// the repetition unless the longer runs alone make a difference.
func (x *explorer) baselineFor(first *Trial) *Trial {
	first.keepsInstant = first.keepsInstant && first.work.instantRuns.occurred
	if !first.keepsInstant {
		return first
	}
	longer := x.try(caseSpec{})
	hasSameHarm := func(a, b Outcome) bool { return slices.Equal(a.Consequences, b.Consequences) }
	if longer.mayBeExtended() && slices.EqualFunc(first.outcomes, longer.outcomes, hasSameHarm) {
		return longer
	}
	first.work.instantRuns.wereHarmful = true
	return first
}

// instantNote returns the report's sentence about the trial's runs that succeeded at once, or "" if it needs none.
func (t *Trial) instantNote() string {
	runs := t.work.instantRuns
	switch {
	case runs.wereHarmful:
		return "Some runs succeed at once, so no failure reached them, and a run time of " + firstrun.InstantRunTime.String() +
			" would change the undisturbed case. Give the workload their real run time."
	case runs.occurred && !runs.keepsAll && !runs.keepsStated:
		return "Runs that succeed at once were assumed to take " + firstrun.InstantRunTime.String() + " in the disrupted cases, so that failures can reach them."
	}
	return ""
}
