package setup_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/setup"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"ApplyStep":             setup.ApplyStep,
			"Cluster.Check":         (*setup.Cluster).Check,
			"Cluster.Config":        (*setup.Cluster).Config,
			"Cluster.DeclaresNodes": (*setup.Cluster).DeclaresNodes,
			"Cluster.Warnings":      (*setup.Cluster).Warnings,
			"Parse":                 setup.Parse,
			"ParseAt":               setup.ParseAt,
		},
		Handles: []string{"Cluster"},
	}.Check(t)
}
