package sim_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// The pods beyond the record share the memory of one history, which a deleted pod needs until it is counted.
func TestPodsBeyondTheRecordKeepTheirCauses(t *testing.T) {
	c, err := sim.New(sim.Config{Workload: workload.IgnoreTerm(workload.MustParseRun("succeed after 1m"))})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("wide", "app:1").WithCompletions(1100).WithParallelism(100)))
	require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool { return c.Totals().Pods == 1100 }))
	require.NoError(t, c.RunFor(0))
	var running []string
	for _, p := range c.Pods("") {
		if p.Status.Phase == pod.Running {
			running = append(running, p.Name)
		}
	}
	deleted, killed := running[0], running[1]
	require.NoError(t, c.DeletePod("", deleted, nil))
	require.NoError(t, c.KillContainer("", killed, "wide", 137, pod.ReasonOOMKilled))
	require.NoError(t, c.Run())

	r := c.Result("", "wide")
	require.True(t, r.RunsCut)
	text := strings.Join(r.Explanation, "\n")
	assert.Regexp(t, deleted+" .*deleted", text)
	assert.Regexp(t, killed+" .*OOMKilled", text)
}
