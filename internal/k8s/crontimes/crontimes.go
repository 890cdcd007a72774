// Package crontimes answers questions about a CronJob's schedule: when it gets Jobs, and how much time lies between them.
package crontimes

import (
	"iter"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
)

// MissesEveryRun reports whether the CronJob's startingDeadlineSeconds is too short even for a healthy controller.
// That is so if it is 0, or shorter than the interval of an "@every" schedule.
func MissesEveryRun(cron *cronjob.CronJob, schedule cronjob.Schedule) bool {
	seconds := cron.Spec.StartingDeadlineSeconds
	if seconds == nil {
		return false
	}
	if strings.Contains(cron.Spec.Schedule, "@every") {
		interval := schedule.Next(time.Unix(0, 0)).Unix()
		return *seconds < interval
	}
	return *seconds == 0
}

// Scheduled returns the first n scheduled times at which the CronJob can get a Job. The times are later
// than start, and the search stops at end. It returns nil if cron is nil or its schedule is unusable.
func Scheduled(rules cronjob.Controller, cron *cronjob.CronJob, start, end time.Time, n int) []time.Time {
	return scheduled(rules, cron, start, end, n, true)
}

// ScheduledOnce is like [Scheduled], but omits the second occurrence of a time that a clock change repeats.
func ScheduledOnce(rules cronjob.Controller, cron *cronjob.CronJob, start, end time.Time, n int) []time.Time {
	return scheduled(rules, cron, start, end, n, false)
}

func scheduled(rules cronjob.Controller, cron *cronjob.CronJob, start, end time.Time, n int, withRepeated bool) (times []time.Time) {
	for slot := range slotsWithJobs(rules, cron, start, end) {
		if len(times) == n {
			break
		}
		if withRepeated || !slot.Repeated {
			times = append(times, slot.Time)
		}
	}
	return times
}

// slotsWithJobs yields the scheduled times after start and before end at which the CronJob can get a Job.
func slotsWithJobs(rules cronjob.Controller, cron *cronjob.CronJob, start, end time.Time) iter.Seq[cronjob.Slot] {
	return func(yield func(cronjob.Slot) bool) {
		justAfterStart := start.Add(time.Nanosecond)
		slots, err := rules.Slots(cron, cronjob.Interval{From: justAfterStart, To: end})
		if err != nil { // there is no CronJob, or it never fires
			return
		}
		for slot := range slots {
			canGetJob := slot.Outcome != cronjob.SlotIsLeftOut && slot.Outcome != cronjob.SlotNameIsTaken
			if canGetJob && !yield(slot) {
				return
			}
		}
	}
}
