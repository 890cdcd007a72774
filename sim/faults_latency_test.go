package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

func TestLatencies(t *testing.T) {
	c := newCluster(t, sim.Config{Latency: sim.Latency{Schedule: 2 * time.Second, Pull: 3 * time.Second, Start: time.Second}}, task("x"))
	require.NoError(t, c.Run())
	started := c.Pods("")[0].Status.ContainerStatuses[0].State.Terminated.StartedAt
	assert.Equal(t, 6*time.Second, started.Sub(c.Start()))
}

func TestPodLatency(t *testing.T) {
	slow := func(p *pod.Pod) sim.Latency {
		if p.Name == "slow" {
			return sim.Latency{Schedule: 2 * time.Second, Pull: 3 * time.Second, Start: time.Second}
		}
		return sim.Latency{Schedule: -time.Second}
	}
	for name, want := range map[string]time.Duration{"slow": 6 * time.Second, "fast": 0} {
		c := newCluster(t, sim.Config{Latency: sim.Latency{Start: time.Hour}, PodLatency: slow}, barePod(name))
		require.NoError(t, c.Run())
		started := c.Pod("default", name).Status.ContainerStatuses[0].State.Terminated.StartedAt
		assert.Equal(t, want, started.Sub(c.Start()), name)
	}
}
