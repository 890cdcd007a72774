package forecast_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/forecast"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Read": forecast.Read,
		},
		Types: []any{
			(*forecast.Forecast)(nil),
		},
		Handles: []string{"Forecast"},
	}.Check(t)
}
