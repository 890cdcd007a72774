package laws

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/sim/sweep"
)

func TestTheFastPathGivesTheSameResultOrStepsAside(t *testing.T) {
	fastRuns := 0
	for seed, j := range jobs(900) {
		s := sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{j.Object()}, Config: ordinary.Config(j)}, Runs: 1, Seed: seed}
		s.Scenario.Config.MaxTime = 2 * time.Hour
		ctx, stepAside := context.WithCancel(t.Context())
		s.Fallback = func(string) { stepAside() }
		got, err := s.Run(ctx)
		if ctx.Err() != nil {
			continue
		}
		require.NoError(t, err, j)
		fastRuns++
		s.FullSimulator = true
		want, err := s.Run(t.Context())
		require.NoError(t, err, j)
		require.Equal(t, want.Points, got.Points, "seed %d:\n%s", seed, j)
	}
	assert.Greater(t, fastRuns, 100)
}
