package oddscmd

import (
	"context"

	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/sim/sweep"
)

// SweepOnPage runs jobsim sweep with JSON output. It returns the parsed result, and the number of Jobs in each run.
func SweepOnPage(ctx context.Context, p *cmdinput.Page) (result *sweep.Result, jobs int, err error) {
	o := &sweepOptions{}
	if err := p.Configure(o, []string{"--quiet", "--output=json"}); err != nil {
		return nil, 0, err
	}
	if err := o.Run(ctx, p.Env); err != nil {
		return nil, 0, err
	}
	const nameInErrors = "the odds"
	result, err = sweep.ReadResult(nameInErrors, []byte(p.Stdout.String()))
	return result, countJobs(o.sweep.Scenario), err
}
