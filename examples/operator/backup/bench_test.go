package backup

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// BenchmarkResult compares the processor time of the default search with and without Scenario.Result.
func BenchmarkResult(b *testing.B) {
	var with, without time.Duration
	cost := func(t *testing.T, s simenv.Scenario) time.Duration {
		began := cputime.Used()
		simenv.Explore(t, s)
		return cputime.Used() - began
	}
	compare := func(t *testing.T) {
		s := scenario(t, nightly())
		with += cost(t, s)
		s.Result = nil
		without += cost(t, s)
	}
	matchAll := func(string, string) (bool, error) { return true, nil }
	for b.Loop() {
		require.True(b, testing.RunTests(matchAll, []testing.InternalTest{{Name: b.Name(), F: compare}})) // a bubble needs a testing.T
	}
	b.ReportMetric(float64(with)/float64(without), "with/without")
}
