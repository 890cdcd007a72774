package sim_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// BenchmarkJob runs whole Jobs: pods of 5 s, a tenth of them at once but no
// more than 1,000, every tenth of which fails. All pods are kept: kept-B is what each
// takes at the end. The time is that of the processors, garbage collection included.
func BenchmarkJob(b *testing.B) {
	for _, pods := range []int32{1_000, 10_000, 100_000, 1_000_000} {
		b.Run(fmt.Sprintf("pods=%d", pods), func(b *testing.B) {
			var before, after runtime.MemStats
			var made int
			var used time.Duration
			var allocated, kept float64
			b.ReportAllocs()
			for b.Loop() {
				runtime.GC()
				runtime.ReadMemStats(&before)
				began := cputime.Used()
				c, n := runJob(b, pods)
				used += cputime.Used() - began
				runtime.GC()
				runtime.ReadMemStats(&after)
				runtime.KeepAlive(c)
				made += n
				allocated = float64(after.TotalAlloc-before.TotalAlloc) / float64(n)
				kept = float64(after.HeapAlloc-before.HeapAlloc) / float64(n)
			}
			b.ReportMetric(float64(used.Nanoseconds())/float64(made), "ns/pod")
			b.ReportMetric(allocated, "B/pod")
			b.ReportMetric(kept, "kept-B/pod")
		})
	}
}

// BenchmarkPodCost does nothing but run a Job, so that valgrind can count its instructions.
func BenchmarkPodCost(b *testing.B) {
	for _, size := range []int32{100, 5_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			pods := 0
			for b.Loop() {
				_, pods = runJob(b, size)
			}
			b.ReportMetric(float64(pods), "pods/op")
		})
	}
}

// runJob runs one Job and returns how many pods it made.
func runJob(b *testing.B, pods int32) (*sim.Cluster, int) {
	everyTenthFails := workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Replica%10 == 0 {
			return workload.Outcome{After: 5 * time.Second, ExitCode: 1}
		}
		return workload.Outcome{After: 5 * time.Second}
	})
	c, err := sim.New(sim.Config{Workload: everyTenthFails, MaxBytes: 8 << 30, TerminatedPodGCThreshold: -1})
	if err != nil {
		b.Fatal(err)
	}
	failures := pods / 10
	completions, parallelism, limit := pods-failures, min(1_000, pods/10), int32(1<<31-1)
	err = c.Create(&job.Job{
		ObjectMeta: jobsim.ObjectMeta{Name: "bench"},
		Spec: job.Spec{
			Completions: &completions, Parallelism: &parallelism, BackoffLimit: &limit,
			Template: pod.Template{Spec: pod.Spec{
				RestartPolicy: pod.RestartNever,
				Containers:    []pod.Container{{Name: "main", Image: "busybox:1"}},
			}},
		},
	})
	if err != nil {
		b.Fatal(err)
	}
	if err := c.Run(); err != nil {
		b.Fatal(err)
	}
	s := c.Job("default", "bench").Status
	if s.Succeeded < completions {
		b.Fatalf("%d pods succeeded, want %d", s.Succeeded, completions)
	}
	return c, int(s.Succeeded + s.Failed)
}
