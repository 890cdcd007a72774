package diagnosis

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
)

// A ScheduleEdit is the latest edit of a CronJob's schedule or time zone. The zero value is no edit.
type ScheduleEdit struct {
	at     time.Time
	before cronjob.Schedule
}

// Observe records a change of the CronJob from old, which may be nil, to c.
func (e *ScheduleEdit) Observe(now time.Time, rules cronjob.Controller, old, c *cronjob.CronJob) {
	if old == nil || old.Generation == c.Generation {
		return
	}
	before, errBefore := rules.Schedule(old)
	after, err := rules.Schedule(c)
	if err == nil && (errBefore != nil || !before.Equal(after)) {
		*e = ScheduleEdit{now, before}
	}
}

// MadeDue reports whether a slot exists only because of the edit, and had passed before it. The
// controller applies a new schedule to the whole time since the last Job.
func (e *ScheduleEdit) MadeDue(slot time.Time) bool {
	return slot.Before(e.at) && !e.before.Next(slot.Add(-time.Second)).Equal(slot)
}

// DueIfEdited returns the past scheduled time that can still get a Job if an edit of the schedule, rather than the
// controller's time zone, explains OtherZone. It returns zero if there is no such time.
func (s *CronSnapshot) DueIfEdited() time.Time {
	canStartJobs := s.Obstacle.Kind == "" || s.Obstacle.Kind == AwaitsNextSync || s.Obstacle.Kind == HeldBack
	if !s.OtherZone || s.Generation == 1 || !canStartJobs {
		return time.Time{}
	}
	return s.due.DueAt(s.now)
}
