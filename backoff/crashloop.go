package backoff

import (
	"math"
	"time"
)

// CrashLoop configures the kubelet's back-off for container restarts or image
// pulls. The zero value is the kubelet's default: 10s, doubling up to 5m.
//
// Keep one [Entry] per container. Call [CrashLoop.Wait] to check whether the
// container may restart. When it restarts, replace its Entry with the result of
// [CrashLoop.Next]. The behavior matches client-go's flowcontrol.Backoff
// without jitter, including the kubelet's regular calls of its GC method.
type CrashLoop struct {
	// Initial is the first delay. If it is 0 or negative, 10s is used. A
	// kubelet with the ReduceDefaultCrashLoopBackOffDecay feature gate uses 1s.
	Initial time.Duration
	// Max is the longest delay. If it is 0 or negative, 5m is used. It
	// corresponds to the kubelet setting
	// crashLoopBackOff.maxContainerRestartPeriod, which allows 1s to 5m. With
	// a longer Max, the back-off does not expire during a wait.
	Max time.Duration
}

// These are the kubelet's default CrashLoopBackOff delays.
const (
	defaultCrashLoopInitial = 10 * time.Second
	defaultCrashLoopMax     = 5 * time.Minute
)

// Entry is the kubelet's back-off state for one container. The zero Entry means
// that the container has never restarted.
type Entry struct {
	// Delay is how long the next restart must wait after the container exits.
	Delay time.Duration
	// Updated is the time of the last restart.
	Updated time.Time
}

// IsZero reports whether e is the zero Entry.
func (e Entry) IsZero() bool { return e == Entry{} }

// Delays returns c as an Exponential, with the defaults applied. If a container
// has restarted n times and fails again, it waits for Delays().After(n). The
// first restart is immediate.
func (c CrashLoop) Delays() Exponential {
	initial, limit := c.Initial, c.Max
	if initial <= 0 {
		initial = defaultCrashLoopInitial
	}
	if limit <= 0 {
		limit = defaultCrashLoopMax
	}
	return Exponential{Initial: min(initial, limit), Max: limit}
}

// CrashLoopReset is how long after a container's last restart its back-off
// expires, even in the middle of a wait. A shorter [CrashLoop.Max] does not
// change it (upstream: HasExpiredFunc of crashLoopBackOff in kubelet.go). The
// image pull back-off also resets after 10 minutes, which is twice its maximum
// delay.
const CrashLoopReset = 10 * time.Minute

// forgotten reports whether the container finished so long after the entry's last update that its
// back-off is reset.
func (e Entry) forgotten(finished time.Time) bool {
	return finished.Sub(e.Updated) > CrashLoopReset
}

// untilExpiry returns the time from now until the kubelet drops the entry (upstream: HandlePodCleanups).
// Exactly CrashLoopReset is enough, because a real node is always a little late.
func (c CrashLoop) untilExpiry(e Entry, now time.Time) time.Duration {
	if c.Max > defaultCrashLoopMax { // no real kubelet has such a setting
		return math.MaxInt64
	}
	return e.Updated.Add(CrashLoopReset).Sub(now)
}

// Wait returns how much longer a container must wait at time now before it
// restarts, or 0 if it may restart. The argument e is the container's back-off
// state, and the argument finished is the time of its last exit. The wait ends
// at the latest [CrashLoopReset] after the last restart.
func (c CrashLoop) Wait(e Entry, finished, now time.Time) time.Duration {
	if e.IsZero() || e.forgotten(finished) {
		return 0
	}
	return max(0, min(e.Delay-now.Sub(finished), c.untilExpiry(e, now)))
}

// Next returns the Entry to store when a container restarts at time now. The
// argument e is the container's current Entry, and the argument finished is the
// time of its last exit. The new delay is c.Initial after the first restart, or
// if the last restart was at least [CrashLoopReset] ago. Otherwise the delay
// doubles, up to c.Max.
func (c CrashLoop) Next(e Entry, finished, now time.Time) Entry {
	delays := c.Delays()
	if e.IsZero() || e.forgotten(finished) || c.untilExpiry(e, now) <= 0 {
		return Entry{Delay: delays.Initial, Updated: now}
	}
	delay := delays.Max
	if e.Delay < delay-e.Delay {
		delay = e.Delay * 2
	}
	return Entry{Delay: delay, Updated: now}
}
