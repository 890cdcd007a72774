package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/load"
)

// replay implements jobsim run --case. It wraps the usual run in a search with only that case, so that
// package explore injects the case's failures.
func (o *options) replay(ctx context.Context, e *environment) error {
	var runErr error
	runCase := func(trial *explore.Trial) error {
		o.trial = trial
		o.choosesRunTime = true
		runErr = o.run(ctx, e)
		return nil // runErr may only say that the Job failed, which must not fail the search
	}
	search := explore.Search{Disruptions: explore.All(), Case: whatif.SearchCase(o.whatifCase), Run: runCase}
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

// readCase reads the files as jobsim whatif does, and returns the input for the one Job or CronJob whose
// case --case replays. It also sets o.past, and updates o.job to select that Job in the returned input.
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
	in, index := repo.clusterInputFor(chosen.index)
	o.past = repo.pastRunTimesOf(chosen.index)
	// A label such as default/pi#2 depends on the other objects, and the new input may have fewer of them.
	for _, c := range jobChoices(in.Objects, "") {
		if c.index == index {
			o.job = c.label
		}
	}
	return in, nil
}

// disrupt changes run so that it replays the case that --case selects. It injects the case's failures, and
// applies and prints the assumptions that jobsim whatif makes, such as the run time.
func (o *options) disrupt(e *environment, in *load.Input, run *load.Run) error {
	chosen, err := chooseJob(run.Objects, o.job)
	if err != nil {
		return fmt.Errorf("--case: %w", err)
	}
	subject := newWhatifInput(in, run, chosen.index, o.past).ForCase(o.whatifCase).Subject()
	run.Config = subject.ConfigFor(o.trial)
	if len(subject.Objects) < len(run.Objects) {
		// Subject has dropped all objects but the chosen Job. Move that Job's origin to index 0 too.
		in.Origins = in.Origins[chosen.index:]
	}
	run.Objects = subject.Objects
	if len(subject.Assumptions) > 0 {
		e.note("assuming that " + strings.Join(subject.Assumptions, "; "))
	}
	return nil
}
