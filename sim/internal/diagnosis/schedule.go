package diagnosis

import (
	"regexp"
	"strings"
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

// DueAfterEdit returns the only run that is overdue, if the last run is off the schedule although the time zone
// is known, which shows an edit. Otherwise it returns zero.
func (s *CronSnapshot) DueAfterEdit() time.Time {
	if s.Obstacle.Kind != AwaitsNextSync || s.usesLocalZone() || s.isInterval() {
		return time.Time{}
	}
	wasEdited := s.Generation != 1 && !s.Last.IsZero() && !s.isScheduled(s.Last)
	if due := s.due.DueAt(s.now); wasEdited && due.Equal(s.Schedule.Next(s.Last)) {
		return due
	}
	return time.Time{}
}

// AssumesUTC reports whether the schedule names an hour or a day, but no time zone.
func (s *CronSnapshot) AssumesUTC() bool {
	return s.usesLocalZone() && !everyHour.MatchString(s.Spec.Schedule)
}

var everyHour = regexp.MustCompile(`@hourly|\S(\s+[*?](/1)?){4}\s*$`)

// usesLocalZone reports whether the controller reads the schedule in its own time zone.
func (s *CronSnapshot) usesLocalZone() bool {
	return s.Spec.TimeZone == nil && !strings.Contains(s.Spec.Schedule, "TZ=") && !s.isInterval()
}

func (s *CronSnapshot) isInterval() bool { return strings.Contains(s.Spec.Schedule, "@every") }
