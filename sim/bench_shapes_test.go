package sim_test

import (
	"flag"
	"fmt"
	"math"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// shape is a way in which a cluster may be large.
type shape struct {
	name string
	// pods is how many pods there are for each unit of the size.
	pods int
	// begin makes a cluster of a size, and returns what is measured.
	begin func(b *testing.B, n int) (*sim.Cluster, func())
}

// anHour is work that ends at some time within an hour: almost every second some
// pods end, while the others go on.
var anHour = workload.AfterUniform(time.Second, time.Hour, workload.Succeed())

// failsOnce is work that succeeds at the second run of a container.
var failsOnce = workload.Attempts(workload.Range{First: 1, Last: 1, Do: workload.Fail()}, workload.Range{First: 2, Do: workload.Succeed()})

var shapes = []shape{
	{"all-at-once", 1, oneJob(sim.Config{Workload: anHour}, 1)},
	{"four-waves", 4, oneJob(sim.Config{Workload: anHour}, 4)},
	{"collected", 2, func(b *testing.B, n int) (*sim.Cluster, func()) {
		return oneJob(sim.Config{TerminatedPodGCThreshold: n}, 2*n)(b, 1)
	}},
	{"restarts", 1, oneJob(sim.Config{Workload: failsOnce}, 1, onFailure)},
	{"full-node", 1, oneJob(sim.Config{Nodes: []sim.Node{{Name: "small", Pods: 110}}}, 1)},
	{"no-node", 1, func(b *testing.B, n int) (*sim.Cluster, func()) {
		c := newCluster(b, sim.Config{Nodes: []sim.Node{{Name: "tiny", Pods: 1}}, Workload: anHour}, task("bench", parallel(int32(n), int32(n))))
		return c, func() { require.NoError(b, c.RunFor(time.Hour)) }
	}},
	{"jobs", 1, manyJobs(nil)},
	{"jobs-and-bare-pods", 2, manyJobs(func(i int) []jobsim.Object { return []jobsim.Object{labelledPod(i)} })},
	{"jobs-deleted", 1, deletedJobs(workload.Succeed(), jobsim.PropagateBackground)},
	{"jobs-deleted-in-foreground", 1, deletedJobs(workload.Succeed(), jobsim.PropagateForeground)},
	{"jobs-orphaning", 1, deletedJobs(workload.After(time.Hour, workload.Succeed()), jobsim.PropagateOrphan)},
	{"refused-beside-ended", 1, refusedBesideEnded},
	{"indexed", 1, oneJob(sim.Config{Workload: byIndex}, 1, indexedWithLimit)},
	{"cronjob-slots", 2, cronJobSlots},
	{"story", 1, longStory},
	{"node-changes", 1, nodeChanges},
}

var shapeSize = flag.Int("size", 1_000, "the smaller size of the clusters of BenchmarkShapes")

// BenchmarkShapes reports what a pod costs in a cluster of a size, and in one ten times
// as large, by turns: their ratio is 1 where no pod costs more for the others. The
// cheapest run of each counts.
func BenchmarkShapes(b *testing.B) {
	const factor = 10
	size := *shapeSize
	for _, s := range shapes {
		b.Run(s.name, func(b *testing.B) {
			cost := func(n int) float64 {
				c, run := s.begin(b, n)
				runtime.GC()
				before := cputime.Used()
				run()
				used := cputime.Used() - before
				runtime.KeepAlive(c)
				return float64(used.Nanoseconds()) / float64(s.pods*n)
			}
			small, large := math.Inf(1), math.Inf(1)
			for b.Loop() {
				for range factor / 2 {
					small = min(small, cost(size))
				}
				large = min(large, cost(factor*size))
			}
			b.ReportMetric(small, "ns/pod")
			b.ReportMetric(large, fmt.Sprintf("ns/pod-x%d", factor))
			b.ReportMetric(large/small, "ratio")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// oneJob runs a Job of n pods at once, and as many in turn as it says.
func oneJob(cfg sim.Config, turns int, change ...func(*job.Job)) func(*testing.B, int) (*sim.Cluster, func()) {
	return func(b *testing.B, n int) (*sim.Cluster, func()) {
		c := newCluster(b, cfg, task("bench", append(change, parallel(int32(turns*n), int32(n)))...))
		return c, func() {
			require.NoError(b, c.Run())
			require.Equal(b, int32(turns*n), c.Job("default", "bench").Status.Succeeded)
		}
	}
}

func onFailure(j *job.Job) {
	j.Spec.Template.Spec.RestartPolicy, j.Spec.BackoffLimit = pod.RestartOnFailure, new(int32(math.MaxInt32))
}

// manyJobs runs n Jobs, and what else is created with each.
func manyJobs(beside func(i int) []jobsim.Object) func(*testing.B, int) (*sim.Cluster, func()) {
	return func(b *testing.B, n int) (*sim.Cluster, func()) {
		c := newCluster(b, sim.Config{Workload: workload.Succeed()})
		for i := range n {
			if beside != nil {
				require.NoError(b, c.Create(beside(i)...))
			}
			require.NoError(b, c.Create(task(fmt.Sprintf("job-%d", i))))
		}
		return c, func() { require.NoError(b, c.Run()) }
	}
}

// deletedJobs deletes n Jobs a minute after they began.
func deletedJobs(work workload.Workload, policy jobsim.DeletionPropagation) func(*testing.B, int) (*sim.Cluster, func()) {
	return func(b *testing.B, n int) (*sim.Cluster, func()) {
		c := newCluster(b, sim.Config{Workload: work})
		for i := range n {
			require.NoError(b, c.Create(task(fmt.Sprintf("job-%d", i))))
		}
		require.NoError(b, c.RunFor(time.Minute))
		return c, func() {
			for i := range n {
				require.NoError(b, c.DeleteJob("default", fmt.Sprintf("job-%d", i), policy))
			}
			require.NoError(b, c.RunFor(time.Minute))
		}
	}
}

// refusedBesideEnded has n pods look for less important ones, on full nodes where n have ended before.
func refusedBesideEnded(b *testing.B, n int) (*sim.Cluster, func()) {
	cfg := sim.Config{Workload: workload.After(time.Minute, workload.Succeed()), PriorityClasses: lowAndHigh}
	for i := range 40 {
		cfg.Nodes = append(cfg.Nodes, sim.Node{Name: fmt.Sprintf("node-%d", i), Pods: 1})
	}
	c := newCluster(b, cfg, task("ended", parallel(int32(n), 40)))
	require.NoError(b, c.Run())
	return c, func() {
		require.NoError(b, c.Create(task("refused", parallel(int32(n), int32(n)))))
		require.NoError(b, c.RunFor(50*time.Second))
	}
}

// nodeChanges changes a node with n pods n times.
func nodeChanges(b *testing.B, n int) (*sim.Cluster, func()) {
	c := newCluster(b, sim.Config{Workload: workload.Hang()}, task("bench", parallel(int32(n), int32(n))))
	require.NoError(b, c.RunFor(time.Hour))
	return c, func() {
		for range n {
			require.NoError(b, c.Cordon(sim.DefaultNode))
			require.NoError(b, c.Uncordon(sim.DefaultNode))
		}
	}
}

// labelledPod is a pod that is of no Job.
func labelledPod(i int) *pod.Pod {
	return &pod.Pod{
		ObjectMeta: jobsim.ObjectMeta{Name: fmt.Sprintf("bare-%d", i), Labels: map[string]string{"app": "web"}},
		Spec:       task("x").Spec.Template.Spec,
	}
}
