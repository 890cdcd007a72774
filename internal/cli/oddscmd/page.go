package oddscmd

import (
	"context"

	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/sim/sweep"
)

// SweepOnPage runs jobsim sweep with JSON output, and returns the parsed result.
func SweepOnPage(ctx context.Context, p *cmdinput.Page) (*sweep.Result, error) {
	o := &sweepOptions{}
	if err := p.Configure(o, []string{"--quiet", "--output=json"}); err != nil {
		return nil, err
	}
	if err := o.Run(ctx, p.Env); err != nil {
		return nil, err
	}
	const nameInErrors = "the odds"
	return sweep.ReadResult(nameInErrors, []byte(p.Stdout.String()))
}
