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

// A shape is one kind of large cluster, such as a cluster with one huge Job or with many small Jobs.
type shape struct {
	name string
	// pods is a multiplier: a cluster of size n has pods*n pods.
	pods int
	// begin sets up a cluster of size n. It returns the cluster and the function to time.
	begin func(b *testing.B, n int) (*sim.Cluster, func())
}

// anHour is a workload that succeeds after a random time of up to an hour. The pods of a large Job therefore finish
// a few at a time, while the others keep running.
var anHour = workload.AfterUniform(time.Second, time.Hour, workload.Succeed())

// failsOnce is a workload that fails on the first attempt and succeeds on the second.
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
	{"events-on", 1, askAboutEachJob(eventsOnJob)},
	{"describe-job", 1, askAboutEachJob(kubectlQuery("describe job NAME"))},
	{"events-for", 1, askAboutEachJob(kubectlQuery("events --for job/NAME"))},
}

var shapeSize = flag.Int("size", 1_000, "the smaller size of the clusters of BenchmarkShapes")

// BenchmarkShapes reports each shape's CPU time per pod at the size given by -size, and at ten times that size. The
// ratio of the two is 1 if the simulator scales linearly. The sizes alternate, and the fastest run of each is used.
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

// oneJob returns a shape.begin function that runs one Job with a parallelism of n and turns*n completions.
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

// manyJobs returns a shape.begin function that runs n Jobs. The optional callback returns extra objects to create with
// each Job.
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

// deletedJobs returns a shape.begin function that runs n Jobs for a minute. Only their deletion afterwards is timed.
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

// refusedBesideEnded measures the scheduler's search for preemption victims on nodes that hold many finished pods.
// It runs n pods to completion, and then creates n more pods, of which only 40 fit.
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

// nodeChanges cordons and uncordons a node n times while n pods run on it.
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
