package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/load"
)

// replay is jobsim run with --case. It runs the command as the only case of a search.
func (o *options) replay(ctx context.Context, e *environment) error {
	var runErr error
	runCase := func(trial *explore.Trial) error {
		o.trial = trial
		o.choosesRunTime = true
		runErr = o.run(ctx, e)
		return nil // a failed Job is no error of the search
	}
	search := explore.Search{Disruptions: explore.All(), Case: o.whatifCase, Run: runCase}
	report, searchErr := search.Explore(ctx)
	if searchErr == nil {
		e.note(report.Results[0].Description)
		return runErr
	}
	_, isExitStatus := errors.AsType[*statusError](runErr)
	if runErr != nil && !isExitStatus { // a problem such as invalid input has made the search fail too
		return runErr
	}
	return searchErr
}

// readCase reads the files as whatif does, and returns the input for the Job or CronJob of --case.
func (o *options) readCase(e *environment) (*load.Input, error) {
	repo, err := o.readRepository(e, o.job)
	if err != nil {
		return nil, err
	}
	if err := repo.invalidForOneCase(); err != nil {
		return nil, err
	}
	chosen, err := chooseJob(repo.Objects, o.job)
	if err != nil {
		return nil, fmt.Errorf("--case: %w", err)
	}
	in, index := repo.around(chosen.index)
	o.past = repo.pastOf(chosen.index)
	// With fewer objects around it, the Job may have another label.
	for _, c := range jobChoices(in.Objects, "") {
		if c.index == index {
			o.job = c.label
		}
	}
	return in, nil
}

// disrupt applies the assumptions of whatif and the case of --case to a run.
func (o *options) disrupt(e *environment, in *load.Input, run *load.Run) error {
	chosen, err := chooseJob(run.Objects, o.job)
	if err != nil {
		return fmt.Errorf("--case: %w", err)
	}
	s := subjectOf(in, run, chosen.index, o.past).Subject()
	run.Config = s.ConfigFor(o.trial)
	if len(s.Objects) < len(run.Objects) { // the subject runs alone
		in.Origins = in.Origins[chosen.index:]
	}
	run.Objects = s.Objects
	if len(s.Assumptions) > 0 {
		e.note("assuming that " + strings.Join(s.Assumptions, "; "))
	}
	return nil
}
