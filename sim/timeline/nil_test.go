package timeline_test

import (
	"io"
	"strings"
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/timeline"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Read":   timeline.Read,
			"Record": timeline.Record,
		},
		Types: []any{
			(*timeline.Picture)(nil), (*timeline.Recorder)(nil),
		},
		Handles: []string{"Picture", "Recorder"},
		Given:   []any{io.Discard, strings.NewReader("{}"), (*sim.Cluster)(nil), new(sim.Cluster), (*timeline.Picture)(nil), new(timeline.Picture)},
	}.Check(t)
}
