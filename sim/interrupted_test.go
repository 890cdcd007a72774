package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

var ignoresDisruptions = job.PodFailurePolicyRule{
	Action:          job.ActionIgnore,
	OnPodConditions: []job.PodFailurePolicyOnPodCondition{{Type: pod.DisruptionTarget}},
}

func drainNodeA(c *sim.Cluster) error { return c.DrainNode("a") }

// interrupted runs the Job on two nodes, calls disrupt after 40m unless it is nil, and returns the finished cluster.
func interrupted(t *testing.T, j *job.Job, w workload.Workload, seed uint64, disrupt func(*sim.Cluster) error) *sim.Cluster {
	t.Helper()
	c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}, Workload: w, Seed: seed}, j)
	if disrupt != nil {
		c.At(40*time.Minute, disrupt)
	}
	require.NoError(t, c.Run())
	return c
}

// successLengths returns the run times of the successful runs of the Job "etl".
func successLengths(c *sim.Cluster) (lengths []time.Duration) {
	for _, r := range c.Result("default", "etl").Runs {
		if r.Exited && r.ExitCode == 0 {
			lengths = append(lengths, r.End-r.Start)
		}
	}
	return lengths
}

func TestInterruptedWorkKeepsItsLength(t *testing.T) {
	first := func(c *sim.Cluster) string { return c.Pods("default")[0].Name }
	etl := job.New("etl", "app:1").WithCompletions(3)
	for name, disrupt := range map[string]func(*sim.Cluster) error{
		"a drain":     drainNodeA,
		"a deletion":  func(c *sim.Cluster) error { return c.DeletePod("default", first(c), nil) },
		"an eviction": func(c *sim.Cluster) error { return c.EvictPod("default", first(c), "memory") },
		"a kill":      func(c *sim.Cluster) error { return c.KillContainer("default", first(c), "etl", 137, "OOMKilled") },
		"a reboot":    func(c *sim.Cluster) error { return c.RebootNode("a") },
		"a node gone": func(c *sim.Cluster) error { return c.RemoveNode("a") },
	} {
		for _, policy := range []pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure} {
			j, w := etl.WithRestartPolicy(policy), workload.MustParseRun("succeed after 1h..11h")
			want := successLengths(interrupted(t, j, w, 1, nil))
			require.Len(t, want, 3)
			assert.NotEqual(t, want[0], want[1], "the next completion draws again")
			c := interrupted(t, j, w, 1, disrupt)
			assert.Positive(t, c.Totals().WastedTime, "%s under %s", name, policy)
			assert.Equal(t, want, successLengths(c), "%s under %s", name, policy)
		}
	}
}

func TestReplacementCanFailByChanceAndKeepsTheLength(t *testing.T) {
	w := workload.MustParseRun("50% fail after 1m else succeed after 1h..11h")
	for _, policy := range []pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure} {
		j := job.New("etl", "app:1").WithBackoffLimit(50).WithRestartPolicy(policy)
		failedAgain := 0
		for seed := range uint64(40) {
			calm, drained := interrupted(t, j, w, seed, nil), interrupted(t, j, w, seed, drainNodeA)
			assert.Equal(t, successLengths(calm), successLengths(drained), "seed %d under %s", seed, policy)
			if drained.Totals().WastedTime > 41*time.Minute {
				failedAgain++
			}
		}
		assert.Greater(t, failedAgain, 3, policy)
	}
}

func TestWhatARetryDrawsAgain(t *testing.T) {
	etl := job.New("etl", "app:1").WithBackoffLimit(50)
	timed := etl.WithBackoffLimit(50)
	timed.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(4 * 3600))
	for seed := range uint64(10) {
		c := interrupted(t, timed, workload.MustParseRun("succeed after 1h..11h"), seed, nil)
		assert.Len(t, successLengths(c), 1, "after a pod's deadline")

		c = interrupted(t, etl, workload.MustParseRun("succeed after 5h..6h, succeed after 1h..2h"), seed, drainNodeA)
		assert.LessOrEqual(t, successLengths(c)[0], 2*time.Hour, "a sequence moves on")

		c = newCluster(t, sim.Config{Workload: workload.MustParseRun("70% hang else succeed after 1m..2m"), Seed: seed, PreemptEvery: time.Hour}, etl)
		require.NoError(t, c.Run())
		assert.Len(t, successLengths(c), 1, "after a hang")
	}
}

