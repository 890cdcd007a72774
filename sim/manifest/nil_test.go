package manifest_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/manifest"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Locate": manifest.Locate,
			"Of":     manifest.Of[*job.Job],
			"Read":   manifest.Read,
		},
		Types: []any{
			(*manifest.Error)(nil), (*manifest.Errors)(nil), (*manifest.Origin)(nil), (*manifest.Place)(nil),
			(*manifest.Reader)(nil), (*manifest.Warning)(nil),
		},
	}.Check(t)
}
