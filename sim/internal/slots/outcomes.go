package slots

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// outcomes records why a CronJob's slots (scheduled times) got no Job. The first sync after a slot
// decides its outcome. The outcome is ignored if a later sync creates a Job for the slot.
type outcomes struct {
	// spans holds the decided outcomes in order of time. Consecutive equal outcomes are merged.
	spans []span
	// undecided is the time from which scheduled times have no outcome yet, or zero if all known
	// times have one. upcoming is the next scheduled time.
	undecided, upcoming time.Time
	// standing is the outcome of all later scheduled times until something changes, or "" if the
	// controller's next sync decides the outcome.
	standing cronjob.SlotOutcome
	// overridden is set if syncs are ignored because the CronJob was deleted or rescheduled.
	overridden bool
	// lastFailure is the time of the latest sync in which a request failed.
	lastFailure time.Time
}

// A span holds the outcome of all scheduled times after the previous span, up to and including to.
type span struct {
	to      time.Time
	outcome cronjob.SlotOutcome
}

// expect records the CronJob's next scheduled time.
func (o *outcomes) expect(slot time.Time) {
	o.upcoming = slot
	if o.undecided.IsZero() {
		o.undecided = slot
	}
}

// decide sets the outcome of the scheduled times that have none yet, up to and including to.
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

// catchUp assigns o.standing, if it is set, to the scheduled times up to now that have no outcome.
func (o *outcomes) catchUp(now time.Time) {
	if o.standing != "" {
		o.decide(now, o.standing)
		o.skipToUpcoming(now)
	}
}

// skipToUpcoming moves o.undecided to the next scheduled time. All times up to now must be decided.
func (o *outcomes) skipToUpcoming(now time.Time) {
	if o.undecided.IsZero() || o.undecided.After(now.Add(1)) {
		return
	}
	o.undecided = o.upcoming
	if !o.upcoming.After(now) {
		o.undecided = time.Time{}
	}
}

// synced records the outcomes that a CronJob sync decided. deadline is startingDeadlineSeconds, and
// standing is the outcome for all later scheduled times, or "".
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

// decideMissed sets the outcomes of the scheduled times that the controller skipped. These are the
// times before latest, or all times up to now if latest is zero.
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

// controllerStopped discards the latest sync's prediction for later scheduled times, because the
// controller decides again when it restarts.
func (o *outcomes) controllerStopped(now time.Time) {
	o.catchUp(now)
	if !o.overridden {
		o.standing = ""
	}
}

// override sets the outcome of all later scheduled times, whatever the controller decides.
func (o *outcomes) override(now time.Time, outcome cronjob.SlotOutcome) {
	o.catchUp(now)
	o.standing, o.overridden = outcome, true
}

// resume undoes override, so that the controller's syncs decide the outcomes again.
func (o *outcomes) resume(now time.Time) {
	o.catchUp(now)
	o.standing, o.overridden = "", false
}

// of returns the outcome of a scheduled time, or "" if undecided. Calls must be in time order.
func (o *outcomes) of(slot time.Time) cronjob.SlotOutcome {
	for len(o.spans) > 0 && o.spans[0].to.Before(slot) {
		o.spans = o.spans[1:]
	}
	if len(o.spans) == 0 {
		return ""
	}
	return o.spans[0].outcome
}
