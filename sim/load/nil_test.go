package load_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/load"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Files": load.Files,
		},
		Types: []any{
			(*load.Assumption)(nil), (*load.Input)(nil), (*load.Loader)(nil), (*load.Run)(nil),
		},
		Handles: []string{"Input", "Run"},
	}.Check(t)
}
