package cronjob

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// Change says what the controller must do after a CronJob is created, updated
// or deleted. See [Controller.Changed]. The zero value means that there is
// nothing to do.
type Change struct {
	// Sync is true if the CronJob must be synced, and After is the delay before
	// that sync. Do not cancel a sync that is already queued for an earlier
	// time, because the queued sync will also use the new spec.
	Sync  bool
	After time.Duration
	// Events lists the events to record on the CronJob.
	Events []jobsim.EventNote
}

// Changed returns when to sync a CronJob that has changed, and which events to
// record (upstream: updateCronJob). The arguments are the CronJob before the
// change, the CronJob after the change, and the current time.
//
// If the CronJob was just created, old must be nil. If it was deleted, cj must
// be nil. In both cases the result asks for an immediate sync.
func (c Controller) Changed(old, cj *CronJob, now time.Time) Change {
	if old == nil || cj == nil {
		return Change{Sync: true}
	}
	if old.Spec.Schedule == cj.Spec.Schedule && field.SamePointer(old.Spec.TimeZone, cj.Spec.TimeZone) {
		return Change{Sync: true}
	}
	schedule, err := c.Schedule(cj)
	if err != nil {
		return Change{Events: []jobsim.EventNote{
			warning("UnParseableCronJobSchedule", "unparseable schedule for cronjob: %s", cj.Spec.Schedule),
		}}
	}
	return Change{Sync: true, After: max(0, dueOf(cj, schedule).nextScheduleTimeDuration(now, c.nextScheduleDelta()))}
}
