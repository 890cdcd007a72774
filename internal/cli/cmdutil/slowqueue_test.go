package cmdutil

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/setup"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestASlowQueueNamesQuietQueue(t *testing.T) {
	notes := func(setting string, pods int32, cpus ...pod.Quantity) (notes []string) {
		document, err := setup.Parse("in", []byte("apiVersion: jobsim.dev/v1alpha1\nkind: Cluster\n"+setting))
		require.NoError(t, err)
		cfg := document.Config(sim.Config{Workload: workload.MustParseRun("succeed after 1m..9m")})
		for i := range 8 {
			cfg.Nodes = append(cfg.Nodes, sim.Node{Name: fmt.Sprint("n", i), Allocatable: pod.ResourceList{"cpu": "4", "memory": "4"}})
		}
		c, err := sim.New(cfg)
		require.NoError(t, err)
		for i, cpu := range cpus {
			j := job.New(fmt.Sprint("j", i), "app").WithCompletions(pods).WithParallelism(pods)
			j.Spec.Template.Spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": cpu, "memory": cpus[len(cpus)-1-i]}
			require.NoError(t, c.Create(j))
		}
		queue := slowQueue{note: func(text string) { notes = append(notes, text) }}
		queue.check(c)
		require.NoError(t, c.Run())
		require.True(t, len(notes) > 0 || !queue.busy, "the run is too short for a sample")
		return notes
	}
	slow := notes("", 100, "1", "2", "3")
	require.Len(t, slow, 1)
	assert.Contains(t, slow[0], "quietQueue: true")
	assert.Empty(t, notes("quietQueue: true", 600, "1", "2", "3"))
	assert.Empty(t, notes("", 1800, "1"), "equal pods keep their messages")
}
