package sim_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

const year = 365 * 24 * time.Hour

// BenchmarkYearMinutely simulates a year of a CronJob that starts a 5 s Job every minute (525,600 Jobs). The heap
// size should be the same after one, six and twelve months, because events expire after an hour.
func BenchmarkYearMinutely(b *testing.B) {
	b.ReportAllocs()
	for range b.N {
		c := startCronJob(b, "* * * * *")
		for _, month := range []time.Duration{1, 6, 12} {
			require.NoError(b, c.RunFor(month*year/12-c.Elapsed()))
			b.ReportMetric(heapInUse(c), fmt.Sprintf("MB-month-%d", month))
		}
	}
}

// BenchmarkDayMinutely and BenchmarkMonthMinutely are shorter versions of [BenchmarkYearMinutely]. The time per Job
// and the final heap size should be the same in all three.
func BenchmarkDayMinutely(b *testing.B)   { benchmarkCronJob(b, "* * * * *", 24*time.Hour) }
func BenchmarkMonthMinutely(b *testing.B) { benchmarkCronJob(b, "* * * * *", 30*24*time.Hour) }

// BenchmarkYearHourly simulates a year of an hourly CronJob.
func BenchmarkYearHourly(b *testing.B) { benchmarkCronJob(b, "0 * * * *", year) }

// BenchmarkWaitForLaterJob is like [BenchmarkDayMinutely], but uses RunUntil to wait for a Job that does not exist.
// Checking for that Job must not get slower as the cluster retains more Jobs.
func BenchmarkWaitForLaterJob(b *testing.B) {
	finished := sim.JobFinished("default", "later")
	for range b.N {
		c := startCronJob(b, "* * * * *")
		require.NoError(b, c.RunUntil(func(c *sim.Cluster) bool { return finished(c) || c.Elapsed() >= 24*time.Hour }))
	}
}

func benchmarkCronJob(b *testing.B, schedule string, d time.Duration) {
	b.ReportAllocs()
	var heap float64
	for range b.N {
		c := startCronJob(b, schedule)
		require.NoError(b, c.RunFor(d))
		heap = heapInUse(c)
	}
	b.ReportMetric(heap, "MB-left")
}

// startCronJob returns a cluster with a CronJob whose Jobs take five seconds.
func startCronJob(b *testing.B, schedule string) *sim.Cluster {
	return newCluster(b, sim.Config{Workload: workload.After(5*time.Second, workload.Succeed()), EventTTL: time.Hour}, newCronJob("hello", schedule))
}

// heapInUse returns the size of the live heap, including c, in megabytes.
func heapInUse(c *sim.Cluster) float64 {
	var heap runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&heap)
	runtime.KeepAlive(c)
	return float64(heap.HeapAlloc) / 1e6
}
