package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// placements records each change to a pod's node or to its PodScheduled message.
func placements(c *sim.Cluster) (bindings, messages *[]string) {
	bindings, messages = new([]string), new([]string)
	bound := map[jobsim.UID]bool{}
	c.Watch(func(e sim.WatchEvent) {
		p, _ := e.Object.(*pod.Pod)
		switch {
		case p == nil || bound[p.UID]:
		case p.Spec.NodeName != "":
			bound[p.UID] = true
			*bindings = append(*bindings, fmt.Sprint(e.At, p.GenerateName, p.Spec.NodeName))
		case p.Status.Condition(pod.Scheduled) != nil:
			*messages = append(*messages, fmt.Sprint(e.At, p.Name, p.Status.Condition(pod.Scheduled).Message))
		}
	})
	return bindings, messages
}

func TestSchedulerCacheChangesNoResult(t *testing.T) {
	slow.Test(t)
	for seed := range uint64(40) {
		run := func(cached bool) [2][]string {
			c, err := newRandomQueue(seed, 24, sim.Config{})
			require.NoError(t, err)
			bindings, messages := placements(c)
			if !cached {
				c.Watch(func(sim.WatchEvent) { c.ForgetShapes() })
			}
			require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool {
				if !cached {
					c.ForgetShapes()
				}
				at, more := c.Next()
				return !more || at > 15*time.Minute
			}))
			return [2][]string{*bindings, *messages}
		}
		require.Equal(t, run(false), run(true), "seed %d", seed)
	}
}

// The scheduler pools the pods that only wait for room, unless a claim has ever been missing.
func TestPoolingChangesNoResult(t *testing.T) {
	run := func(c *sim.Cluster, pooled bool) [2][]string {
		bindings, messages := placements(c)
		if !pooled {
			require.NoError(t, c.SetMissing(sim.Reference{Kind: "PersistentVolumeClaim", Name: "unused"}, true))
		}
		require.NoError(t, c.RunFor(30*time.Minute))
		return [2][]string{*bindings, *messages}
	}
	size := int(slow.Sample(20, 50))
	assert.Equal(t, run(backlog(t, size, true), false), run(backlog(t, size, true), true))
	for seed := range slow.Sample(2, 12) {
		random := func() *sim.Cluster {
			c, err := newRandomQueue(seed, 24, sim.Config{QuietQueue: seed%2 == 0})
			require.NoError(t, err)
			return c
		}
		require.Equal(t, run(random(), false), run(random(), true), "seed %d", seed)
	}
}

func TestQuietQueueBindsAlikeWithFewerMessages(t *testing.T) {
	run := func(quiet bool) (bindings, messages *[]string) {
		c := queueOfJobs(t, sim.Config{QuietQueue: quiet, PriorityClasses: threeClasses}, int(slow.Sample(80, 150)))
		bindings, messages = placements(c)
		require.NoError(t, c.Run())
		return bindings, messages
	}
	want, many := run(false)
	got, few := run(true)
	assert.Equal(t, *want, *got)
	assert.Less(t, len(*few), len(*many)/2)
}

func TestQuietQueueExplainsTheCurrentReason(t *testing.T) {
	needs := func(cpu, memory pod.Quantity) func(*job.Job) {
		return requesting(pod.ResourceList{"cpu": cpu, "memory": memory})
	}
	cfg := sim.Config{
		QuietQueue: true, Workload: workload.Hang(),
		Nodes: []sim.Node{{Name: "n", Allocatable: pod.ResourceList{"cpu": "2", "memory": "2Gi"}}},
	}
	c := newCluster(t, cfg, task("cpu", needs("2", "0")), task("memory", needs("0", "2Gi")), task("many", needs("1", "1Gi"), parallel(30, 30)))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Create(task("last", needs("1", "1Gi"), func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(600)) })))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.DeleteJob("default", "cpu", jobsim.PropagateBackground))
	require.NoError(t, c.RunFor(time.Minute))

	last := c.PodOf("default", "last", 1)
	assert.Contains(t, last.Status.Condition(pod.Scheduled).Message, "1 Insufficient cpu, 1 Insufficient memory.")
	assert.Len(t, c.EventsOn(pod.Kind, "default", last.Name), 1)
	const current = "0/1 nodes are available: 1 Insufficient memory."
	assert.Equal(t, current, c.WaitOf(pod.Kind, "default", last.Name).Message)
	for range 2 { // while the pod waits, and after the deadline has deleted it
		result := c.Result("default", "last")
		assert.Contains(t, fmt.Sprint(result.Explanation), "available: 1 Insufficient memory")
		require.NoError(t, c.RunFor(time.Hour))
	}
}

// A binding during a retry may itself call for a retry, while a node change is also pending.
func TestBindingDuringARetryWithANewNode(t *testing.T) {
	lonely := task("lonely", func(j *job.Job) {
		j.Spec.Template.Spec.Affinity = &pod.Affinity{PodAffinity: &pod.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []pod.PodAffinityTerm{
			{TopologyKey: "kubernetes.io/hostname", LabelSelector: &jobsim.LabelSelector{MatchLabels: map[string]string{"app": "absent"}}},
		}}}
	})
	cpu := pod.ResourceList{"cpu": "1"}
	cfg := sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "a", Allocatable: cpu}}}
	first := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "first"}, Spec: task("", requesting(cpu)).Spec.Template.Spec}
	c := newCluster(t, cfg, first, task("second", requesting(cpu)), lonely)
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.DeletePod("default", "first", new(int64(0))))
	require.NoError(t, c.AddNode(sim.Node{Name: "b", Allocatable: cpu}))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Equal(t, "a", nodeOf(t, c, "second"))
}
