package forecast_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

const inUTC = "It has no spec.timeZone, so its schedule is taken to be in UTC."

func TestReportSaysWhenItAssumesUTC(t *testing.T) {
	for name, test := range map[string]struct {
		cronJob testCronJob
		want    bool
	}{
		"an hour":                {testCronJob{schedule: "0 11 * * *"}, true},
		"a weekday":              {testCronJob{schedule: "30 * * * 1-5"}, true},
		"daily":                  {testCronJob{schedule: "@daily"}, true},
		"an overdue first run":   {testCronJob{schedule: "0 9 * * *", age: 7200}, true},
		"only a minute":          {testCronJob{schedule: "30 */1 ? * *"}, false},
		"hourly":                 {testCronJob{schedule: "@hourly"}, false},
		"an interval":            {testCronJob{schedule: "@every 24h"}, false},
		"a time zone":            {testCronJob{schedule: "0 11 * * *", spec: "timeZone: Etc/UTC"}, false},
		"a zone in the schedule": {testCronJob{schedule: "CRON_TZ=Asia/Tokyo 0 11 * * *"}, false},
		"suspended":              {testCronJob{schedule: "0 11 * * *", spec: "suspend: true"}, false},
		"a run in another zone":  {testCronJob{schedule: "0 11 * * *", status: lastRun(0)}, false},
	} {
		report := read(t, forecast.Options{Now: at(600)}, test.cronJob.yaml()).String()
		assert.Equal(t, test.want, strings.Contains(report, inUTC), "%s: %s", name, report)
	}
}

func TestHealthyDailyCronJobsShareALine(t *testing.T) {
	const zone, both = "timeZone: Etc/UTC", "2 CronJobs are on schedule: c (next at 11:00:00), d (next at 12:00:00)."
	for spec, want := range map[string]string{zone: both, "": both + " A schedule without spec.timeZone is taken to be in UTC."} {
		first := testCronJob{schedule: "0 11 * * *", spec: zone}.yaml()
		second := strings.Replace(testCronJob{schedule: "0 12 * * *", spec: spec}.yaml(), "name: c", "name: d", 1)
		got, _, _ := strings.Cut(read(t, forecast.Options{Now: at(600)}, first+second).String(), "\n\n")
		assert.Equal(t, want, got)
	}
}
