package backoff_test

import (
	"testing"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/dev/nilcall"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"PodFailure": backoff.PodFailure,
		},
		Types: []any{
			(*backoff.CrashLoop)(nil), (*backoff.Entry)(nil), (*backoff.Exponential)(nil), (*backoff.Record)(nil),
		},
	}.Check(t)
}
