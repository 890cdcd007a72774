package sim

import (
	"fmt"
	"runtime/debug"
	"time"
)

// PanicError says that a function which the cluster called in the middle of something
// else has panicked, such as that of a Workload. The run ends with it. What was under way
// is half done: the cluster can be looked at, and refuses every change and every further
// run with the same error. A panic of a function that was given to [Cluster.At] is the
// caller's. So is that of a function which is called in a change of the caller's, such as
// [Cluster.Create]; but then the cluster is of no further use either, unless the function was
// to edit an object and has changed nothing.
type PanicError struct {
	// At is the virtual time since the start.
	At time.Duration
	// During is what was called: "a Workload".
	During string
	// Pod and Container are those that a Workload was asked for, as namespace/name and as
	// name; empty for other functions.
	Pod, Container string
	// Object is the one that a Reconciler had to decide about: "job default/pi"; empty for
	// other functions.
	Object string
	// Value is what the function panicked with, and Stack where.
	Value any
	Stack []byte
	// Seed repeats the run.
	Seed uint64
}

func (e *PanicError) Error() string {
	text := fmt.Sprintf("sim: at %s: %s: ", e.At, e.During)
	if e.Pod != "" {
		text += fmt.Sprintf("pod %s, container %s: ", e.Pod, e.Container)
	}
	if e.Object != "" {
		text += e.Object + ": "
	}
	return fmt.Sprintf("%spanic: %v (seed %d)\n\n%s", text, e.Value, e.Seed, e.Stack)
}

// Unwrap returns the value if that is an error.
func (e *PanicError) Unwrap() error {
	err, _ := e.Value.(error)
	return err
}

// catch ends the run with a panic of a function that call has called. It is to be deferred.
func (c *Cluster) catch() {
	if c.called == "" {
		return
	}
	value := recover()
	if value == nil && (c.called == anEdit || c.broken != nil) { // a function of At has recovered from it
		return
	}
	if value == nil {
		value = "it has ended its goroutine, as t.FailNow does"
	}
	c.halfDone(value, c.called)
	c.failure = c.broken
}

// halfDone makes the cluster refuse further use after a panic of a function that it has called.
func (c *Cluster) halfDone(value any, during string) {
	e := &PanicError{At: c.now, During: during, Object: c.decided, Value: value, Stack: debug.Stack(), Seed: c.cfg.Seed}
	if during == aWorkload && c.asked != nil {
		e.Pod, e.Container = c.asked.Namespace+"/"+c.asked.Pod, c.asked.Container
	}
	c.broken = e
}

// passOn lets a panic in a change of the caller's go on to the caller. It is to be deferred.
func (c *Cluster) passOn() {
	if c.serving || c.called == "" || c.called == anEdit {
		return // serve catches it, or there is none, or nothing has changed
	}
	if value := recover(); value != nil {
		c.halfDone(value, c.called)
		panic(value)
	}
}