// A timeSlicer runs pods in order. If slice is positive, it preempts a pod that has run for that long while others
// wait. It does so at most 60 times, because long work would otherwise never finish.
type timeSlicer struct {
	slice time.Duration
	cuts  int
	queue []*sched.Pod
	since map[*sched.Pod]time.Duration
}

func (s *timeSlicer) Schedule(r *sched.Round) error {
	for s.queue = append(s.queue, r.Arrived()...); len(s.queue) > 0; s.queue = s.queue[1:] {
		n := r.FirstFit(s.queue[0])
		if n == nil {
			break
		}
		if err := r.Bind(s.queue[0], n); err != nil {
			return err
		}
		s.since[s.queue[0]] = r.Elapsed()
		if s.slice > 0 {
			r.WakeAt(r.Elapsed() + s.slice)
		}
	}
	for _, p := range r.Nodes()[0].Pods() {
		if s.slice > 0 && s.cuts < 60 && len(s.queue) > 0 && r.Elapsed()-s.since[p] == s.slice {
			s.cuts++
			if err := r.Preempt(p); err != nil {
				return err
			}
		}
	}
	return nil
}

func TestTimeSlicingDoesNotShortenUsefulWork(t *testing.T) {
	totals := func(slice time.Duration) sim.Totals {
		c := newCluster(t, sim.Config{
			Nodes:    []sim.Node{{Name: "a", Pods: 5}},
			Workload: workload.MustParseRun("succeed after 2m..10m..20m..40m..5h"),
			Schedulers: map[string]func() sched.Scheduler{"default-scheduler": func() sched.Scheduler {
				return &timeSlicer{slice: slice, since: map[*sched.Pod]time.Duration{}}
			}},
		})
		for i := range 40 {
			require.NoError(t, c.Create(job.New(fmt.Sprint("j", i), "app:1").WithPodFailurePolicy(ignoresDisruptions)))
		}
		require.NoError(t, c.Run())
		return c.Totals()
	}
	calm, sliced := totals(0), totals(45*time.Minute)
	assert.Positive(t, sliced.WastedTime)
	assert.Equal(t, calm.RunTime, sliced.RunTime-sliced.WastedTime)
}

func TestGracefulExitIsWastedUnlessItCounts(t *testing.T) {
	etl := job.New("etl", "app:1")
	waitsForStop := job.New("etl", "app:1")
	waitsForStop.Spec.PodReplacementPolicy = new(job.ReplaceFailed)
	hour := workload.MustParseRun("succeed after 1h")
	for name, c := range map[string]struct {
		job  *job.Job
		work workload.Workload
		want time.Duration
	}{
		"the work is repeated": {etl, hour, 40*time.Minute + 2*time.Second},
		"the success counts":   {waitsForStop, hour, 0},
		"a sidecar":            {etl.WithSidecar("proxy", "proxy:1"), workload.IfSidecar(workload.Hang(), hour), 40*time.Minute + 2*time.Second},
		"checkpoints":          {etl, workload.Checkpoint(15*time.Minute, hour), 10*time.Minute + 2*time.Second},
	} {
		exitsCleanly := workload.OnTerm(workload.Termination{After: 2 * time.Second}, c.work)
		assert.Equal(t, c.want, interrupted(t, c.job, exitsCleanly, 0, drainNodeA).Totals().WastedTime, name)
	}
}

func TestPodThatNeverStartsHandsOverItsWorkOnce(t *testing.T) {
	j, w := job.New("etl", "app:1").WithCompletions(3), workload.MustParseRun("succeed after 1h..11h")
	c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}, Workload: w})
	require.NoError(t, c.LoseNode("a"))
	require.NoError(t, c.Create(j))
	c.At(40*time.Minute, func(c *sim.Cluster) error { return c.RemoveNode("a") })
	require.NoError(t, c.Run())
	require.Equal(t, 4, c.Result("default", "etl").Pods)
	assert.Equal(t, successLengths(interrupted(t, j, w, 0, nil)), successLengths(c))
}
