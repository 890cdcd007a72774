package scenario

import (
	"fmt"
	"time"
)

// Process is what goes wrong with the process of a controller; zero: nothing.
type Process struct {
	// Lag is how long after a change the controller sees it.
	Lag time.Duration
	// Crash is when it ends between two of its writes; nil: never.
	Crash *Crash
}

func (p Process) String() string { return fmt.Sprintf("{Lag:%s Crash:%+v}", p.Lag, p.Crash) }

// Crash ends a controller at one of its calls.
type Crash struct {
	// Call is the kind of that call, and Number which one of them it is, from 1.
	Call   Call
	Number int
	// After says that the call takes effect.
	After bool
	// Down is how long it takes until another controller runs.
	Down time.Duration
}

// crash returns a random Crash at a call of one of the given kinds.
func (r *random) crash(calls ...Call) *Crash {
	return &Crash{Call: oneOf(r, calls...), Number: 1 + r.IntN(oneOf(r, 2, 5, 12)), After: r.percent(50), Down: r.upTo(90)}
}

// lag returns a random Process.Lag, which may be shorter or longer than the one-second sync batch period.
func (r *random) lag() time.Duration {
	return r.below(oneOf(r, 100*time.Millisecond, time.Second, 3*time.Second, 20*time.Second))
}
