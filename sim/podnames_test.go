package sim_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestCountPodsDown(t *testing.T) {
	c := newCluster(t, sim.Config{NumberedPods: true, CountPodsDown: true, Workload: workload.MustParseRun("fail, succeed")})
	require.NoError(t, c.Create(job.New("pay", "x")))
	require.NoError(t, c.Run())
	runs := c.Result("default", "pay").Runs
	require.Len(t, runs, 2)
	assert.Equal(t, []string{"pay-99999", "pay-99998"}, []string{runs[0].Pod, runs[1].Pod})
}
