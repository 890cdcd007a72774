package cronjob

import (
	"errors"
	"math"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// maxMissed is the number of scheduled times that a CronJob may miss without a warning event.
const maxMissed = 100

// errNoTimeBetween is upstream's error for a schedule that never fires.
var errNoTimeBetween = errors.New("time difference between two schedules is less than 1 second")

// due holds the fields of a CronJob that determine which scheduled times are due.
type due struct {
	schedule Schedule
	// Only scheduled times after earliest are considered.
	earliest                time.Time
	startingDeadlineSeconds *int64
}

func dueOf(c *CronJob, s Schedule) due {
	return due{schedule: s, earliest: c.earliestTime(), startingDeadlineSeconds: c.Spec.StartingDeadlineSeconds}
}

// recent holds the latest and the next scheduled time, as found by mostRecentScheduleTime.
type recent struct {
	earliest time.Time // only scheduled times after this time were considered
	slot     time.Time // the latest scheduled time that is due, or zero if there is none
	next     time.Time // the first upcoming scheduled time, or zero if it was not computed
	missed   int64     // the estimated number of scheduled times that are due, or 0 if there is at most one
}

// mostRecentScheduleTime returns the latest scheduled time that is not after now. Like upstream, it
// takes the gap between the first two missed times as the schedule's period, and uses that period
// to skip ahead. For an unevenly spaced schedule, it may skip past now and find nothing.
func (d due) mostRecentScheduleTime(now time.Time, withDeadline bool) (recent, error) {
	r := recent{earliest: d.earliest}
	if withDeadline && d.startingDeadlineSeconds != nil {
		deadline := now.Add(-apitime.Seconds(*d.startingDeadlineSeconds))
		if deadline.After(r.earliest) {
			r.earliest = deadline
		}
	}
	t1 := d.schedule.next(r.earliest)
	t2 := d.schedule.next(t1)
	switch {
	case now.Before(t1):
		r.next = t1
		return r, nil
	case now.Before(t2):
		r.slot, r.next = t1, t2
		return r, nil
	}
	// t1 is zero if the schedule does not fire within five years. Upstream then usually computes a
	// gap of zero and returns this error too. The exception is a schedule for 29 February when leap
	// years are eight years apart, as seen from 2097: upstream computes a positive gap and never
	// returns.
	between := int64(t2.Sub(t1).Round(time.Second).Seconds())
	if t1.IsZero() || between < 1 {
		return r, errNoTimeBetween
	}
	missed := int64(now.Sub(t1).Seconds())/between + 1
	slot, ok := d.schedule.lastUntil(now, startOfSearch(t1, now, missed, between))
	if !ok {
		return r, errNoTimeBetween
	}
	r.slot, r.missed = slot, missed
	return r, nil
}

// startOfSearch estimates the second-latest scheduled time before now, for a schedule that fires
// every between seconds from t1. If now is more than 292 years after t1, which overflows a
// Duration, it counts back from now instead.
func startOfSearch(t1, now time.Time, missed, between int64) time.Time {
	if now.Sub(t1) == math.MaxInt64 {
		return now.Add(-2 * apitime.Seconds(between))
	}
	return t1.Add(apitime.Seconds((missed - 1 - 1) * between))
}

// lastUntil returns the last scheduled time in (t, now], or zero if there is none. ok is false if
// the cron library gets stuck at one time (see [Schedule.Next]). Upstream loops forever in that
// case.
func (s Schedule) lastUntil(now, t time.Time) (last time.Time, ok bool) {
	for {
		slot := s.next(t)
		switch {
		case slot.IsZero() || slot.After(now):
			return last, true
		case !slot.After(t):
			return time.Time{}, false
		}
		t, last = slot, slot
	}
}

// nextScheduleTimeDuration returns the delay until the CronJob's next sync, which is delta after
// the next scheduled time. The result is negative if the schedule never fires again.
func (d due) nextScheduleTimeDuration(now time.Time, delta time.Duration) time.Duration {
	r, err := d.mostRecentScheduleTime(now, false)
	next := r.next
	switch {
	case !next.IsZero():
	case err != nil || r.slot.IsZero():
		next = d.schedule.next(now)
	default:
		next = d.schedule.next(r.slot)
	}
	return next.Add(delta).Sub(now)
}
