package forecast_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/forecast"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Forecast.String": (*forecast.Forecast).String,
			"Read":            forecast.Read,
		},
		Handles: []string{"Forecast"},
	}.Check(t)
}
