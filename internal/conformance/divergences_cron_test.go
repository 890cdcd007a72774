package conformance

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// cronDivergences are minimal CronJob scenarios for edge cases in which jobsim could easily differ from Kubernetes.
var cronDivergences = []struct {
	name  string
	build func(s *scenario.Scenario)
}{
	{"Jobs that a foreground deletion removes at one moment", func(s *scenario.Scenario) {
		s.Behaviors[0].Runs[0].After = 24 * time.Hour
		s.Actions = []scenario.Action{{At: 5*time.Hour + odd, Verb: scenario.DeleteCronForeground}}
	}},
	{"a creation fails for another reason although the name is taken", func(s *scenario.Scenario) {
		s.Faults = []scenario.Fault{{Call: scenario.CreateJob, For: s.Until, Count: 4, After: true, Reason: "InternalError"}}
	}},
	{"a suspended CronJob is looked at when the informers resync", func(s *scenario.Scenario) {
		s.CronJob.Spec.Suspend = to(true)
		s.Behaviors[0].Runs[0].After = 20 * time.Hour
		s.Until = 30 * time.Hour
		s.Actions = []scenario.Action{{At: 130 * time.Minute, Verb: scenario.CreateFromCronJob, N: 1}}
	}},
	// While status updates fail, one Job ends, a second is deleted and a third is created at the same
	// time. The CronJob controller fails three times if it syncs both before and after the Job controller,
	// but twice if it syncs only after. The retry times in the next hour reveal the difference.
	{"how often the CronJob controller fails at the moment of the Job controller", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent
		s.Behaviors[0].Runs[0].After = 173 * time.Minute
		s.Until = 30 * time.Hour
		s.Faults = []scenario.Fault{{Call: scenario.UpdateCronJobStatus, From: 10 * time.Hour, For: 14 * time.Hour, Reason: "Forbidden"}}
	}},
	{"a crash between deleting and replacing a Job", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ReplaceConcurrent
		s.Behaviors[0].Runs[0].After = 24 * time.Hour
		s.CronJobController.Crash = &scenario.Crash{Call: scenario.CreateJob, Number: 2, Down: time.Minute + odd}
	}},
	{"a crash between two deletions from the history", func(s *scenario.Scenario) {
		editedAt(210*time.Minute, `{"spec":{"successfulJobsHistoryLimit":0}}`)(s)
		s.CronJobController.Crash = &scenario.Crash{Call: scenario.RemoveJob, Number: 2, After: true, Down: time.Minute + odd}
	}},
	{"a crash at the creation that follows a warning about missed slots", func(s *scenario.Scenario) {
		s.CronJob.Spec.Schedule = "* * * * *"
		s.Until = 190 * time.Minute
		outage(90*time.Second, 3*time.Hour+30*time.Second)(s)
		s.CronJobController.Crash = &scenario.Crash{Call: scenario.CreateJob, Number: 2, After: true, Down: time.Minute + odd}
	}},
}

func TestCronDivergences(t *testing.T) {
	for _, d := range cronDivergences {
		t.Run(d.name, func(t *testing.T) {
			s := hourly()
			d.build(s)
			_, diff := compare(t, s, nil)
			require.Empty(t, diff)
		})
	}
}

