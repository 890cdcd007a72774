//go:build linux

// Package bench helps the benchmarks of this module.
package bench

import (
	"syscall"
	"testing"
	"time"
)

// ProcessorTime returns the processor time that f takes, in this process and its children.
func ProcessorTime(f func()) time.Duration {
	used := func() (total time.Duration) {
		for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
			var usage syscall.Rusage
			_ = syscall.Getrusage(who, &usage)
			total += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		}
		return total
	}
	before := used()
	f()
	return used() - before
}

// WithTest calls f with a testing.T, which a bubble needs.
func WithTest(b *testing.B, f func(*testing.T)) {
	matchAll := func(string, string) (bool, error) { return true, nil }
	if !testing.RunTests(matchAll, []testing.InternalTest{{Name: b.Name(), F: f}}) {
		b.FailNow()
	}
}
