package sweep_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestExactOddsShareACheckpointAsTheRunsDo(t *testing.T) {
	for line, deadline := range map[string]int64{
		"30% oomKilled after 100m else succeed after 4h checkpoint 30m":    18000,
		"50% fail after 3h else succeed after 4h checkpoint 1h":            20000,
		"50% fail after 2h checkpoint 1h else succeed after 3h":            15000,
		"10% fail after 1h checkpoint 30m saving 5m else succeed after 4h": 15000,
	} {
		j := job.New("train", "app:1").WithActiveDeadlineSeconds(deadline)
		scenario := sweep.Scenario{Objects: []jobsim.Object{j}, Config: sim.Config{Workload: workload.MustParseRun(line)}}
		r, err := sweep.Sweep{Scenario: scenario, Runs: 400}.Run(t.Context())
		require.NoError(t, err)
		require.NotNil(t, r.Points[0].Exact, line)
		assert.InDelta(t, r.Points[0].Odds.P, *r.Points[0].Exact, 0.05, line)
	}
}

func TestAFailureRateLosesTheWorkSinceTheLastCheckpoint(t *testing.T) {
	j := job.New("train", "app:1").WithBackoffLimit(1)
	r, err := sim.RunJob(j, sweep.Failing(1, workload.MustParseRun("succeed after 4h checkpoint 30m")))
	require.NoError(t, err)
	assert.Equal(t, time.Hour, r.WastedTime)
	assert.Equal(t, 4*time.Hour+30*time.Minute+12*time.Second, r.Duration.Round(4*time.Second))
}

func TestASuccessThatIsShorterThanTheFailedWorkIsTheRestOfIt(t *testing.T) {
	for line, want := range map[string]time.Duration{
		"fail after 2h checkpoint 1h, succeed after 1h": 3 * time.Hour,
		"fail after 2h checkpoint 1h, succeed after 4h": 4 * time.Hour,
	} {
		r, err := sim.RunJob(job.New("train", "app:1"), workload.MustParseRun(line))
		require.NoError(t, err)
		assert.Equal(t, want, r.Duration.Truncate(time.Minute), line)
	}
}
