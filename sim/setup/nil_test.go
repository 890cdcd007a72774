package setup_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/setup"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"ApplyStep": setup.ApplyStep,
			"Parse":     setup.Parse,
			"ParseAt":   setup.ParseAt,
		},
		Types: []any{
			(*setup.Cluster)(nil),
		},
		Handles: []string{"Cluster"},
	}.Check(t)
}
