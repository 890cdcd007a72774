package loop

import "github.com/jobsim/jobsim/sim/internal/memsize"

// A Budget limits the estimated memory that a cluster retains.
//
// Measuring walks over all objects, so the Budget measures only when the total may have grown by
// an eighth. That keeps the amortized cost of a step constant.
type Budget struct {
	// Loop is the loop whose steps and tasks the Budget counts.
	Loop *Loop
	// Max is the limit in bytes.
	Max int64
	// Measure returns the number of stored objects and the bytes retained outside the Loop.
	Measure func() (objects, bytes int64)
	// Error returns the error for exceeding the limit.
	Error func() error

	measured int64 // bytes at the latest measurement
	next     int64 // step of the next measurement
	added    int64 // bytes passed to Add since the latest measurement
}

const (
	// measureEvery is the minimum number of steps between two regular measurements.
	measureEvery = 10_000
	// burst is how many bytes a single step may add, even if Budget.Max is lower.
	burst = 64 << 20
)

// Add counts new data that may be large, such as logs, messages or labels.
func (b *Budget) Add(bytes int64) { b.added += bytes }

// Charge is like Add, but fails the current step and returns its error if that step alone exceeds
// the limit. A sync that creates 500 pods with many labels can do that.
func (b *Budget) Charge(bytes int64) error {
	if b.added += bytes; b.added <= max(burst, b.Max) {
		return nil
	}
	if b.Loop.failure == nil {
		b.Loop.failure = b.Error()
	}
	return b.Loop.failure
}

// Exceeded reports whether the latest measurement is over the limit. It measures again if that is
// due.
func (b *Budget) Exceeded() bool {
	if b.Loop.steps >= b.next || b.added >= b.Max/8 {
		b.Used()
	}
	return b.measured > b.Max
}

// Used measures and returns the retained bytes.
func (b *Budget) Used() int64 {
	objects, bytes := b.Measure()
	b.measured, b.added = bytes+int64(len(b.Loop.queue.heap))*memsize.Task, 0
	b.next = b.Loop.steps + max(measureEvery, objects/2)
	return b.measured
}
