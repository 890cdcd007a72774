package sim_test

import (
	"fmt"
	"math"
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

// survivesDisruptions gives a Job a backoffLimit of 0 and a policy that ignores disruptions.
func survivesDisruptions(j *job.Job) {
	j.Spec.BackoffLimit = new(int32(0))
	j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{{
		Action: "Ignore", OnPodConditions: []job.PodFailurePolicyOnPodCondition{{Type: pod.DisruptionTarget}},
	}}}
}

func assertEndedByShutdown(t *testing.T, p *pod.Pod) {
	t.Helper()
	const message = "Pod was terminated in response to imminent node shutdown."
	assert.Equal(t, []string{"Failed", "Terminated", message}, []string{string(p.Status.Phase), p.Status.Reason, p.Status.Message})
	disruption := p.Status.Condition(pod.DisruptionTarget)
	require.NotNil(t, disruption)
	assert.Equal(t, []string{"TerminationByKubelet", message}, []string{disruption.Reason, disruption.Message})
}

func TestShutdownNodeMovesAJob(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: succeedsAfter(30 * time.Minute), Nodes: []sim.Node{{Name: "spot"}, {Name: "other"}}},
		task("tiles", survivesDisruptions))
	require.NoError(t, c.RunFor(5*time.Minute))
	first := c.Pods("")[0]
	require.NoError(t, c.ShutdownNode(first.Spec.NodeName, 0))
	require.NoError(t, c.RunFor(299*time.Second))
	assertEndedByShutdown(t, c.Pod("default", first.Name))
	require.NoError(t, c.RunFor(2*time.Second))
	assert.Nil(t, c.Pod("default", first.Name), "the toleration of the not-ready taint has expired")
	require.NoError(t, c.Run())
	assert.EqualValues(t, 1, c.Job("default", "tiles").Status.Succeeded)
	assert.NotEqual(t, first.Spec.NodeName, c.Pods("")[0].Spec.NodeName)
}

func TestShutdownNodeLimitsTheGracePeriod(t *testing.T) {
	for _, tc := range []struct {
		own         int64
		grace, want time.Duration
	}{{120, 0, 30 * time.Second}, {10, 0, 10 * time.Second}, {120, time.Minute, time.Minute}, {0, 0, 2 * time.Second}} {
		c := onEast(t, workload.IgnoreTerm(workload.Hang()), func(p *pod.Pod) { p.Spec.TerminationGracePeriodSeconds = &tc.own })
		start := c.Elapsed()
		require.NoError(t, c.ShutdownNode("east", tc.grace))
		require.NoError(t, c.Run())
		assert.Equal(t, tc.want, c.Elapsed()-start)
		assertEndedByShutdown(t, c.Pod("default", "a"))
	}
}

func TestShutdownNodeLetsAPodSucceed(t *testing.T) {
	c := onEast(t, workload.OnTerm(workload.Termination{After: time.Second}, workload.Hang()))
	require.NoError(t, c.ShutdownNode("east", 0))
	require.NoError(t, c.Run())
	assert.Equal(t, pod.Succeeded, c.Pod("default", "a").Status.Phase)
}

func TestShutdownNodeTakesNoPodsUntilItRecovers(t *testing.T) {
	for _, off := range []time.Duration{time.Second, time.Hour} {
		c := onEast(t, succeedsAfter(time.Minute))
		require.NoError(t, c.ShutdownNode("east", 0))
		require.NoError(t, c.Create(barePod("bound", func(p *pod.Pod) { p.Spec.NodeName = "east" }), barePod("free")))
		require.NoError(t, c.RunFor(off))
		assert.Equal(t, "NodeShutdown", c.Pod("default", "bound").Status.Reason)
		assert.Empty(t, c.Pod("default", "free").Spec.NodeName)
		require.NoError(t, c.RecoverNode("east"))
		require.NoError(t, c.Run())
		assert.Equal(t, pod.Succeeded, c.Pod("default", "free").Status.Phase)
	}
}

func TestShutdownNodeErrors(t *testing.T) {
	c := onEast(t, workload.Hang())
	assert.ErrorContains(t, c.ShutdownNode("west", 0), "not found")
	assert.ErrorContains(t, c.ShutdownNode("east", -1), "greater than or equal to 0")
	require.NoError(t, c.LoseNode("east"))
	assert.ErrorContains(t, c.ShutdownNode("east", 0), "is lost")
}

func TestEvictPodOverLimit(t *testing.T) {
	for message, limit := range map[string]func(*pod.Spec){
		"Pod ephemeral local storage usage exceeds the total limit of containers 3Gi. ": func(s *pod.Spec) {
			s.Containers = append(s.Containers, pod.Container{Name: "second", Image: "busybox:1"})
			s.Containers[0].Resources.Limits = pod.ResourceList{"ephemeral-storage": "1Gi"}
			s.Containers[1].Resources.Limits = pod.ResourceList{"ephemeral-storage": "2Gi"}
		},
		`Usage of EmptyDir volume "tmp" exceeds the limit "1Gi". `: func(s *pod.Spec) {
			s.Extra = &pod.ExtraSpec{Volumes: []pod.Volume{{Name: "tmp", EmptyDir: &pod.EmptyDirVolume{SizeLimit: "1Gi"}}}}
		},
	} {
		c := newCluster(t, sim.Config{Workload: succeedsAfter(time.Minute)},
			task("scratch", survivesDisruptions, func(j *job.Job) { limit(&j.Spec.Template.Spec) }))
		require.NoError(t, c.RunFor(10*time.Second))
		name := c.Pods("")[0].Name
		require.NoError(t, c.EvictPodOverLimit("default", name))
		require.NoError(t, c.Create(barePod("next")))
		require.NoError(t, c.Run())
		status := c.Pod("default", name).Status
		assert.Equal(t, []string{"Failed", "Evicted", message}, []string{string(status.Phase), status.Reason, status.Message})
		assert.Nil(t, status.Condition(pod.DisruptionTarget))
		assert.EqualValues(t, 1, c.Job("default", "scratch").Status.Failed)
		assert.Equal(t, 70*time.Second, c.Elapsed(), "no pressure delays the next pod")
	}
}

