package sweep_test

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
)

// BenchmarkSweep compares a plain loop of New, Create and Run with sweeps on one and two workers. The three
// take turns on the same seeds, so that other load on the machine affects them equally. It reports three
// medians:
//
//   - runs/s is the throughput of one worker.
//   - x-bare is the speed of one worker relative to the plain loop.
//   - x-one is the speed of two workers relative to one worker.
//
// The gogc=400 case matches the garbage collector setting of the jobsim command.
func BenchmarkSweep(b *testing.B) {
	for _, percent := range []int{100, 400} {
		b.Run(fmt.Sprintf("gogc=%d", percent), func(b *testing.B) {
			defer debug.SetGCPercent(debug.SetGCPercent(percent))
			const runs = 500
			scenario := flaky(6, 0.6)
			swept := func(workers int) time.Duration {
				return timed(func() {
					if _, err := (sweep.Sweep{Scenario: scenario, Runs: runs, Workers: workers, FullSimulator: true}).Run(context.Background()); err != nil {
						b.Fatal(err)
					}
				})
			}
			var rates, toBare, toOne []float64
			for b.Loop() {
				bare, one, two := timed(func() { bareRuns(b, scenario, runs) }), swept(1), swept(2)
				rates = append(rates, runs/one.Seconds())
				toBare = append(toBare, bare.Seconds()/one.Seconds())
				toOne = append(toOne, one.Seconds()/two.Seconds())
			}
			b.ReportMetric(median(rates), "runs/s")
			b.ReportMetric(median(toBare), "x-bare")
			b.ReportMetric(median(toOne), "x-one")
		})
	}
}

func median(list []float64) float64 {
	slices.Sort(list)
	return list[len(list)/2]
}

// BenchmarkMemory reports the heap bytes that a finished sweep retains. The figure should be about the same
// for 50,000 runs as for 1,000.
func BenchmarkMemory(b *testing.B) {
	for _, runs := range []int64{1_000, 50_000} {
		b.Run(fmt.Sprintf("runs=%d", runs), func(b *testing.B) {
			var held uint64
			for b.Loop() {
				before := heap()
				r, err := sweep.Sweep{Scenario: flaky(6, 0.6), Runs: runs, Workers: 1}.Run(context.Background())
				if err != nil {
					b.Fatal(err)
				}
				held = max(heap(), before) - before
				runtime.KeepAlive(r)
			}
			b.ReportMetric(float64(held), "B-held")
		})
	}
}

func heap() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

func timed(f func()) time.Duration {
	began := time.Now()
	f()
	return time.Since(began)
}

// bareRuns runs the scenario in a plain loop, as a caller would without this package.
func bareRuns(b *testing.B, s sweep.Scenario, runs int64) {
	for i := range runs {
		cfg := s.Config
		cfg.Seed = sweep.SeedOf(0, i)
		c, err := sim.New(cfg)
		if err != nil {
			b.Fatal(err)
		}
		if err := c.Create(s.Objects...); err != nil {
			b.Fatal(err)
		}
		if err := c.Run(); err != nil {
			b.Fatal(err)
		}
	}
}
