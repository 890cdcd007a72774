package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// runTwoContainers runs a Job with the containers main and second.
func runTwoContainers(t *testing.T, w workload.Workload) (sim.Totals, error) {
	t.Helper()
	c, err := sim.New(sim.Config{Workload: w})
	require.NoError(t, err)
	j := job.New("pi", "perl:5.34")
	j.Spec.Template.Spec.Containers = []pod.Container{{Name: "main", Image: "a"}, {Name: "second", Image: "b"}}
	require.NoError(t, c.Create(j))
	err = c.Run()
	return c.Totals(), err
}

func TestCannotStartGoesAway(t *testing.T) {
	totals, err := runTwoContainers(t, workload.Tries(
		workload.Range{First: 1, Last: 3, Do: workload.CannotStart("ContainerCreating", "Multi-Attach error")},
		workload.Range{First: 4, Do: workload.Succeed()},
	))
	require.NoError(t, err)
	assert.Equal(t, sim.Totals{Jobs: 1, Complete: 1, Pods: 1, Finished: 31 * time.Second}, totals)
}

func TestPodRejected(t *testing.T) {
	rejected := workload.PodRejected("UnexpectedAdmissionError", "no healthy devices")
	once := workload.Sequence(rejected, workload.After(time.Minute, workload.Succeed()))
	for _, w := range []workload.Workload{once, workload.Func(once.Run)} {
		totals, err := runTwoContainers(t, w)
		require.NoError(t, err)
		assert.Equal(t, sim.Totals{Jobs: 1, Complete: 1, Pods: 2, RunTime: 2 * time.Minute, Finished: 71 * time.Second}, totals)
	}

	_, err := runTwoContainers(t, workload.PerContainer(map[string]workload.Workload{"second": rejected}).Else(workload.Hang()))
	assert.ErrorContains(t, err, "container second, run 1: podRejected is valid only for the first run of the pod's first container, main")
	_, err = runTwoContainers(t, workload.WorkQueue(1, rejected))
	assert.ErrorContains(t, err, "not valid for an item of a work queue")
	_, err = workload.Start(workload.PodRejected("", "message"))
	assert.ErrorContains(t, err, "a one-word reason")
}
