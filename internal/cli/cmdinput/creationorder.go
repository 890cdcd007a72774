package cmdinput

import (
	"context"
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
)

// noteOrderOfCreation prints a note for each Job that needs an object that Helm or Argo CD creates
// too late. A simulation does not show that fault, because it assumes that the object exists.
func noteOrderOfCreation(e *cmdutil.Environment, in *load.Input) {
	const caveat = "jobsim does not simulate the order of creation, so this fault does not change the result."
	for i, o := range in.Objects {
		origin := in.Origins[i]
		scope := lint.Scope{Origins: []manifest.Origin{origin}, Only: []lint.Rule{lint.NeededTooEarly}}
		// An error means that the Job cannot be simulated, which the command itself reports.
		findings, _ := lint.Checker{}.CheckScope(context.Background(), []jobsim.Object{o}, scope)
		for _, f := range findings {
			e.Note(fmt.Sprintf("%s%s. %s", origin.Place, f.Message, caveat))
		}
	}
}
