package loop

import (
	"fmt"

	"github.com/jobsim/jobsim/sim/workload"
)

// These descriptions of callbacks have a special meaning to a [Guard].
const (
	// WorkloadCall is a call of the Workload. A panic in it is attributed to [Guard.Attempt].
	WorkloadCall = "a Workload"
	// EditCall is a call of a function that edits a copy of an object. A panic in it leaves the
	// cluster usable, because nothing has changed yet.
	EditCall = "the function of an update"
)

// A Guard calls the user's callbacks in the middle of an operation. It keeps them from changing
// the cluster, and marks the cluster as broken if one of them panics.
type Guard struct {
	// PanicError returns the error for a panic with the given value in the described callback.
	PanicError func(value any, during string) error
	// Attempt is the argument of the latest call of the Workload.
	Attempt *workload.Attempt
	// Object describes the object that the user's Reconciler is syncing, if any.
	Object string

	calling    string // the callback that is running
	unreturned string // the latest callback that has not returned, and so may have panicked
	inTask     bool   // a task is firing, and Loop.fire recovers from panics
	broken     error
}

// Call calls f, which calls the callback that what describes.
func (g *Guard) Call(what string, f func()) {
	defer g.repanic()
	defer func(before string) { g.calling = before }(g.calling)
	outer := g.unreturned
	g.calling, g.unreturned = what, what
	f()
	g.unreturned = outer
}

// Calling returns the description of the running callback, or "" if there is none.
func (g *Guard) Calling() string { return g.calling }

// Permit calls f from within a callback, and allows f to change the cluster.
func (g *Guard) Permit(f func() error) error {
	defer func(before string) { g.calling = before }(g.calling)
	g.calling = ""
	return f()
}

// CheckWrite returns an error if the cluster must not be changed now.
func (g *Guard) CheckWrite() error {
	if g.broken != nil || g.calling == "" {
		return g.broken
	}
	return fmt.Errorf("sim: %s must not change the cluster directly; schedule the change with Cluster.At(c.Elapsed(), …)", g.calling)
}

// Broken returns the error for the panic that left an operation half done, or nil if there was
// none.
func (g *Guard) Broken() error { return g.broken }

// Break records a recovered panic and returns its error.
func (g *Guard) Break(value any, during string) error {
	g.broken = g.PanicError(value, during)
	return g.broken
}

// catch recovers from a panic in a user's callback and stores it in *failure. It must be deferred.
func (g *Guard) catch(failure *error) {
	if g.unreturned == "" {
		return
	}
	value := recover()
	if value == nil && (g.unreturned == EditCall || g.broken != nil) { // a function passed to At has recovered
		return
	}
	if value == nil {
		value = "it has ended its goroutine, as t.FailNow does"
	}
	*failure = g.Break(value, g.unreturned)
}

// repanic records a panic that happens outside a task, and lets it continue to the user's code
// that triggered the callback. It must be deferred.
func (g *Guard) repanic() {
	if g.inTask || g.unreturned == "" || g.unreturned == EditCall {
		return
	}
	if value := recover(); value != nil {
		_ = g.Break(value, g.unreturned)
		panic(value)
	}
}
