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

// With KubeletCadence, the kubelet notices a container's exit only when it next polls its containers (a relist). The
// exit is not noticed sooner if a second container starts to hang just after it, because the kubelet cannot see what
// happens inside a running container.
func TestAnEndIsSeenAtTheRelist(t *testing.T) {
	seen := func(other workload.Workload) time.Duration {
		j := job.New("first", "perl")
		j.Spec.Template.Spec.Containers = append(j.Spec.Template.Spec.Containers, pod.Container{Name: "other", Image: "perl"})
		work := workload.PerContainer(map[string]workload.Workload{"first": workload.After(5001*time.Millisecond, workload.Succeed()), "other": other})
		c := newCluster(t, sim.Config{KubeletCadence: true, Workload: work}, j)
		require.NoError(t, c.RunFor(time.Second))
		require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool {
			return c.Pods("default")[0].Status.ContainerStatuses[0].State.Terminated != nil
		}))
		return c.Elapsed()
	}
	assert.Equal(t, 5905*time.Millisecond, seen(workload.Hang()))
	assert.Equal(t, 5905*time.Millisecond, seen(workload.After(5002*time.Millisecond, workload.Hang())))
}

func TestEndlessRetriesWithTheCadence(t *testing.T) {
	for name, work := range map[string]workload.Workload{
		"a crash loop":        workload.Fail(),
		"a missing command":   workload.CommandNotFound("perl1"),
		"a missing image":     workload.ImageCannotBePulled(),
		"a missing ConfigMap": workload.ConfigMapMissing("settings"),
	} {
		t.Run(name, func(t *testing.T) {
			p := labelledPod(0)
			p.Spec.RestartPolicy = pod.RestartAlways
			var idle *sim.IdleError
			require.ErrorAs(t, newCluster(t, sim.Config{KubeletCadence: true, Workload: work, MaxTime: time.Hour}, p).Run(), &idle)
			assert.True(t, idle.Repeats)
			assert.Equal(t, p.Spec.Containers[0].Name, idle.Waits[0].Container)
		})
	}
}