func TestEvictPodOverLimitErrors(t *testing.T) {
	c := onEast(t, workload.Hang())
	assert.ErrorContains(t, c.EvictPodOverLimit("default", "a"), "has no storage limit")
	assert.ErrorContains(t, c.EvictPodOverLimit("default", "b"), "not found")
}

func TestPreemptionRate(t *testing.T) {
	const mean = 4 * time.Hour
	pods := slow.Sample(1000, 10000)
	var objects []jobsim.Object
	for i := range pods {
		objects = append(objects, barePod(fmt.Sprint("p", i)))
	}
	c := newCluster(t, sim.Config{Workload: workload.Hang(), PreemptEvery: mean, Seed: 1}, objects...)
	require.NoError(t, c.Run())
	var total time.Duration
	longer := 0
	for _, p := range c.Pods("") {
		assertEndedByShutdown(t, p)
		end := p.Status.ContainerStatuses[0].State.Terminated
		ran := end.FinishedAt.Sub(end.StartedAt)
		if total += ran; ran > mean {
			longer++
		}
	}
	// The tolerances are three standard errors.
	n := float64(pods)
	assert.InEpsilon(t, mean.Seconds(), total.Seconds()/n, 3/math.Sqrt(n))
	assert.InDelta(t, 0.368, float64(longer)/n, 1.5/math.Sqrt(n))
}

func TestPreemptionDependsOnlyOnSeedAndPod(t *testing.T) {
	run := func(seed uint64, others ...jobsim.Object) time.Duration {
		c := newCluster(t, sim.Config{Workload: workload.Hang(), PreemptEvery: time.Hour, Seed: seed}, append(others, task("a"))...)
		require.NoError(t, c.RunUntil(sim.JobFinished("default", "a")))
		assert.EqualValues(t, 7, c.Job("default", "a").Status.Failed)
		return c.Elapsed()
	}
	assert.Equal(t, "8h18m48.393881816s", run(1).String())
	assert.Equal(t, run(1), run(1, task("b")))
	assert.NotEqual(t, run(1), run(2))
}

func TestPendingPreemptionDoesNotProlongARun(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: succeedsAfter(time.Minute), PreemptEvery: 1000 * time.Hour}, task("a"))
	require.NoError(t, c.Run())
	assert.Less(t, c.Elapsed(), 2*time.Minute)
	var idle *sim.IdleError
	require.ErrorAs(t, c.RunUntil(func(*sim.Cluster) bool { return false }), &idle)
	assert.Less(t, idle.At, 2*time.Minute)
}

func TestPreemptionOfAJobThatIgnoresIt(t *testing.T) {
	run := func(w workload.Workload) (*sim.Cluster, error) {
		c := newCluster(t, sim.Config{Workload: w, PreemptEvery: 4 * time.Hour}, task("a", survivesDisruptions))
		return c, c.Run()
	}
	c, err := run(workload.Chance(0.95, workload.Hang(), workload.Succeed()))
	require.NoError(t, err)
	assert.EqualValues(t, 1, c.Job("default", "a").Status.Succeeded)

	var idle *sim.IdleError
	_, err = run(workload.Hang())
	require.ErrorAs(t, err, &idle)
	assert.True(t, idle.Repeats)

	c, err = run(workload.ImageCannotBePulled())
	require.ErrorAs(t, err, &idle)
	assert.Len(t, c.Pods(""), 1)
}

func TestEndlessPreemptionIsRecognizedDuringBackOff(t *testing.T) {
	for name, w := range map[string]workload.Workload{"hangs": workload.Hang(), "too long": workload.After(time.Hour, workload.Succeed())} {
		c := newCluster(t, sim.Config{Workload: w, PreemptEvery: time.Minute, MaxSteps: 100_000}, task("a", survivesDisruptions, parallel(200, 200)))
		var idle *sim.IdleError
		assert.ErrorAs(t, c.Run(), &idle, name)
		assert.Less(t, int(c.Totals().Pods), 2000, name)
	}
}

func TestAJobThatCanOutlastPreemptionIsNotStuck(t *testing.T) {
	// One pod in 3,000 runs for eight times the mean.
	pods := int32(slow.Sample(2, 3))
	c := newCluster(t, sim.Config{Workload: workload.After(8*time.Hour, workload.Succeed()), PreemptEvery: time.Hour},
		task("a", survivesDisruptions, parallel(pods, pods)))
	require.NoError(t, c.Run())
	assert.Greater(t, int(c.Totals().Pods), 1000*int(pods))
}
