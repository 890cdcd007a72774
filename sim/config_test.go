package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestSettingsThatAreChangedAfterNew(t *testing.T) {
	period := time.Second
	c := newCluster(t, sim.Config{Controller: job.Controller{SyncJobBatchPeriod: &period}}, task("pi"))
	period = time.Hour
	require.NoError(t, c.Run())
	assert.Less(t, c.Elapsed(), time.Minute)
}

func TestConfigIsChecked(t *testing.T) {
	_, err := sim.New(sim.Config{
		Latency: sim.Latency{Pull: -time.Second}, MaxTime: -1, MaxSteps: -1,
		Nodes: []sim.Node{{Name: "a"}, {Name: "a"}, {}}, Workload: workload.Chance(2, workload.Succeed(), workload.Fail()),
	})
	for _, want := range []string{
		"sim.Config.Latency.Pull: Invalid value: -1s: must be greater than or equal to 0",
		"sim.Config.MaxTime", "sim.Config.MaxSteps: Invalid value: -1",
		`sim.Config.Nodes[1].Name: Duplicate value: "a"`, "sim.Config.Nodes[2].Name: Required value", "workload:",
	} {
		require.ErrorContains(t, err, want)
	}
}

// The loop in docs/embedding.md syncs at once, and fails this Job after 30s.
func TestWithoutASyncDelayTheSimulatorKeepsTheTimesOfALoop(t *testing.T) {
	for period, want := range map[*time.Duration]time.Duration{nil: 31 * time.Second, new(time.Duration): 30 * time.Second} {
		config := sim.Config{Controller: job.Controller{SyncJobBatchPeriod: period}, Workload: workload.MustParseRun("fail after 0s")}
		c := runToEnd(t, newCluster(t, config, job.New("pi", "perl").WithBackoffLimit(2)))
		assert.Equal(t, want, c.Result("", "pi").Duration)
	}
}
