package forecast_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/forecast"
)

// A daily CronJob last ran at 06:00. It is now 10:10, and its schedule has another hour.
func TestRunThatAnEditMadeDue(t *testing.T) {
	const six, due = -4 * 3600, "If the schedule was edited, the run of 08:00:00 is still due"
	for name, test := range map[string]struct {
		hour, generation int
		spec             string
		isRunning        bool
		want, not        string // regular expressions
	}{
		"a later hour":        {hour: 8, generation: 2, want: due + `.*next sync.*\n.*2026-03-03 08:00:00 .*unless the run of 08:00:00 starts first`},
		"no generation":       {hour: 8, want: due},
		"an earlier hour":     {hour: 4, generation: 2, want: "starts its next Job at 2026-03-03 04:00:00", not: "due|starts first"},
		"an hour to come":     {hour: 11, generation: 2, want: "starts its next Job at 11:00:00", not: "due"},
		"past the deadline":   {hour: 8, generation: 2, spec: "startingDeadlineSeconds: 600", want: "Unless the schedule was edited", not: "due"},
		"within the deadline": {hour: 8, generation: 2, spec: "startingDeadlineSeconds: 10800", want: due + ".*skipped if it has not started by 11:00:00"},
		"never edited":        {hour: 8, generation: 1, want: "never edited, so the controller probably uses another time zone", not: "due|starts first"},
		"a known time zone":   {hour: 8, generation: 2, spec: "timeZone: Etc/UTC", want: "is overdue", not: "still due"},
		"suspended":           {hour: 8, generation: 2, spec: "suspend: true", want: "is suspended", not: "due"},
		"Forbid, and idle":    {hour: 8, generation: 2, spec: "concurrencyPolicy: Forbid", want: due + ".*next sync"},
		"Allow, and running":  {hour: 8, generation: 2, isRunning: true, want: due + ".*next sync"},
		"Forbid, and running": {
			hour: 8, generation: 2, spec: "concurrencyPolicy: Forbid", isRunning: true,
			want: due + ", and can start as soon as the current Job has finished",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := testCronJob{schedule: fmt.Sprintf("0 %d * * *", test.hour), age: 86400, meta: fmt.Sprint("generation: ", test.generation), spec: test.spec}
			c.status = lastRun(six)
			last := testJob{created: six, succeeded: 1, status: completeAt(six + 20)}.runAt(six)
			if test.isRunning {
				c.status, last = activeRun(six), testJob{created: six, pods: pods(runningPod(six))}.runAt(six)
			}
			text := paragraph(read(t, forecast.Options{Now: at(600)}, c.yaml()+last).CronJobs[0].Explanation, "")
			assert.Regexp(t, test.want, text)
			if test.not != "" {
				assert.NotRegexp(t, test.not, text)
			}
		})
	}
}

// After an edit of the schedule, the report calls a run due if, and only if, the next change of the CronJob starts that run.
func TestDueRunStartsWithTheNextChange(t *testing.T) {
	dueRun := regexp.MustCompile(`the run of (\S+) is still due`)
	seen := map[bool]int{}
	for seed := range slow.Sample(40, 400) {
		r := rand.New(rand.NewPCG(seed, 5))
		cj := cronjob.New("c", "0 6 * * *", job.New("j", "busybox:1"))
		if r.IntN(2) == 0 {
			cj.Spec.StartingDeadlineSeconds = new(60 + r.Int64N(30000))
		}
		c := clusterAfter(t, cj, "succeed", time.Duration(31+r.IntN(16))*time.Hour)
		schedule := fmt.Sprintf("30 %d,%d * * *", r.IntN(24), r.IntN(24))
		require.NoError(t, c.UpdateCronJob("", "c", func(cj *cronjob.CronJob) { cj.Spec.Schedule = schedule }))
		require.NoError(t, c.RunFor(10*time.Minute))
		before, report := *c.CronJob("default", "c").Status.LastScheduleTime, forecastWithoutPods(t, c).String()

		require.NoError(t, c.UpdateCronJob("", "c", func(cj *cronjob.CronJob) { cj.Annotations = map[string]string{"a": "b"} }))
		require.NoError(t, c.RunFor(time.Second))
		var started, named string
		if last := c.CronJob("default", "c").Status.LastScheduleTime; last.After(before) {
			started = last.Format(time.TimeOnly)
		}
		if m := dueRun.FindStringSubmatch(report); m != nil {
			named = m[1]
		}
		assert.Equal(t, started, named, "seed %d, %s:\n%s", seed, schedule, report)
		seen[started != ""]++
	}
	assert.Len(t, seen, 2)
}
