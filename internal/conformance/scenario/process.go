package scenario

import (
	"fmt"
	"time"
)

// Process describes how a controller's process misbehaves: it may see changes late, or crash. The zero value is a
// healthy controller.
type Process struct {
	// Lag is the delay before the controller sees a change.
	Lag time.Duration
	// Crash, if not nil, makes the controller crash between two writes.
	Crash *Crash
}

func (p Process) String() string { return fmt.Sprintf("{Lag:%s Crash:%+v}", p.Lag, p.Crash) }

// Crash kills a controller at one of its API calls.
type Crash struct {
	// The crash happens at the Number-th call of kind Call, counting from 1.
	Call   Call
	Number int
	// If After is set, the call takes effect before the crash.
	After bool
	// Down is the time until a new controller starts.
	Down time.Duration
}

// crash returns a random controller crash that is triggered by an API call of one of the given kinds.
func (r *random) crash(calls ...Call) *Crash {
	return &Crash{Call: oneOf(r, calls...), Number: 1 + r.IntN(oneOf(r, 2, 5, 12)), After: r.percent(50), Down: r.upTo(90)}
}

// lag returns a random delay for a controller's watch. It may be shorter or longer than the 1s sync batch period.
func (r *random) lag() time.Duration {
	return r.below(oneOf(r, 100*time.Millisecond, time.Second, 3*time.Second, 20*time.Second))
}
