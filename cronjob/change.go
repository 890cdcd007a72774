package cronjob

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/field"
)

// Change is the controller's reaction to an update of a CronJob. The zero value
// means that there is nothing to do.
type Change struct {
	// Sync is true if the CronJob must be synced, and After is the delay before
	// that sync. Do not cancel a sync that is already queued for an earlier
	// time. That sync will use the new spec.
	Sync  bool
	After time.Duration
	// Events lists the events to record on the CronJob.
	Events []jobsim.EventNote
}

// Changed returns how to react when a CronJob's spec or status is updated from
// old to cj at time now (upstream: updateCronJob). Pass nil as old for a
// creation, or as cj for a deletion. Both cause an immediate sync.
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
