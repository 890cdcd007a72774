package sweep_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// A preemption can end each attempt just before its success, so the worst case is the same as if the workload could fail then.
func TestTheWorstCaseAllowsForPreemptions(t *testing.T) {
	choose := func(line string, preemptEvery time.Duration) *sweep.Choice {
		s := flaky(0, 0)
		s.Objects[0] = job.New("spot", "app:1").WithCompletions(3)
		s.Config.Workload, s.Config.PreemptEvery = workload.MustParseRun(line), preemptEvery
		c, err := sweep.Chooser{Sweep: sweep.Sweep{Scenario: s, Runs: 10}, Want: 0.9999}.Choose(t.Context())
		require.NoError(t, err)
		require.True(t, c.DeadlineReaches)
		require.Zero(t, c.Cost.High, "the deadline is the worst case")
		return c
	}
	preempted, failing := choose("succeed after 10m", 3*time.Hour), choose("5.4% fail after 10m else succeed after 10m", 0)
	require.Equal(t, failing.Limit, preempted.Limit)
	assert.Equal(t, failing.Margin, preempted.Margin)
	assert.Equal(t, failing.Deadline, preempted.Deadline)
}
