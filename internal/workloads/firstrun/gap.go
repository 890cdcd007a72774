package firstrun

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// ShortestGap returns the CronJob's first scheduled time after start that has the least time until the next, and
// that time. It returns zero values if cron is nil, or if there are no two scheduled times.
func ShortestGap(rules cronjob.Controller, cron *cronjob.CronJob, start time.Time) (due time.Time, gap time.Duration) {
	const (
		within = 2 * 366 * 24 * time.Hour
		most   = 400 // enough for each hour of a day, and for the clock changes that a daily schedule meets
	)
	// No run is lost if Forbid delays or skips the duplicate that a clock change causes.
	withRepeated := cron != nil && cron.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent
	end := start.Add(within + time.Nanosecond) // so that a run at the very end counts
	times := scheduled(rules, cron, start, end, most, withRepeated)
	for i := 1; i < len(times); i++ {
		if between := times[i].Sub(times[i-1]); gap == 0 || between < gap {
			due, gap = times[i-1], between
		}
	}
	return due, gap
}

// ReplacedAfter returns the least time that a Job of o has until concurrencyPolicy Replace deletes it. It returns 0
// if o is not a CronJob with that policy, or if it is suspended.
func ReplacedAfter(rules cronjob.Controller, o jobsim.Object, start time.Time) time.Duration {
	cron, _ := o.(*cronjob.CronJob)
	if cron == nil || cron.Spec.ConcurrencyPolicy != cronjob.ReplaceConcurrent || field.ValueOr(cron.Spec.Suspend, false) {
		return 0
	}
	_, gap := ShortestGap(rules, cron, start)
	return gap
}
