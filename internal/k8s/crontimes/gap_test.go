package crontimes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

var newYear = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func replacing(schedule, zone string) *cronjob.CronJob {
	cron := cronjob.New("backup", schedule, job.New("main", "app:1"))
	cron.Spec.ConcurrencyPolicy, cron.Spec.TimeZone = cronjob.ReplaceConcurrent, &zone
	return cron
}

func TestReplacedAfter(t *testing.T) {
	const h = time.Hour
	for _, c := range []struct {
		schedule, zone string
		want           Gaps
	}{
		{"0 0,1 * * *", "UTC", Gaps{{h, 366}, {23 * h, 366}}},
		{"0 */12 * * *", "America/New_York", Gaps{{11 * h, 1}, {12 * h, 730}, {13 * h, 1}}},
		{"* * * * *", "Europe/Berlin", Gaps{{time.Minute, 366 * 24 * 60}}},
		{"@yearly", "UTC", Gaps{{365 * 24 * h, 1}, {366 * 24 * h, 1}}},
		{"@every 1s", "UTC", Gaps{{59 * time.Second, 1}, {time.Minute, sampleSize - 2}}},
		{"@every 90m", "UTC", Gaps{{90 * time.Minute, sampleSize - 1}}},
		{"0 0 30 2 *", "UTC", nil},
	} {
		assert.Equal(t, c.want, ReplacedAfter(cronjob.Controller{}, replacing(c.schedule, c.zone), newYear), c.schedule)
	}
}

func TestSkippingDaysChangesNoGap(t *testing.T) {
	var rules cronjob.Controller
	for _, zone := range []string{"UTC", "Europe/Berlin", "America/Havana", "America/Santiago", "Australia/Lord_Howe", "Antarctica/Troll", "Africa/Casablanca"} {
		for _, schedule := range []string{"*/30 8-17 * * 1-5", "30 2 * * *", "*/20 0-3,23 * * *", "0 */2 * * 6", "15 * 1,15 * 0", "0 0 1 */3 *"} {
			cron, start := replacing(schedule, zone), newYear.Add(10*time.Hour)
			last := Scheduled(rules, cron, start, start.Add(year), 1)[0]
			want, end := gapCounts{}, last.Add(year)
			for slot := range slotsWithJobs(rules, cron, last, last.Add(twoYears)) {
				if !slot.Repeated {
					want[slot.Time.Sub(last)]++
				}
				if last = slot.Time; !last.Before(end) {
					break
				}
			}
			assert.Equal(t, want, countYear(rules, cron, start), "%s in %s", schedule, zone)
		}
	}
}

func BenchmarkYearOfMinutes(b *testing.B) {
	cron := replacing("* * * * *", "Europe/Berlin")
	for b.Loop() {
		countYear(cronjob.Controller{}, cron, newYear)
	}
}
