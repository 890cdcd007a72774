package simtest

import (
	"context"
	"testing"
	"time"

	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/sim/workload"
)

// BenchmarkProgramRatio reports how many times as much processor time one case of a program with 100
// steps takes as a plain RunJob.
func BenchmarkProgramRatio(b *testing.B) {
	for name, pause := range map[string]time.Duration{"instant": 0, "sleeping": time.Second} {
		setup := unchecked(func(ctx context.Context) error {
			for i := range 100 {
				time.Sleep(pause)
				Step(ctx, "row", i)
			}
			return nil
		})
		b.Run(name, func(b *testing.B) {
			var plain, program time.Duration
			for b.Loop() {
				withTest(b, func(t *testing.T) {
					plain += timeOf(func() { RunJob(t, payJob(), workload.Default()) })
					program += timeOf(func() { exploreProgram(t, quiet{t}, oneCase(payJob(), "none"), setup) })
				})
			}
			b.ReportMetric(float64(program)/float64(plain), "times")
		})
	}
}

// BenchmarkCallRatio reports how many times as much processor time a case with 100 calls takes as a case
// with 100 steps.
func BenchmarkCallRatio(b *testing.B) {
	timeOf100 := func(t *testing.T, step func(context.Context)) time.Duration {
		setup := unchecked(func(ctx context.Context) error {
			for range 100 {
				step(ctx)
			}
			return nil
		})
		return timeOf(func() { exploreProgram(t, quiet{t}, oneCase(payJob(), "none"), setup) })
	}
	var steps, calls time.Duration
	for b.Loop() {
		withTest(b, func(t *testing.T) {
			steps += timeOf100(t, func(ctx context.Context) { Step(ctx, "row") })
			calls += timeOf100(t, func(ctx context.Context) { _ = Call(ctx, "row", func() error { return nil }) })
		})
	}
	b.ReportMetric(float64(calls)/float64(steps), "times")
}

// timeOf returns the processor time of many calls of f.
func timeOf(f func()) time.Duration {
	began := cputime.Used()
	for range 500 {
		f()
	}
	return cputime.Used() - began
}

// withTest calls f with a testing.T, which a bubble needs.
func withTest(b *testing.B, f func(*testing.T)) {
	matchAll := func(string, string) (bool, error) { return true, nil }
	if !testing.RunTests(matchAll, []testing.InternalTest{{Name: b.Name(), F: f}}) {
		b.FailNow()
	}
}

// quiet drops the log of a test.
type quiet struct{ testing.TB }

func (quiet) Log(...any) {}