// cronSituations has one scenario for each common question about CronJobs.
var cronSituations = []struct {
	name  string
	build func(s *scenario.Scenario)
}{
	{"a slot that Forbid skipped is made up for when the Job before ends", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent
		s.Behaviors[0].Runs[0].After = 150 * time.Minute
	}},
	{"a slot that Forbid skipped is too late when the Job before ends", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent
		s.CronJob.Spec.StartingDeadlineSeconds = to(int64(600))
		s.Behaviors[0].Runs[0].After = 150 * time.Minute
	}},
	{"the schedule is edited while a wake-up is queued: earlier", editedAt(90*time.Minute, `{"spec":{"schedule":"45 * * * *"}}`)},
	{"the schedule is edited while a wake-up is queued: later", editedAt(90*time.Minute, `{"spec":{"schedule":"0 6 * * *"}}`)},
	{"the schedule is edited to one that never fires and back", func(s *scenario.Scenario) {
		editedAt(90*time.Minute, `{"spec":{"schedule":"0 0 31 2 *"}}`)(s)
		editedAt(5*time.Hour, `{"spec":{"schedule":"*/30 * * * *"}}`)(s)
	}},
	{"the time zone is edited while a wake-up is queued", func(s *scenario.Scenario) {
		s.CronJob.Spec.Schedule = "0 3 * * *"
		editedAt(time.Hour, `{"spec":{"timeZone":"Asia/Kathmandu"}}`)(s)
	}},
	{"clocks are put forward in New York", inNewYork(time.Date(2000, time.April, 2, 0, 0, 0, 0, time.UTC), "30 2 * * *")},
	{"clocks are put forward in New York, each half hour", inNewYork(time.Date(2000, time.April, 2, 0, 0, 0, 0, time.UTC), "*/30 * * * *")},
	{"clocks are put back in New York", inNewYork(time.Date(2000, time.October, 29, 0, 0, 0, 0, time.UTC), "30 1 * * *")},
	{"clocks are put back in New York, each half hour", inNewYork(time.Date(2000, time.October, 29, 0, 0, 0, 0, time.UTC), "*/30 * * * *")},
	{"an outage of less than the deadline", func(s *scenario.Scenario) {
		s.CronJob.Spec.StartingDeadlineSeconds = to(int64(3000))
		outage(110*time.Minute, 150*time.Minute)(s)
	}},
	{"an outage of more than the deadline", func(s *scenario.Scenario) {
		s.CronJob.Spec.StartingDeadlineSeconds = to(int64(600))
		outage(110*time.Minute, 150*time.Minute)(s)
	}},
	{"an outage with a deadline of less than ten seconds", func(s *scenario.Scenario) {
		s.CronJob.Spec.StartingDeadlineSeconds = to(int64(5))
		outage(119*time.Minute, 2*time.Hour+3*time.Second)(s)
	}},
	{"more than 100 slots are missed", func(s *scenario.Scenario) {
		s.CronJob.Spec.Schedule = "* * * * *"
		outage(61*time.Minute, 4*time.Hour)(s)
	}},
	{"more than 100 slots are missed, of which the deadline leaves a few", func(s *scenario.Scenario) {
		s.CronJob.Spec.Schedule = "* * * * *"
		s.CronJob.Spec.StartingDeadlineSeconds = to(int64(300))
		outage(61*time.Minute, 4*time.Hour)(s)
	}},
	{"100 and 101 slots are missed", func(s *scenario.Scenario) {
		s.CronJob.Spec.Schedule = "* * * * *"
		outage(60*time.Minute+30*time.Second, 160*time.Minute+30*time.Second)(s)
		outage(200*time.Minute+30*time.Second, 301*time.Minute+30*time.Second)(s)
	}},
	{"Replace while the Job before takes its time to end", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ReplaceConcurrent
		s.CronJob.Spec.Schedule = "*/20 * * * *"
		s.CronJob.Spec.JobTemplate.Spec.Template.Spec.TerminationGracePeriodSeconds = to(int64(3600))
		s.Behaviors[0].Runs[0].After, s.Behaviors[0].Stop = 24*time.Hour, 50*time.Minute
	}},
	{"suspended over slots and resumed", suspended(nil)},
	{"suspended over slots and resumed within the deadline", suspended(to(int64(7200)))},
	{"suspended over slots and resumed after the deadline", suspended(to(int64(60)))},
	{"a deadline of 0", func(s *scenario.Scenario) { s.CronJob.Spec.StartingDeadlineSeconds = to(int64(0)) }},
	{"an interval that is longer than the deadline", func(s *scenario.Scenario) {
		s.CronJob.Spec.Schedule = "@every 1h"
		s.CronJob.Spec.StartingDeadlineSeconds = to(int64(600))
	}},
	{"an outage of a week", func(s *scenario.Scenario) {
		outage(90*time.Minute, 170*time.Hour)(s)
		s.Until = 173 * time.Hour
	}},
	{"Jobs that overlap", func(s *scenario.Scenario) { s.Behaviors[0].Runs[0].After = 150 * time.Minute }},
	{"no history is kept", func(s *scenario.Scenario) {
		s.CronJob.Spec.SuccessfulJobsHistoryLimit, s.CronJob.Spec.FailedJobsHistoryLimit = to(int32(0)), to(int32(0))
		s.CronJob.Spec.JobTemplate.Spec.BackoffLimit = to(int32(0))
		s.Behaviors = append(s.Behaviors, scenario.Behavior{Runs: []scenario.Run{{After: 7 * time.Second, ExitCode: 1}}})
	}},
	{"the longest name", func(s *scenario.Scenario) { s.CronJob.Name = strings.Repeat("n", 52) }},
	{"Forbid and a Job that is suspended for ever, until it is deleted", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent
		s.CronJob.Spec.JobTemplate.Spec.Suspend = to(true)
		s.Actions = []scenario.Action{{At: 5*time.Hour + odd, Verb: scenario.DeleteLatestJob}}
	}},
	{"the template is edited between two slots", editedAt(90*time.Minute, `{"spec":{"jobTemplate":{"metadata":{"labels":{"a":"b"}},"spec":{"completions":2}}}}`)},
	{"the Job that makes room cannot be deleted", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ReplaceConcurrent
		s.Behaviors[0].Runs[0].After = 24 * time.Hour
		s.Faults = []scenario.Fault{{Call: scenario.RemoveJob, For: s.Until, Skip: 1, Count: 5, Reason: "Timeout"}}
	}},
	{"the Job that makes room cannot be read", func(s *scenario.Scenario) {
		s.CronJob.Spec.ConcurrencyPolicy = cronjob.ReplaceConcurrent
		s.Behaviors[0].Runs[0].After = 24 * time.Hour
		s.Faults = []scenario.Fault{{Call: scenario.ReadJob, For: s.Until, Skip: 1, Count: 3, Reason: "Timeout"}}
	}},
	{"the Job that is gone cannot be looked for", func(s *scenario.Scenario) {
		s.Behaviors[0].Runs[0].After = 24 * time.Hour
		s.Actions = []scenario.Action{{At: 130 * time.Minute, Verb: scenario.DeleteLatestJob}}
		s.Faults = []scenario.Fault{{Call: scenario.ReadJob, For: s.Until, Count: 3, Reason: "InternalError"}}
	}},
	{"the Job that exists already cannot be read", func(s *scenario.Scenario) {
		s.Faults = []scenario.Fault{
			{Call: scenario.CreateJob, For: s.Until, Skip: 1, Count: 1, After: true, Reason: "Timeout"},
			{Call: scenario.ReadJob, For: s.Until, Count: 3, Reason: "Forbidden"},
		}
	}},
	{"the CronJob of a Job made by hand cannot be read", func(s *scenario.Scenario) {
		s.Behaviors[0].Runs[0].After = 90 * time.Minute
		s.Actions = []scenario.Action{{At: 130 * time.Minute, Verb: scenario.CreateFromCronJob, N: 1}}
		s.Faults = []scenario.Fault{{Call: scenario.ReadCronJob, For: s.Until, Count: 3, Reason: "Timeout"}}
	}},
}

