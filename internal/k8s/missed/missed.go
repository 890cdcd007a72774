// Package missed reports whether the CronJob controller can still catch up on a missed run.
//
// The controller estimates the latest missed time from the gap between the first two. During a pause of
// an uneven schedule, such as the night after office hours, it may therefore find no missed time at all.
package missed

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// Runs are the scheduled times of a CronJob since its latest Job.
type Runs struct {
	// Controller gives the time zone if Spec has none.
	Controller cronjob.Controller
	// Spec gives the schedule and its starting deadline.
	Spec *cronjob.Spec
	// Since is the scheduled time of the latest Job, or the CronJob's creation time if it has had no Job.
	Since time.Time
}

// FoundAt reports whether a sync at the given time finds a run to start.
func (r Runs) FoundAt(now time.Time) bool { return !r.DueAt(now).IsZero() }

// DueAt returns the scheduled time of the run that a sync at the given time starts, or zero if there is none.
func (r Runs) DueAt(now time.Time) time.Time {
	plan := r.Controller.Plan(cronjob.Observation{CronJob: r.cronJob(), Now: now})
	if decision := plan.Findings.SlotDecision; decision.Outcome == cronjob.SlotRuns {
		return decision.Slot
	}
	return time.Time{}
}

// CanCatchUp reports whether a sync between now and the next scheduled time can find a run to start.
func (r Runs) CanCatchUp(now time.Time) bool {
	if r.FoundAt(now) {
		return true
	}
	schedule, err := r.Controller.Schedule(r.cronJob())
	if err != nil || r.Spec.StartingDeadlineSeconds == nil {
		return false
	}
	// The estimate changes whenever the oldest missed time passes its deadline.
	deadline := apitime.Seconds(*r.Spec.StartingDeadlineSeconds)
	next := schedule.Next(now)
	for at := now; ; {
		expiry := schedule.Next(at.Add(-deadline)).Add(deadline)
		if !expiry.After(at) || !expiry.Before(next) {
			return false
		}
		if r.FoundAt(expiry) {
			return true
		}
		at = expiry
	}
}

// cronJob returns a CronJob with only the fields that decide which time is due.
func (r Runs) cronJob() *cronjob.CronJob {
	return &cronjob.CronJob{
		Spec:   cronjob.Spec{Schedule: r.Spec.Schedule, TimeZone: r.Spec.TimeZone, StartingDeadlineSeconds: r.Spec.StartingDeadlineSeconds},
		Status: cronjob.Status{LastScheduleTime: &r.Since},
	}
}
