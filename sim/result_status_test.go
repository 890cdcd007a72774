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

func TestJobStatusAndWastedTimeSurviveATTLOfZero(t *testing.T) {
	j := job.New("pi", "perl").WithBackoffLimit(1)
	for line, wasted := range map[string]time.Duration{
		"succeed after 1h":                                     0,
		"drained after 10m, succeed after 1h":                  10 * time.Minute,
		"preempted after 40m, succeed after 1h checkpoint 15m": 10 * time.Minute,
		"fail after 1m":                                        2 * time.Minute,
	} {
		w := workload.MustParseRun(line)
		kept := runToEnd(t, newCluster(t, sim.Config{Workload: w}, j)).Job("", "pi")
		r, err := sim.RunJob(j.WithTTLSecondsAfterFinished(0), w)
		require.NoError(t, err)
		assert.Equal(t, kept.Status, r.JobStatus, line)
		assert.Equal(t, wasted, r.WastedTime, line)
	}
}

func TestEachJobHasItsOwnWastedTime(t *testing.T) {
	w := workload.MustParseRun("fail after 1m")
	c := runToEnd(t, newCluster(t, sim.Config{Workload: w}, job.New("a", "x").WithBackoffLimit(0), job.New("b", "x").WithBackoffLimit(2)))
	assert.Equal(t, time.Minute, c.Result("", "a").WastedTime)
	assert.Equal(t, 3*time.Minute, c.Result("", "b").WastedTime)
	assert.Equal(t, 4*time.Minute, c.Totals().WastedTime)
}

func TestJobStatusSharesNoMemoryWithTheCluster(t *testing.T) {
	c := runToEnd(t, newCluster(t, sim.Config{Workload: workload.Succeed()}, job.New("pi", "perl")))
	c.Result("", "pi").JobStatus.Conditions[0].Reason = "changed"
	assert.NotEqual(t, "changed", c.Job("", "pi").Status.Conditions[0].Reason)
}
