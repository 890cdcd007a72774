package sim

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// slotReasons is why slots have no Job, by their time: what the first look of the
// controller after a slot decided about it. A later look may still create the Job,
// which then counts instead.
type slotReasons struct {
	// spans are the decisions, in the order of time. Equal ones in a row are one.
	spans []reasonSpan
	// open is a time before which every slot is decided, and coming the next slot;
	// zero: none is known that is not decided.
	open, coming time.Time
	// standing is what the controller has decided about further slots, too: it does
	// not look again before something changes. Empty: it will.
	standing cronjob.SlotOutcome
	// concluded: standing does not depend on the controller any more.
	concluded bool
	// failed is the latest look at which a request failed.
	failed time.Time
}

// reasonSpan is the outcome of the slots up to a time, after those of the span
// before it.
type reasonSpan struct {
	to      time.Time
	outcome cronjob.SlotOutcome
}

// expect is the next slot.
func (s *slotReasons) expect(slot time.Time) {
	s.coming = slot
	if s.open.IsZero() {
		s.open = slot
	}
}

// add decides about the slots up to a time that are not decided.
func (s *slotReasons) add(to time.Time, outcome cronjob.SlotOutcome) {
	if s.open.IsZero() || to.Before(s.open) {
		return
	}
	if last := len(s.spans) - 1; last >= 0 && s.spans[last].outcome == outcome {
		s.spans[last].to = to
	} else {
		s.spans = append(s.spans, reasonSpan{to, outcome})
	}
	s.open = to.Add(1)
}

// reach decides about the slots up to now if the controller need not look.
func (s *slotReasons) reach(now time.Time) {
	if s.standing != "" {
		s.add(now, s.standing)
		s.skip(now)
	}
}

// skip goes on to the next slot where all up to now are decided.
func (s *slotReasons) skip(now time.Time) {
	if s.open.IsZero() || s.open.After(now.Add(1)) {
		return
	}
	if s.open = s.coming; !s.coming.After(now) {
		s.open = time.Time{}
	}
}

// look is a look of the controller, with its decision, the startingDeadlineSeconds
// by which it went, and what is standing from then on.
func (s *slotReasons) look(now time.Time, v cronjob.SlotDecision, deadline *int64, standing cronjob.SlotOutcome) {
	s.reach(now)
	if s.concluded {
		return
	}
	s.standing = standing
	isOfAll := v.Slot.IsZero() && v.Outcome != ""
	if !isOfAll {
		s.miss(now, v.Slot, deadline)
	}
	if v.Outcome == cronjob.SlotFails { // it is tried again
		s.failed = now
		return
	}
	s.add(now, v.Outcome)
	s.skip(now)
}

// miss decides about the slots before the latest that is due, zero: about all that
// have come. The controller leaves them out.
func (s *slotReasons) miss(now, latest time.Time, deadline *int64) {
	last := now
	if !latest.IsZero() {
		last = latest.Add(-1)
	}
	s.add(earlier(s.failed, last), cronjob.SlotFails)
	if deadline != nil {
		over := last
		if !latest.IsZero() {
			over = earlier(last, now.Add(-apitime.Seconds(*deadline)-1))
		}
		s.add(over, cronjob.SlotMissesDeadline)
	}
	s.add(last, cronjob.SlotIsSuperseded)
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// stop is a controller that goes down: the next one looks anew.
func (s *slotReasons) stop(now time.Time) {
	s.reach(now)
	if !s.concluded {
		s.standing = ""
	}
}

// conclude is a change after which the controller does not look for the slots any
// more.
func (s *slotReasons) conclude(now time.Time, outcome cronjob.SlotOutcome) {
	s.reach(now)
	s.standing, s.concluded = outcome, true
}

// resume is the end of that.
func (s *slotReasons) resume(now time.Time) {
	s.reach(now)
	s.standing, s.concluded = "", false
}

// of is the outcome of a slot without a Job; empty: it is not decided. The slots
// are asked for in their order.
func (s *slotReasons) of(slot time.Time) cronjob.SlotOutcome {
	for len(s.spans) > 0 && s.spans[0].to.Before(slot) {
		s.spans = s.spans[1:]
	}
	if len(s.spans) == 0 {
		return ""
	}
	return s.spans[0].outcome
}

// withoutLook is the outcome of a slot that is not decided at the end of the run.
func (s *slotReasons) withoutLook(slot time.Time) cronjob.SlotOutcome {
	if s.failed.Before(slot) {
		return SlotIsUnseen
	}
	return cronjob.SlotFails
}
