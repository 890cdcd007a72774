package crontimes

import (
	"maps"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// twoYears holds two runs of a yearly schedule.
const year, twoYears = 366 * 24 * time.Hour, 2 * year

// ShortestGap returns the CronJob's first scheduled time after start that has the least time until the next, and
// that time. It returns zero values if cron is nil, or if there are no two scheduled times.
func ShortestGap(rules cronjob.Controller, cron *cronjob.CronJob, start time.Time) (due time.Time, gap time.Duration) {
	// No run is lost if Forbid delays or skips the duplicate that a clock change causes.
	withRepeated := cron != nil && cron.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent
	const most = 400                             // enough for each hour of a day, and for the clock changes that a daily schedule meets
	end := start.Add(twoYears + time.Nanosecond) // so that a run at the very end counts
	times := scheduled(rules, cron, start, end, most, withRepeated)
	var gaps []time.Duration
	for i := 1; i < len(times); i++ {
		gaps = append(gaps, times[i].Sub(times[i-1]))
	}
	if len(gaps) == 0 {
		return time.Time{}, 0
	}
	gap = slices.Min(gaps)
	return times[slices.Index(gaps, gap)], gap
}

// A Gap is the time from one scheduled run to the next.
type Gap struct {
	// Length is the time between the two scheduled times.
	Length time.Duration
	// Runs is how many of a year's runs are followed by such a gap.
	Runs uint64
}

// Gaps remembers the gaps of each schedule and time zone, because reading a year of a minutely schedule takes long.
// Use it with one controller and one start.
type Gaps map[[2]string][]Gap

// ReplacedAfter returns how long the Jobs of o have, over a year, until concurrencyPolicy Replace deletes them. The
// shortest gap comes first. It returns nil if o is not a CronJob with that policy, or if it is suspended. It leaves
// out a run that a clock change repeats, because the duplicate does its work.
func (known Gaps) ReplacedAfter(rules cronjob.Controller, o jobsim.Object, start time.Time) (gaps []Gap) {
	cron, _ := o.(*cronjob.CronJob)
	if cron == nil || cron.Spec.ConcurrencyPolicy != cronjob.ReplaceConcurrent || field.ValueOr(cron.Spec.Suspend, false) {
		return nil
	}
	key := [2]string{cron.Spec.Schedule, field.ValueOr(cron.Spec.TimeZone, "")}
	if gaps, ok := known[key]; ok {
		return gaps
	}
	slots, err := rules.Slots(cron, cronjob.Interval{From: start, To: start.Add(twoYears + time.Nanosecond)})
	if err != nil { // it never fires
		return nil
	}
	runs := map[time.Duration]uint64{}
	var first, last time.Time
	for slot := range slots {
		switch {
		case slot.Outcome == cronjob.SlotIsLeftOut || slot.Outcome == cronjob.SlotNameIsTaken:
			continue
		case first.IsZero():
			first = slot.Time
		case !slot.Repeated:
			runs[slot.Time.Sub(last)]++
		}
		if last = slot.Time; last.Sub(first) >= year {
			break
		}
	}
	for _, length := range slices.Sorted(maps.Keys(runs)) {
		gaps = append(gaps, Gap{length, runs[length]})
	}
	known[key] = gaps
	return gaps
}
