package events

import (
	"fmt"
	"time"

	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/internal/k8s/correlate"
)

// history generates a random sequence of calls to an event recorder. It avoids the two cases in which package
// correlate is documented to differ from client-go: it uses far fewer keys than the 4,096 that client-go remembers,
// and it stops repeating messages once client-go would forget them at random (see group).
type history struct {
	at     time.Duration
	groups map[string]*group
	fresh  int
}

// group holds the messages reported for one object, source, type and reason. Once client-go knows ten
// messages, it forgets one at random, so its handling of a repeat becomes unpredictable. From then on
// the group gets only new messages, until client-go has forgotten them all.
type group struct {
	said map[string]bool
	last time.Duration
}

// tick is the resolution of the generated event times. It is coarse because client-go's token bucket refills at
// float32(1/300) tokens a second, which makes each token 7 µs early.
const tick = 100 * time.Millisecond

// gap returns a random time between two reports. It is usually short, so that rate limits are reached,
// and otherwise often close to one of the correlator's time limits.
func gap(t *rapid.T) time.Duration {
	if rapid.IntRange(0, 19).Draw(t, "pause") < 19 {
		return ticks(tick, time.Second).Draw(t, "gap")
	}
	return pauses.Draw(t, "gap")
}

var pauses = rapid.OneOf(
	around(correlate.Refill), around(correlate.Refill),
	around(2*correlate.Refill), around(correlate.Window),
	ticks(tick, 20*time.Minute),
	around(correlate.Burst*correlate.Refill),
)

func ticks(least, most time.Duration) *rapid.Generator[time.Duration] {
	return rapid.Map(rapid.Int64Range(int64(least/tick), int64(most/tick)),
		func(n int64) time.Duration { return time.Duration(n) * tick })
}

func around(d time.Duration) *rapid.Generator[time.Duration] { return ticks(d-tick, d+tick) }

// next generates the next report.
func (h *history) next(t *rapid.T) report {
	h.at += gap(t)
	r := report{
		at:        h.at,
		object:    mostly(t, "object", "a", "b"),
		source:    mostly(t, "source", "kubelet", "job-controller"),
		kind:      mostly(t, "type", "Normal", "Warning"),
		reason:    mostly(t, "reason", "Created", "BackOff"),
		fieldPath: mostly(t, "field path", "", "spec.containers{x}"),
	}
	r.message = h.message(t, fmt.Sprint(r.object, r.source, r.kind, r.reason))
	return r
}

// mostly returns usual seven times out of eight, so that many reports fall into the same group.
func mostly(t *rapid.T, label, usual, other string) string {
	if rapid.IntRange(0, 7).Draw(t, label) < 7 {
		return usual
	}
	return other
}

// message returns the next random message for the group with the given key.
func (h *history) message(t *rapid.T, key string) string {
	g := h.groups[key]
	if g == nil || h.at-g.last > correlate.Window {
		g = &group{said: map[string]bool{}}
		h.groups[key] = g
	}
	g.last = h.at
	message := fmt.Sprint("message ", rapid.IntRange(0, 11).Draw(t, "message"))
	if len(g.said) >= correlate.MaxSimilar {
		h.fresh++
		message = fmt.Sprint("new message ", h.fresh)
	}
	g.said[message] = true
	return message
}
