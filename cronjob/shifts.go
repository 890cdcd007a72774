package cronjob

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/zones"
)

// findShift finds the time zone's next clock change after t, such as the start of daylight saving
// time. It stores the time of the change in w.shiftAt and its size in w.shiftBy.
func (w *slotWalk) findShift(t time.Time) {
	w.shiftAt, w.shiftBy = time.Time{}, 0
	if w.schedule.fields != nil {
		w.shiftAt, w.shiftBy = zones.NextShift(t, w.to)
	}
}

// approach moves the iterator past any clock changes before the scheduled time slot. It yields the
// scheduled times that those changes skip, or cause the cron library to miss.
func (w *slotWalk) approach(slot time.Time) {
	w.nearShift = false
	for !w.shiftAt.IsZero() && !w.shiftAt.After(slot) && !w.stopped {
		at, by := w.shiftAt, w.shiftBy
		w.unsettled, w.nearShift = Interval{}, true
		if w.schedule.isAffectedBy(by) {
			w.crossShift(at, by)
		}
		w.findShift(at)
	}
	if w.at.Before(w.unsettled.To) {
		w.nearShift = true
		w.emitPassedOver(slot)
	}
}

func (w *slotWalk) crossShift(at time.Time, by time.Duration) {
	w.repeated = Interval{at, at.Add(-by)}
	if stretch, ok := w.stretchAt(at); ok {
		w.unsettle(at.Add(min(0, by)), stretch)
	}
	before := time.FixedZone(at.Add(-time.Nanosecond).Zone())
	for m := at; m.Before(at.Add(by)); m = m.Add(time.Minute) {
		if clock := m.In(before); w.schedule.matches(clock) {
			w.emit(Slot{Time: clock, Outcome: SlotIsLeftOut})
		}
	}
}

func (w *slotWalk) stretchAt(t time.Time) (zones.Stretch, bool) {
	if w.schedule.fields == nil {
		return zones.Stretch{}, false
	}
	return w.schedule.zone.Stretch(t.Unix())
}

func (w *slotWalk) unsettle(from time.Time, stretch zones.Stretch) {
	if stretch.Shift != 0 {
		w.unsettled = Interval{from, time.Unix(stretch.Settled, 0).In(w.schedule.Location())}
	}
}

// emitPassedOver yields the scheduled times before slot that the cron library misses because of a
// clock change. It checks every minute of w.unsettled, the affected period, and of the next day.
func (w *slotWalk) emitPassedOver(slot time.Time) {
	m := w.unsettled.From
	if w.at.After(m) {
		m = w.at
	}
	end := w.unsettled.To.AddDate(0, 0, 1)
	if slot.Before(end) {
		end = slot
	}
	for m = ceilMinute(m); m.Before(end); m = m.Add(time.Minute) {
		if m.After(w.at) && w.schedule.matches(m) {
			w.emit(Slot{Time: m, Outcome: SlotIsLeftOut, Repeated: w.repeated.contains(m)})
		}
	}
}

func ceilMinute(t time.Time) time.Time {
	if cut := t.Truncate(time.Minute); !cut.Equal(t) {
		return cut.Add(time.Minute)
	}
	return t
}

// isAffectedBy reports whether a clock change of the given size affects the schedule. A change by whole
// hours does not affect a schedule that fires in every hour.
func (s Schedule) isAffectedBy(by time.Duration) bool {
	const everyHour = 1<<24 - 1
	return by != 0 && (s.fields != nil && s.fields.Hour&everyHour != everyHour || by%time.Hour != 0)
}
