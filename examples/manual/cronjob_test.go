package demo

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestCronJob(t *testing.T) {
	run := workload.MustParseRun
	hourly := cronjob.New("backup", "0 * * * *", job.New("backup", "restic"))
	nightly := cronjob.New("backup", "30 2 * * *", job.New("backup", "restic")).WithTimeZone("Europe/Berlin")
	slow := sim.Config{Workload: run("succeed after 90m")}
	outage := sim.Config{Steps: []sim.Step{
		{At: 50 * time.Minute, Do: (*sim.Cluster).StopCronJobController},
		{At: 70 * time.Minute, Do: (*sim.Cluster).StartCronJobController},
	}}
	spring := sim.Config{Start: time.Date(2026, time.March, 29, 0, 0, 0, 0, time.UTC)}
	second := hourly.JobName(sim.DefaultStart.Add(2 * time.Hour))
	oneFails := sim.Config{Workload: workload.PerJob(map[string]workload.Workload{second: run("fail"), "backup": run("succeed")})}
	for name, test := range map[string]struct {
		cronJob *cronjob.CronJob
		config  sim.Config
		want    string // how each scheduled time's Job ends, or why it gets none
	}{
		"Allow":       {hourly, slow, "Complete Complete Complete Unfinished"},
		"Forbid":      {hourly.WithConcurrencyPolicy(cronjob.ForbidConcurrent), slow, "Complete Complete Forbidden Unfinished"},
		"Replace":     {hourly.WithConcurrencyPolicy(cronjob.ReplaceConcurrent), slow, "Replaced Replaced Replaced Unfinished"},
		"deadline":    {hourly.WithStartingDeadlineSeconds(60), outage, "MissedDeadline Complete Complete Complete"},
		"summer time": {nightly, spring, "LeftOut"},
		"one failure": {hourly, oneFails, "Complete Failed Complete Complete"},
	} {
		t.Run(name, func(t *testing.T) {
			slots := simtest.Slots(t, simtest.New(t, test.config, test.cronJob), 5*time.Hour)
			var got []string
			for _, s := range slots {
				got = append(got, cmp.Or(string(s.Result), string(s.Outcome)))
			}
			if strings.Join(got, " ") != test.want {
				t.Errorf("got %q, want %s", slots, test.want)
			}
		})
	}
}
