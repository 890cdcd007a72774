package sim_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// BenchmarkIndexed runs NonIndexed and Indexed Jobs of 10,000 and 100,000 pods, all of which succeed. An Indexed Job
// should take at most 1.3 times as long per pod as a NonIndexed Job.
func BenchmarkIndexed(b *testing.B) {
	for _, mode := range []job.CompletionMode{job.NonIndexed, job.Indexed} {
		for _, pods := range []int32{10_000, 100_000} {
			b.Run(fmt.Sprintf("%s/pods=%d", mode, pods), func(b *testing.B) {
				benchmarkPods(b, workload.Succeed(), func(j *job.Job) {
					parallel(pods, min(1_000, pods/10))(j)
					j.Spec.CompletionMode = &mode
				})
			})
		}
	}
}

// BenchmarkFailingIndexes runs Jobs in which every index fails until it exceeds backoffLimitPerIndex.
func BenchmarkFailingIndexes(b *testing.B) {
	for _, indexes := range []int32{1_000, 10_000} {
		b.Run(fmt.Sprintf("indexes=%d", indexes), func(b *testing.B) {
			benchmarkPods(b, workload.Fail(), func(j *job.Job) {
				parallel(indexes, indexes/10)(j)
				j.Spec.CompletionMode, j.Spec.BackoffLimitPerIndex = new(job.Indexed), new(int32(1))
			})
		})
	}
}

// BenchmarkPodFailurePolicy compares Jobs without a podFailurePolicy to Jobs with twenty rules. Every tenth pod
// fails, and matches only the last rule.
func BenchmarkPodFailurePolicy(b *testing.B) {
	for _, rules := range []int{0, 20} {
		for _, pods := range []int32{1_000, 10_000} {
			b.Run(fmt.Sprintf("rules=%d/pods=%d", rules, pods), func(b *testing.B) {
				everyTenthFails := workload.Func(func(a workload.Attempt) workload.Outcome {
					o := workload.Outcome{After: 5 * time.Second}
					if a.Replica%10 == 0 {
						o.ExitCode = 99
					}
					return o
				})
				benchmarkPods(b, everyTenthFails, func(j *job.Job) {
					parallel(pods, min(1_000, pods/10))(j)
					j.Spec.BackoffLimit = new(int32(1<<31 - 1))
					if rules > 0 {
						j.Spec.PodFailurePolicy = manyRules(rules)
					}
				})
			})
		}
	}
}

// manyRules returns a policy with n rules. The last rule matches exit code 99.
func manyRules(n int) *job.PodFailurePolicy {
	p := &job.PodFailurePolicy{}
	for i := range n {
		rule := job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn}
		for code := range int32(3) {
			rule.Values = append(rule.Values, 3*int32(i)+code+1)
		}
		if i == n-1 {
			rule.Values = append(rule.Values, 99)
		}
		p.Rules = append(p.Rules, job.PodFailurePolicyRule{Action: job.ActionCount, OnExitCodes: &rule})
	}
	return p
}

// benchmarkPods runs a Job until it finishes, and reports the time per pod.
func benchmarkPods(b *testing.B, work workload.Workload, change func(*job.Job)) {
	made := 0
	b.ReportAllocs()
	for b.Loop() {
		c := newCluster(b, sim.Config{Workload: work, TerminatedPodGCThreshold: -1}, task("bench", change))
		require.NoError(b, c.Run())
		s := c.Job("default", "bench").Status
		require.True(b, s.Finished())
		made += int(s.Succeeded + s.Failed)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(made), "ns/pod")
}

// BenchmarkIndexedRatio reports how many times as long an Indexed Job of 100,000 pods takes as a NonIndexed Job. It
// alternates between the two, so that load on the machine affects both equally. The figures are medians.
func BenchmarkIndexedRatio(b *testing.B) {
	const pods = 100_000
	run := func(mode job.CompletionMode) time.Duration {
		c := newCluster(b, sim.Config{Workload: workload.Succeed(), TerminatedPodGCThreshold: -1}, task("bench", func(j *job.Job) {
			parallel(pods, 1_000)(j)
			j.Spec.CompletionMode = &mode
		}))
		runtime.GC()
		began := time.Now()
		require.NoError(b, c.Run())
		return time.Since(began)
	}
	var plain, indexed, ratios []float64
	for b.Loop() {
		without, with := float64(run(job.NonIndexed)), float64(run(job.Indexed))
		plain, indexed, ratios = append(plain, without/pods), append(indexed, with/pods), append(ratios, with/without)
	}
	median := func(list []float64) float64 { return slices.Sorted(slices.Values(list))[len(list)/2] }
	b.ReportMetric(median(plain), "ns/pod")
	b.ReportMetric(median(indexed), "ns/indexed-pod")
	b.ReportMetric(median(ratios), "times")
}

// BenchmarkScatteredFailures runs an Indexed Job in which a random 10% of the indexes fail, and reports its CPU time
// relative to the same Job without failures. Scattered failures make both status.completedIndexes and
// status.failedIndexes long.
func BenchmarkScatteredFailures(b *testing.B) {
	run := func(line string) float64 {
		work, err := workload.ParseRun(line)
		require.NoError(b, err)
		c := newCluster(b, sim.Config{Workload: work}, task("bench", func(j *job.Job) {
			parallel(20_000, 50)(j)
			j.Spec.CompletionMode, j.Spec.BackoffLimitPerIndex, j.Spec.BackoffLimit = new(job.Indexed), new(int32(0)), nil
		}))
		began := cputime.Used()
		require.NoError(b, c.Run())
		return float64(cputime.Used() - began)
	}
	for b.Loop() {
		b.ReportMetric(run("10% fail after 1m..5m else succeed after 1m..5m")/run("succeed after 1m..5m"), "times")
	}
}
