package slots

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// outcomes records why slots have no Job. The first sync after a slot decides its outcome. If a
// later sync creates a Job for the slot after all, the follower ignores that outcome.
type outcomes struct {
	// spans holds the decisions in order of time. Consecutive equal decisions are merged.
	spans []span
	// Every slot before the time undecided has an outcome. undecided is zero if all known slots
	// have an outcome. upcoming is the time of the next slot.
	undecided, upcoming time.Time
	// standing is the outcome that applies to all further slots until something changes, or "" if
	// the next sync decides the outcome.
	standing cronjob.SlotOutcome
	// overridden is set if standing no longer depends on the controller.
	overridden bool
	// lastFailure is the time of the latest sync in which a request failed.
	lastFailure time.Time
}

// A span holds the outcome of the slots after the previous span, up to and including the time to.
type span struct {
	to      time.Time
	outcome cronjob.SlotOutcome
}

// expect sets the time of the next slot.
func (o *outcomes) expect(slot time.Time) {
	o.upcoming = slot
	if o.undecided.IsZero() {
		o.undecided = slot
	}
}

// decide sets the outcome of the undecided slots up to and including the time to.
func (o *outcomes) decide(to time.Time, outcome cronjob.SlotOutcome) {
	if o.undecided.IsZero() || to.Before(o.undecided) {
		return
	}
	if last := len(o.spans) - 1; last >= 0 && o.spans[last].outcome == outcome {
		o.spans[last].to = to
	} else {
		o.spans = append(o.spans, span{to, outcome})
	}
	o.undecided = to.Add(1)
}

// catchUp applies the standing outcome, if there is one, to the slots up to now.
func (o *outcomes) catchUp(now time.Time) {
	if o.standing != "" {
		o.decide(now, o.standing)
		o.skipToUpcoming(now)
	}
}

// skipToUpcoming moves undecided to the next slot. All slots up to now must have an outcome.
func (o *outcomes) skipToUpcoming(now time.Time) {
	if o.undecided.IsZero() || o.undecided.After(now.Add(1)) {
		return
	}
	if o.undecided = o.upcoming; !o.upcoming.After(now) {
		o.undecided = time.Time{}
	}
}

// synced records a sync, given its decision, the startingDeadlineSeconds that it used, and the new
// standing outcome.
func (o *outcomes) synced(now time.Time, d cronjob.SlotDecision, deadline *int64, standing cronjob.SlotOutcome) {
	o.catchUp(now)
	if o.overridden {
		return
	}
	o.standing = standing
	if appliesToAll := d.Slot.IsZero() && d.Outcome != ""; !appliesToAll {
		o.decideMissed(now, d.Slot, deadline)
	}
	if d.Outcome == cronjob.SlotFails { // the controller will retry
		o.lastFailure = now
		return
	}
	o.decide(now, d.Outcome)
	o.skipToUpcoming(now)
}

// decideMissed sets the outcomes of the slots that the controller passes over. These are the slots
// before latest, or all slots up to now if latest is zero.
func (o *outcomes) decideMissed(now, latest time.Time, deadline *int64) {
	last := now
	if !latest.IsZero() {
		last = latest.Add(-1)
	}
	o.decide(earlier(o.lastFailure, last), cronjob.SlotFails)
	if deadline != nil {
		expired := last
		if !latest.IsZero() {
			expired = earlier(last, now.Add(-apitime.Seconds(*deadline)-1))
		}
		o.decide(expired, cronjob.SlotMissesDeadline)
	}
	o.decide(last, cronjob.SlotIsSuperseded)
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// controllerStopped clears the outcome that the controller's latest sync set for further slots,
// because the restarted controller syncs again.
func (o *outcomes) controllerStopped(now time.Time) {
	o.catchUp(now)
	if !o.overridden {
		o.standing = ""
	}
}

// override sets the outcome of all later slots, regardless of what the controller decides.
func (o *outcomes) override(now time.Time, outcome cronjob.SlotOutcome) {
	o.catchUp(now)
	o.standing, o.overridden = outcome, true
}

// resume ends an override.
func (o *outcomes) resume(now time.Time) {
	o.catchUp(now)
	o.standing, o.overridden = "", false
}

// of returns the outcome of a slot, or "" if it is undecided. Calls must be in order of time.
func (o *outcomes) of(slot time.Time) cronjob.SlotOutcome {
	for len(o.spans) > 0 && o.spans[0].to.Before(slot) {
		o.spans = o.spans[1:]
	}
	if len(o.spans) == 0 {
		return ""
	}
	return o.spans[0].outcome
}

// fallback returns the outcome of a slot that is still undecided at the end of the run.
func (o *outcomes) fallback(slot time.Time) cronjob.SlotOutcome {
	if o.lastFailure.Before(slot) {
		return outcomeUnseen
	}
	return cronjob.SlotFails
}
