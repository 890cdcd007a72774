package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// An imported pod that runs shows that its own spec works on a real cluster. It says nothing about other Jobs.
func TestImportedPodOutweighsOnlyItsOwnSpec(t *testing.T) {
	broken := task("broken", func(j *job.Job) {
		j.Spec.Template.Spec.Containers[0].Resources.Limits = pod.ResourceList{"memory": "512"}
	})
	running := &pod.Pod{Spec: broken.Spec.Template.Spec}
	running.Name, running.Spec.NodeName = "running", sim.DefaultNode
	state := pod.ContainerState{Running: &pod.ContainerStateRunning{StartedAt: sim.DefaultStart}}
	running.Status = pod.Status{Phase: pod.Running, ContainerStatuses: []pod.ContainerStatus{{Name: "main", State: state}}}

	c := newCluster(t, sim.Config{Workload: tenMinutesEach})
	_, err := sim.Import(c, running)
	require.NoError(t, err)
	require.NoError(t, c.Create(broken))
	require.NoError(t, c.RunFor(time.Hour))
	assert.Equal(t, pod.Succeeded, c.Pod("", "running").Status.Phase)
	assert.False(t, c.Job("", "broken").Status.Finished())
}
