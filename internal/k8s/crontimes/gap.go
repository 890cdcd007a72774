package crontimes

import (
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/zones"
)

// twoYears holds two runs of a yearly schedule.
const year, twoYears = 366 * 24 * time.Hour, 2 * year

// sampleSize runs are enough for each hour of a day, and for the clock changes that a daily schedule meets.
const sampleSize = 400

// ShortestGap returns the CronJob's first scheduled time after start that has the least time until the next, and
// that time. It returns zero values if cron is nil, or if there are no two scheduled times.
func ShortestGap(rules cronjob.Controller, cron *cronjob.CronJob, start time.Time) (due time.Time, gap time.Duration) {
	// No run is lost if Forbid delays or skips the duplicate that a clock change causes.
	withRepeated := cron != nil && cron.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent
	end := start.Add(twoYears + time.Nanosecond) // so that a run at the very end counts
	times := scheduled(rules, cron, start, end, sampleSize, withRepeated)
	gaps := between(times)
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
	// Runs is how many runs are followed by such a gap.
	Runs uint64
}

// Gaps lists the distinct gaps of a schedule, with the shortest first.
type Gaps []Gap

// Shortest returns the length of the shortest gap, or 0 if there is none.
func (gaps Gaps) Shortest() time.Duration {
	if len(gaps) == 0 {
		return 0
	}
	return gaps[0].Length
}

// Longest returns the length of the longest gap, or 0 if there is none.
func (gaps Gaps) Longest() time.Duration {
	if len(gaps) == 0 {
		return 0
	}
	return gaps[len(gaps)-1].Length
}

// Runs returns the number of runs that the gaps describe.
func (gaps Gaps) Runs() (n uint64) {
	for _, gap := range gaps {
		n += gap.Runs
	}
	return n
}

// ReplacedAfter returns how long the Jobs of o have, over a year, until concurrencyPolicy Replace deletes them. It
// returns nil if o is not a CronJob with that policy, or if it is suspended. It leaves out a run that a clock change
// repeats, because the duplicate does its work. The caller must not modify the result.
func ReplacedAfter(rules cronjob.Controller, o jobsim.Object, start time.Time) Gaps {
	cron, _ := o.(*cronjob.CronJob)
	if cron == nil || cron.Spec.ConcurrencyPolicy != cronjob.ReplaceConcurrent || field.ValueOr(cron.Spec.Suspend, false) {
		return nil
	}
	schedule, err := rules.Schedule(cron)
	if err != nil {
		return nil
	}
	key := gapsKey{schedule.String(), schedule.Location().String(), start.Unix()}
	gaps, isKnown := knownGaps.Load(key)
	if !isKnown {
		bare := &cronjob.CronJob{Spec: cronjob.Spec{Schedule: cron.Spec.Schedule, TimeZone: cron.Spec.TimeZone}}
		gaps = gapsOf(rules, bare, start)
		knownGaps.Store(key, gaps)
	}
	return gaps.(Gaps)
}

// knownGaps maps a gapsKey to its Gaps. Many CronJobs share a schedule, and a sweep asks again for each setting.
var knownGaps sync.Map

type gapsKey struct {
	schedule, zone string
	start          int64
}

// gapsOf returns the gaps of the CronJob's schedule from start on.
func gapsOf(rules cronjob.Controller, cron *cronjob.CronJob, start time.Time) (gaps Gaps) {
	runs := gapCounts{}
	if strings.Contains(cron.Spec.Schedule, "@every") { // such a schedule does not follow the calendar
		for _, length := range between(Scheduled(rules, cron, start, start.Add(twoYears+time.Nanosecond), sampleSize)) {
			runs[length]++
		}
	} else {
		runs = countYear(rules, cron, start)
	}
	for _, length := range slices.Sorted(maps.Keys(runs)) {
		gaps = append(gaps, Gap{length, runs[length]})
	}
	return gaps
}

// gapCounts maps the length of a gap to the number of runs that it follows.
type gapCounts map[time.Duration]uint64

// countYear counts the gaps that follow the runs of one year, from the first run after start. A minutely schedule has
// half a million runs, so countYear reads only the first of several days that are alike.
func countYear(rules cronjob.Controller, cron *cronjob.CronJob, start time.Time) gapCounts {
	// count adds up to n gaps, from the run at last to the runs before end. It returns the latest of those runs.
	count := func(counts gapCounts, last, end time.Time, n int) time.Time {
		for slot := range slotsWithJobs(rules, cron, last, end) {
			if !slot.Repeated {
				counts[slot.Time.Sub(last)]++
			}
			last = slot.Time
			if n--; n == 0 {
				break
			}
		}
		return last
	}
	first := Scheduled(rules, cron, start, start.Add(twoYears), 1)
	if len(first) == 0 {
		return nil
	}
	total, end := gapCounts{}, first[0].Add(year)
	var day gapCounts      // the gaps within the latest day that was read
	var span time.Duration // from that day's first run to its last
	usualClock := ""       // the time of day of that first run, or "" if a clock change was near
	for run := first[0]; run.Before(end); {
		midnight := time.Date(run.Year(), run.Month(), run.Day()+1, 0, 0, 0, 0, run.Location())
		clock := run.Format(time.TimeOnly)
		if isNearClockChange(run) || midnight.After(end) {
			clock = ""
		}
		if clock == "" || clock != usualClock {
			day, usualClock = gapCounts{}, clock
			span = count(day, run, slices.MinFunc([]time.Time{midnight, end}, time.Time.Compare), math.MaxInt).Sub(run)
		}
		for length, n := range day {
			total[length] += n
		}
		last := run.Add(span)
		if run = count(total, last, last.Add(twoYears), 1); run.Equal(last) {
			break
		}
	}
	return total
}

// isNearClockChange reports whether a clock change may affect the runs on the day of t.
func isNearClockChange(t time.Time) bool {
	const reach = 48 * time.Hour
	_, by := zones.NextShift(t.Add(-reach), t.Add(reach))
	return by != 0
}

// between returns the time from each of the times to the next.
func between(times []time.Time) (gaps []time.Duration) {
	for i := 1; i < len(times); i++ {
		gaps = append(gaps, times[i].Sub(times[i-1]))
	}
	return gaps
}
