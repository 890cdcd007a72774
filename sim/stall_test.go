package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// withoutBackoff returns a cluster with one Job, whose controller replaces failed pods at once.
func withoutBackoff(t *testing.T, run string, completions int32) *sim.Cluster {
	t.Helper()
	work, err := workload.ParseRun(run)
	require.NoError(t, err)
	c, err := sim.New(sim.Config{Controller: job.WithoutLimitAndDelay(), Workload: work, MaxSteps: 400_000})
	require.NoError(t, err)
	j := job.New("pi", "perl")
	j.Spec.Completions = &completions
	require.NoError(t, c.Create(j))
	return c
}

func TestLoopWithoutTimeIsStopped(t *testing.T) {
	c := withoutBackoff(t, "fail", 1)
	var bound *sim.BoundError
	require.ErrorAs(t, c.RunFor(time.Minute), &bound)
	assert.Equal(t, sim.StallBound, bound.Kind)
	assert.ErrorContains(t, bound, "stopped at 0s: time does not advance: there were 10010 pods of job default/pi at one instant")
}

func TestProgressIsNoStall(t *testing.T) {
	slow.Test(t)
	for run, completions := range map[string]int32{"fail x6000, succeed, fail x6000, succeed": 2, "fail x11000 after 1ms, succeed": 1} {
		c := withoutBackoff(t, run, completions)
		require.NoError(t, c.Run(), run)
		assert.EqualValues(t, 1, c.Totals().Complete, run)
		assert.Greater(t, c.Totals().Pods, int64(11_000), run)
	}
}
