package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
)

// workloadFlags is the end of a message that tells the user how to supply a Workload.
const workloadFlags = "with --workload FILE, or --do 'fail x3, succeed after 2s'"

// prepare builds a runnable simulation from the input, and prints the assumptions made about
// unspecified behavior. settings holds the --set values that change the workload.
func (in *input) prepare(e *environment, got *load.Input, cfg sim.Config, settings ...sweep.Setting) (*load.Run, error) {
	run, err := got.Prepare(load.Options{Config: cfg, Strict: in.strict})
	if err != nil {
		return nil, fmt.Errorf("--strict: %w; describe it %s", err, workloadFlags)
	}
	changed, err := sweep.Scenario{Config: run.Config}.With(settings...)
	if err != nil {
		return nil, fmt.Errorf("--set: %w", err)
	}
	run.Config = changed.Config
	if !in.cluster.defined { // lint and bounds print their own warning about affinities
		run.Assumptions = slices.DeleteFunc(run.Assumptions, func(a load.Assumption) bool { return a.Kind == load.AssumedTopology })
	}
	isReplaced := func(a load.Assumption) bool { return in.choosesRunTime && a.Kind == load.AssumedSuccess }
	e.assume(slices.DeleteFunc(slices.Clone(run.Assumptions), isReplaced)...)
	return run, nil
}

// assume prints the assumptions that jobsim made about the input. Containers that share an
// assumption are listed on one line.
func (e *environment) assume(list ...load.Assumption) {
	var followed, succeed []string
	for _, a := range list {
		switch a.Kind {
		case load.AssumedCommand:
			followed = append(followed, a.Subject+": "+a.Detail)
		case load.AssumedSuccess:
			succeed = append(succeed, a.Subject)
		case load.AssumedPlatform, load.AssumedSidecar, load.AssumedNeighbor, load.AssumedDespiteAnnotation:
			e.note(a.String())
		default:
			e.warn(a.String())
		}
	}
	if len(followed) > 0 {
		e.note("following the command of " + strings.Join(legible.Items(followed, legible.MaxNames), "; "))
	}
	if len(succeed) > 0 {
		all := load.Assumption{Kind: load.AssumedSuccess, Subject: strings.Join(legible.Items(succeed, legible.MaxNames), ", ")}
		e.warn(all.String() + e.either(" "+workloadFlags, " or fill in "+doField))
	}
}

// reporting returns the run's cluster configuration, set up to print any further assumption that is
// made during the simulation.
func (e *environment) reporting(run *load.Run) sim.Config {
	return run.Reporting(func(a load.Assumption) { e.assume(a) })
}
