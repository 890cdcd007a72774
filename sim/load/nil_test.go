package load_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/load"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Files":             load.Files,
			"Assumption.String": load.Assumption.String,
			"Run.Reporting":     (*load.Run).Reporting,
			"Input.Prepare":     (*load.Input).Prepare,
			"Input.All":         (*load.Input).All,
			"Input.Cluster":     (*load.Input).Cluster,
			"Input.Config":      (*load.Input).Config,
			"Input.Summary":     (*load.Input).Summary,
			"Loader.Files":      load.Loader.Files,
		},
		Handles: []string{"Input", "Run"},
	}.Check(t)
}
