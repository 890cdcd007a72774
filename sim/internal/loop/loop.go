// Package loop is the event loop of a simulated cluster.
//
// A [Loop] owns virtual time and the queue of pending tasks. A [WorkQueue] gives a controller
// client-go's delaying, rate-limited queue on top of it. A [Guard] restricts what the user's
// callbacks may do, and a [Budget] limits the memory of a run. The package uses no other part of
// the cluster.
package loop

import (
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// Never stands for the absence of a virtual time.
const Never time.Duration = -1

// A Task is work that is due at some virtual time.
//
// Tasks cannot be removed from the queue. Instead, Fire receives the token with which the task was
// scheduled, and does nothing if the token is out of date.
type Task interface {
	Fire(token uint32)
}

// Func adapts a function to a [Task].
type Func func()

// Fire calls f.
func (f Func) Fire(uint32) { f() }

// A Loop runs tasks in the order of their virtual time, and simultaneous tasks in the order in
// which they were scheduled. The zero Loop is empty. A Loop must not be copied after first use.
type Loop struct {
	// Start is the date at which virtual time begins.
	Start time.Time
	// MaxSteps is the limit that [Loop.AddSteps] checks.
	MaxSteps int64

	now     time.Duration
	queue   queue
	steps   int64
	failure error
	// nextIdleCheck is the earliest step at which OnlyRepeats scans the queue again.
	nextIdleCheck int64
}

// Elapsed returns the virtual time since the start.
func (l *Loop) Elapsed() time.Duration { return l.now }

// Now returns the current virtual time.
func (l *Loop) Now() time.Time { return l.Start.Add(l.now) }

// Timestamp returns the current virtual time in whole seconds, as the API server stores it.
func (l *Loop) Timestamp() time.Time { return apitime.Whole(l.Now()) }

// Steps returns the number of steps taken so far.
func (l *Loop) Steps() int64 { return l.steps }

// AddSteps counts n more steps for a task that does a lot of work, and reports whether the total
// is still within MaxSteps.
func (l *Loop) AddSteps(n int64) bool {
	l.steps += n
	return l.steps <= l.MaxSteps
}

// After schedules a task to fire after the duration d.
func (l *Loop) After(d time.Duration, t Task, token uint32) {
	at := l.now + d
	if at < l.now { // the time has overflowed
		at = math.MaxInt64
	}
	l.queue.push(l.now, at, t, token)
}

// AfterFunc schedules a call of f after the duration d.
func (l *Loop) AfterFunc(d time.Duration, f func()) { l.After(d, Func(f), 0) }

// Next returns the time of the next task. If there is no task, ok is false.
func (l *Loop) Next() (at time.Duration, ok bool) {
	q := &l.queue
	switch {
	case q.next < len(q.due):
		return l.now, true
	case len(q.heap) > 0:
		return q.heap[0].At, true
	}
	return 0, false
}

// NextDue returns the next task if it is due at the current time, and nil otherwise.
func (l *Loop) NextDue() Task {
	q := &l.queue
	switch {
	case len(q.heap) > 0 && q.heap[0].At <= l.now:
		return q.heap[0].Task
	case q.next < len(q.due):
		return q.due[q.next].Task
	}
	return nil
}

// Pending yields the scheduled tasks in no particular order.
func (l *Loop) Pending(yield func(*Entry) bool) {
	for _, list := range [...][]Entry{l.queue.due[l.queue.next:], l.queue.heap} {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}

// OnlyTimers reports whether every pending task was scheduled with a delay and satisfies match.
func (l *Loop) OnlyTimers(match func(Task) bool) bool {
	return l.queue.next == len(l.queue.due) && !slices.ContainsFunc(l.queue.heap, func(e Entry) bool { return !match(e.Task) })
}

// AdvanceTo sets the current time. No task may be due before t.
func (l *Loop) AdvanceTo(t time.Duration) { l.now = t }

// Step advances time to the next task and fires it. There must be a task. Step returns the error
// that the task passed to [Loop.Fail], or the error for a panic in a callback that g has called.
func (l *Loop) Step(g *Guard) error {
	l.steps++
	l.now, _ = l.Next()
	l.fire(g)
	err := l.failure
	l.failure = nil
	return err
}

func (l *Loop) fire(g *Guard) {
	g.unreturned, g.inTask = "", true
	defer func() { g.inTask = false }()
	defer g.catch(&l.failure)
	e := l.queue.pop(l.now)
	e.Task.Fire(e.Token)
}

// Fail makes the current step return err. If it is called more than once, the first error wins.
func (l *Loop) Fail(err error) {
	if l.failure == nil {
		l.failure = err
	}
}