func TestCronSituations(t *testing.T) {
	for _, d := range cronSituations {
		t.Run(d.name, func(t *testing.T) {
			s := hourly()
			d.build(s)
			_, diff := compare(t, s, nil)
			require.Empty(t, diff)
		})
	}
}

// editedAt returns a function that makes a scenario patch the CronJob just after the given time.
func editedAt(at time.Duration, patch string) func(*scenario.Scenario) {
	return func(s *scenario.Scenario) {
		s.Actions = append(s.Actions, scenario.Action{At: at + odd, Verb: scenario.EditCronJob, Patch: patch})
	}
}

// outage returns a function that makes a scenario stop the CronJob controller between the two given times.
func outage(from, to time.Duration) func(*scenario.Scenario) {
	return func(s *scenario.Scenario) {
		s.Actions = append(s.Actions,
			scenario.Action{At: from + odd, Verb: scenario.StopCronJobs}, scenario.Action{At: to + odd, Verb: scenario.StartCronJobs})
	}
}

// inNewYork runs the schedule in New York's time zone for 60 hours, starting on the given day.
func inNewYork(day time.Time, schedule string) func(*scenario.Scenario) {
	return func(s *scenario.Scenario) {
		s.CronJob.Spec.TimeZone, s.CronJob.Spec.Schedule = to("America/New_York"), schedule
		s.Begin, s.Until = day.Sub(time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)), 60*time.Hour
	}
}

// suspended sets the CronJob's starting deadline, and suspends the CronJob until 20 minutes after its
// third missed run.
func suspended(deadline *int64) func(*scenario.Scenario) {
	return func(s *scenario.Scenario) {
		s.CronJob.Spec.StartingDeadlineSeconds = deadline
		editedAt(90*time.Minute, `{"spec":{"suspend":true}}`)(s)
		editedAt(4*time.Hour+20*time.Minute, `{"spec":{"suspend":false}}`)(s)
	}
}

// hourly returns a 12-hour scenario with an hourly CronJob. Each Job has one pod that runs for five seconds.
func hourly() *scenario.Scenario {
	s := simple()
	s.Until = 12 * time.Hour
	s.CronJob = &cronjob.CronJob{
		TypeMeta:   jobsim.TypeMeta{APIVersion: cronjob.APIVersion, Kind: cronjob.Kind},
		ObjectMeta: jobsim.ObjectMeta{Name: scenario.CronJobName, Namespace: scenario.Namespace},
		Spec:       cronjob.Spec{Schedule: "0 * * * *", JobTemplate: cronjob.JobTemplate{Spec: s.Job.Spec}},
	}
	return s
}
