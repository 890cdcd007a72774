package sim_test

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// BenchmarkIndexedRatio runs Jobs of 100,000 pods with and without indexes by
// turns, so that both meet the same machine, and reports how many times as long
// the Indexed one takes. The figures are medians.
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
