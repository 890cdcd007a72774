package firstrun

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// ShortestGap returns the CronJob's first scheduled time after start that has the least time until the next, and
// that time. It returns zero values if cron is nil, or if there are no two scheduled times.
func ShortestGap(rules cronjob.Controller, cron *cronjob.CronJob, start time.Time) (due time.Time, gap time.Duration) {
	// No run is lost if Forbid delays or skips the duplicate that a clock change causes.
	withRepeated := cron != nil && cron.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent
	times, gaps := gapsOf(rules, cron, start, withRepeated)
	if len(gaps) == 0 {
		return time.Time{}, 0
	}
	gap = slices.Min(gaps)
	return times[slices.Index(gaps, gap)], gap
}

// ReplacedAfter returns the least and the most time that a Job of o has until concurrencyPolicy Replace deletes it.
// It returns zeros if o is not a CronJob with that policy, or if it is suspended. It ignores the duplicate that a
// clock change causes, because the duplicate does the work of the run that it replaces.
func ReplacedAfter(rules cronjob.Controller, o jobsim.Object, start time.Time) (least, most time.Duration) {
	cron, _ := o.(*cronjob.CronJob)
	if cron == nil || cron.Spec.ConcurrencyPolicy != cronjob.ReplaceConcurrent || field.ValueOr(cron.Spec.Suspend, false) {
		return 0, 0
	}
	const withRepeated = false
	_, gaps := gapsOf(rules, cron, start, withRepeated)
	if len(gaps) == 0 {
		return 0, 0
	}
	return slices.Min(gaps), slices.Max(gaps)
}

// gapsOf returns the CronJob's first scheduled times after start, and the time from each of them to the next.
func gapsOf(rules cronjob.Controller, cron *cronjob.CronJob, start time.Time, withRepeated bool) (times []time.Time, gaps []time.Duration) {
	const (
		within = 2 * 366 * 24 * time.Hour
		most   = 400 // enough for each hour of a day, and for the clock changes that a daily schedule meets
	)
	end := start.Add(within + time.Nanosecond) // so that a run at the very end counts
	times = scheduled(rules, cron, start, end, most, withRepeated)
	for i := 1; i < len(times); i++ {
		gaps = append(gaps, times[i].Sub(times[i-1]))
	}
	return times, gaps
}
