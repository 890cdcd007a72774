package lint_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

func edited(edit func(*job.Job)) *job.Job {
	j := job.New("pi", "perl:5.34")
	edit(j)
	return j
}

func scheduled(schedule string, edit func(*cronjob.CronJob)) *cronjob.CronJob {
	c := &cronjob.CronJob{ObjectMeta: jobsim.ObjectMeta{Name: "nightly"}}
	c.Spec.Schedule = schedule
	c.Spec.JobTemplate.Spec = job.New("pi", "perl:5.34").Spec
	edit(c)
	return c
}

func deadline(limit int32, seconds int64) func(*job.Job) {
	return func(j *job.Job) {
		j.Spec.BackoffLimit, j.Spec.ActiveDeadlineSeconds = &limit, &seconds
	}
}

// indexed makes j an Indexed Job with two completions and a backoffLimitPerIndex of 1.
func indexed(j *job.Job) {
	j.Spec.CompletionMode, j.Spec.Completions = new(job.Indexed), new(int32(2))
	j.Spec.BackoffLimit, j.Spec.BackoffLimitPerIndex = nil, new(int32(1))
}

func TestCheck(t *testing.T) {
	forbid := func(c *cronjob.CronJob) { c.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent }
	minutes := workload.After(7*time.Minute, workload.Succeed())
	for _, c := range []struct {
		why    string
		object jobsim.Object
		work   workload.Workload
		want   []lint.Rule
	}{
		{"a default Job has no findings", edited(func(*job.Job) {}), nil, nil},
		{"a deadline of 10m is shorter than six back-offs totalling 10m30s", edited(deadline(6, 600)), nil, []lint.Rule{lint.LimitUnreachable}},
		{"a deadline that lets all attempts begin", edited(deadline(6, 640)), nil, nil},
		{"a deadline of 640s is too short if each attempt takes a minute", edited(deadline(6, 640)), workload.After(time.Minute, workload.Succeed()), []lint.Rule{lint.DeadlineTooShort}},
		{"a deadline of 640s is enough if each attempt takes a second", edited(deadline(6, 640)), workload.After(time.Second, workload.Fail()), nil},
		{"a deadline of two hours fits quick failures and a success of one hour", edited(deadline(6, 2*3600)),
			workload.Chance(0.3, workload.After(time.Second, workload.Fail()), workload.After(time.Hour, workload.Succeed())), nil},
		{"a deadline of 30m is too short for a success of one hour", edited(deadline(4, 1800)),
			workload.Chance(0.3, workload.After(time.Second, workload.Fail()), workload.After(time.Hour, workload.Succeed())), []lint.Rule{lint.DeadlineTooShort}},
		{"a deadline of five minutes is too short for ten minutes of work", edited(func(j *job.Job) {
			deadline(2, 300)(j)
			j.Spec.Parallelism, j.Spec.Completions = new(int32(10)), new(int32(100))
		}), workload.After(time.Minute, workload.Succeed()), []lint.Rule{lint.DeadlineTooShort}},
		{"a minute is too short for the waits, and for the work", edited(deadline(6, 60)), minutes, []lint.Rule{lint.LimitUnreachable, lint.DeadlineTooShort}},
		{"a minute is too short for the back-offs but not for the work", edited(deadline(6, 60)), workload.Default(), []lint.Rule{lint.LimitUnreachable}},
		{"most runs take more than two minutes", edited(deadline(0, 120)), workload.AfterUniform(time.Second, 10*time.Minute, workload.Succeed()), []lint.Rule{lint.DeadlineTooShort}},
		{"few runs exceed a deadline of nine minutes", edited(deadline(0, 540)), workload.AfterUniform(time.Second, 10*time.Minute, workload.Succeed()), nil},
		{"pods side by side may fail at once", edited(func(j *job.Job) {
			deadline(6, 30)(j)
			j.Spec.Parallelism, j.Spec.Completions = new(int32(7)), new(int32(7))
		}), nil, nil},
		{"OnFailure", edited(func(j *job.Job) { j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure }), nil, []lint.Rule{lint.LogsVanish}},
		{"a deadline of 5m is before the sixth restart at 5m10s", edited(func(j *job.Job) {
			deadline(6, 300)(j)
			j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
		}), nil, []lint.Rule{lint.LimitUnreachable, lint.LogsVanish}},
		{"a deadline of 5m20s is after the sixth restart at 5m10s", edited(func(j *job.Job) {
			deadline(6, 320)(j)
			j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
		}), nil, []lint.Rule{lint.LogsVanish}},
		{"restart back-offs of 10s, 20s, 40s, 1m20s and 2m40s exceed a deadline of 140s", edited(func(j *job.Job) {
			deadline(6, 140)(j)
			j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
		}), nil, []lint.Rule{lint.LimitUnreachable, lint.LogsVanish}},
		{"OnFailure, with a limit for each index: nothing ends the Job", edited(func(j *job.Job) {
			indexed(j)
			j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
		}), nil, []lint.Rule{lint.UncountedLimit}},
		{"OnFailure with a limit for each index and a deadline", edited(func(j *job.Job) {
			indexed(j)
			j.Spec.ActiveDeadlineSeconds, j.Spec.Template.Spec.RestartPolicy = new(int64(600)), pod.RestartOnFailure
		}), nil, []lint.Rule{lint.LogsVanish, lint.UncountedLimit}},
		{"a limit for each index under Never", edited(indexed), nil, nil},
		{"what another controller does is not known", edited(func(j *job.Job) {
			deadline(6, 30)(j)
			j.Spec.ManagedBy, j.Spec.TTLSecondsAfterFinished = new("example.com/other"), new(int32(5))
		}), workload.After(time.Minute, workload.Succeed()), nil},
		{"managedBy names the built-in controller", edited(func(j *job.Job) {
			deadline(6, 30)(j)
			j.Spec.ManagedBy = new(job.ControllerName)
		}), nil, []lint.Rule{lint.LimitUnreachable}},
		{"a TTL of a minute is shorter than a back-off of five minutes", edited(func(j *job.Job) { j.Spec.TTLSecondsAfterFinished = new(int32(60)) }), nil, []lint.Rule{lint.TTLTooShort}},
		{"a TTL as long as the longest back-off", edited(func(j *job.Job) { j.Spec.TTLSecondsAfterFinished = new(int32(320)) }), nil, nil},
		{"the deadline allows no wait of two minutes", edited(func(j *job.Job) {
			deadline(6, 60)(j)
			j.Spec.TTLSecondsAfterFinished = new(int32(120))
		}), nil, []lint.Rule{lint.LimitUnreachable}},
		{"a TTL shorter than the back-off of an index", edited(func(j *job.Job) {
			indexed(j)
			j.Spec.TTLSecondsAfterFinished = new(int32(5))
		}), nil, []lint.Rule{lint.TTLTooShort}},
		{"a TTL shorter than the back-off of a Job with sequential completions", edited(func(j *job.Job) {
			j.Spec.Completions, j.Spec.TTLSecondsAfterFinished = new(int32(9)), new(int32(300))
		}), nil, []lint.Rule{lint.TTLTooShort}},
		{"rules named in the ignore annotation are skipped", edited(func(j *job.Job) {
			j.Annotations = map[string]string{lint.IgnoreAnnotation: "logs-vanish, ttl-too-short"}
			j.Spec.TTLSecondsAfterFinished = new(int32(60))
			j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
		}), nil, nil},
		{"a schedule with slots", scheduled("0 2 * * *", func(*cronjob.CronJob) {}), nil, nil},
		{"the thirtieth of February", scheduled("0 0 30 2 *", func(*cronjob.CronJob) {}), nil, []lint.Rule{lint.NeverFires}},
		{"a starting deadline of 0", scheduled("0 2 * * *", func(c *cronjob.CronJob) { c.Spec.StartingDeadlineSeconds = new(int64(0)) }), nil, []lint.Rule{lint.NeverFires}},
		{"a starting deadline shorter than the @every interval", scheduled("@every 1h", func(c *cronjob.CronJob) { c.Spec.StartingDeadlineSeconds = new(int64(3599)) }), nil, []lint.Rule{lint.NeverFires}},
		{"a starting deadline equal to the @every interval", scheduled("@every 1h", func(c *cronjob.CronJob) { c.Spec.StartingDeadlineSeconds = new(int64(3600)) }), nil, nil},
		{"Forbid with seven minutes of work every five minutes", scheduled("*/5 * * * *", forbid), minutes, []lint.Rule{lint.ForbidStarves}},
		{"the workload of the Job of a slot", scheduled("*/5 * * * *", forbid), workload.PerJob(map[string]workload.Workload{"nightly-29453760": minutes}), []lint.Rule{lint.ForbidStarves}},
		{"Forbid with seven minutes of work every hour", scheduled("0 * * * *", forbid), minutes, []lint.Rule{lint.ForbidNoDeadline}},
		{"a deadline of the pod ends a hang too", scheduled("0 * * * *", func(c *cronjob.CronJob) {
			forbid(c)
			c.Spec.JobTemplate.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(600))
		}), nil, nil},
		{"a node selector is no hang", scheduled("0 * * * *", func(c *cronjob.CronJob) {
			forbid(c)
			c.Spec.JobTemplate.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "batch"}
		}), minutes, []lint.Rule{lint.ForbidNoDeadline}},
		{"every minute of every third hour", scheduled("* */3 * * *", func(*cronjob.CronJob) {}), nil, []lint.Rule{lint.EveryMinute}},
		{"every minute of one hour", scheduled("* 2 * * *", func(*cronjob.CronJob) {}), nil, []lint.Rule{lint.EveryMinute}},
		{"*/1 as the hour does not mean hourly", scheduled("* */1 * * *", func(*cronjob.CronJob) {}), nil, []lint.Rule{lint.EveryMinute}},
		{"every minute on purpose", scheduled("* * * * *", func(*cronjob.CronJob) {}), nil, nil},
		{"every minute of office hours", scheduled("* 9-17 * * 1-5", func(*cronjob.CronJob) {}), nil, nil},
		{"a removed version", scheduled("0 2 * * *", func(c *cronjob.CronJob) { c.APIVersion, c.Kind = "batch/v1beta1", "CronJob" }), nil, []lint.Rule{lint.RemovedAPI}},
		{"default retries are normal, although their waits exceed five minutes", scheduled("*/5 * * * *", forbid), nil, []lint.Rule{lint.ForbidNoDeadline}},
		{"Forbid with a Job deadline shorter than the period", scheduled("*/5 * * * *", func(c *cronjob.CronJob) {
			forbid(c)
			c.Spec.JobTemplate.Spec.ActiveDeadlineSeconds, c.Spec.JobTemplate.Spec.BackoffLimit = new(int64(240)), new(int32(4))
		}), nil, nil},
		{"a Job deadline of four minutes cuts off seven minutes of work under Forbid", scheduled("*/5 * * * *", func(c *cronjob.CronJob) {
			forbid(c)
			c.Spec.JobTemplate.Spec.ActiveDeadlineSeconds, c.Spec.JobTemplate.Spec.BackoffLimit = new(int64(240)), new(int32(4))
		}), minutes, []lint.Rule{lint.DeadlineTooShort}},
		{"a Job that hangs takes all later slots", scheduled("0 * * * *", forbid), workload.Hang(), []lint.Rule{lint.ForbidStarves}},
		{"a hanging Job blocks no slot if its deadline is before the next slot", scheduled("0 * * * *", func(c *cronjob.CronJob) {
			forbid(c)
			c.Spec.JobTemplate.Spec.ActiveDeadlineSeconds = new(int64(1800))
		}), workload.Hang(), nil},
		{"a pod that waits at a gate does not hang", scheduled("0 * * * *", func(c *cronjob.CronJob) {
			forbid(c)
			c.Spec.JobTemplate.Spec.Template.Spec.SchedulingGates = []pod.SchedulingGate{{Name: "quota"}}
		}), minutes, []lint.Rule{lint.ForbidNoDeadline}},
		{"seven minutes of work every five minutes without Forbid", scheduled("*/5 * * * *", func(*cronjob.CronJob) {}), minutes, nil},
		{"a Job of a CronJob", scheduled("0 2 * * *", func(c *cronjob.CronJob) {
			c.Spec.JobTemplate.Spec.TTLSecondsAfterFinished = new(int32(60))
		}), nil, []lint.Rule{lint.TTLTooShort}},
	} {
		t.Run(c.why, func(t *testing.T) {
			found, err := lint.Check(t.Context(), []jobsim.Object{c.object}, c.work)
			require.NoError(t, err)
			var rules []lint.Rule
			for _, f := range found {
				rules = append(rules, f.Rule)
				assert.NotEmpty(t, f.Field)
				assert.NotEmpty(t, f.Message)
				assert.NotEmpty(t, f.Arithmetic)
				assert.Equal(t, "default", f.Namespace)
			}
			assert.Equal(t, c.want, rules, "%+v", found)
		})
	}
}

// If lint reports that backoffLimit is unreachable, a simulated Job whose containers fail immediately must end with
// DeadlineExceeded. If the message says that "a limit above N makes no difference", the Job must complete with a
// backoffLimit of N in exactly the same cases as with its own limit.
func TestUnreachableLimitsAreNotReached(t *testing.T) {
	for _, policy := range []pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure} {
		for limit := range int32(6) {
			for _, seconds := range []int64{1, 5, 12, 25, 31, 60, 75, 140, 160, 300, 315, 640} {
				j := edited(deadline(limit, seconds))
				j.Spec.Template.Spec.RestartPolicy = policy
				found, err := lint.Check(t.Context(), []jobsim.Object{j}, nil)
				require.NoError(t, err)
				isUnreachable := len(found) > 0 && found[0].Rule == lint.LimitUnreachable

				c, err := sim.New(sim.Config{Workload: workload.Fail()})
				require.NoError(t, err)
				require.NoError(t, c.Create(j))
				require.NoError(t, c.Run())
				if !isUnreachable {
					continue
				}
				assert.Equal(t, job.ReasonDeadlineExceeded, c.Totals().FirstFailure, "%s, limit %d, deadline %d s", policy, limit, seconds)
				_, text, namesLimit := strings.Cut(found[0].Message, "a limit above ")
				if !namesLimit {
					continue
				}
				var enough int32
				_, err = fmt.Sscan(text, &enough)
				require.NoError(t, err)
				assert.Less(t, enough, limit)
				for failures := range limit + 1 {
					assert.Equal(t, completes(t, j, limit, failures), completes(t, j, enough, failures),
						"%s, limits %d and %d, deadline %d s, %d failures", policy, limit, enough, seconds, failures)
				}
			}
		}
	}
}

// Each Job has several completions or a parallelism above 1, and a limit of 4 retries. With the short
// deadline, lint reports the limit as unreachable, and no simulation reaches it. With the long deadline,
// lint accepts the limit, and some simulations reach it.
func TestUnreachableLimitsOfSeveralPods(t *testing.T) {
	for _, c := range []struct {
		why         string
		edit        func(*job.Spec)
		short, long int64
	}{
		{"a success resets the wait", func(*job.Spec) {}, 55, 70},
		{"one completion", func(s *job.Spec) { s.Parallelism, s.Completions = new(int32(3)), new(int32(1)) }, 145, 160},
		{"restarts", func(s *job.Spec) { s.Template.Spec.RestartPolicy = pod.RestartOnFailure }, 25, 80},
		{"indexes side by side", func(s *job.Spec) {
			s.CompletionMode, s.Parallelism = new(job.Indexed), new(int32(2))
			s.BackoffLimit, s.BackoffLimitPerIndex = nil, s.BackoffLimit
		}, 145, 160},
	} {
		for _, seconds := range []int64{c.short, c.long} {
			j := edited(deadline(4, seconds))
			j.Spec.Completions = new(int32(2))
			c.edit(&j.Spec)
			s := sweep.Scenario{Objects: []jobsim.Object{j}, Config: sim.Config{Workload: workload.Chance(0.7, workload.Fail(), workload.Succeed())}}
			found, err := lint.Check(t.Context(), s.Objects, nil)
			require.NoError(t, err)
			assert.Equal(t, seconds == c.short, len(found) > 0 && found[0].Rule == lint.LimitUnreachable, "%s, %d s", c.why, seconds)
			r, err := sweep.Sweep{Scenario: s, Runs: 200}.Run(t.Context())
			require.NoError(t, err)
			p := r.Points[0]
			assert.Equal(t, seconds == c.short, p.Complete+p.Failed[job.ReasonDeadlineExceeded] == p.Runs, "%s, %d s", c.why, seconds)
		}
	}
}

// Lint accepts the back-off limit and the activeDeadlineSeconds that sweep.Chooser proposes, for several types of
// Job. The only finding allowed is LogsVanish.
func TestChosenLimitAndDeadlineAgree(t *testing.T) {
	work := workload.Chance(0.4, workload.After(time.Hour, workload.Fail()), workload.AfterUniform(time.Second, 10*time.Minute, workload.Succeed()))
	for name, edit := range map[string]func(*job.Job){
		"one pod":   func(*job.Job) {},
		"OnFailure": func(j *job.Job) { j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure },
		"indexes":   indexed,
		"four pods": func(j *job.Job) { j.Spec.Parallelism, j.Spec.Completions = new(int32(2)), new(int32(4)) },
	} {
		j := edited(edit)
		choice, err := sweep.Chooser{Want: 0.9, Sweep: sweep.Sweep{
			Scenario: sweep.Scenario{Objects: []jobsim.Object{j}, Config: sim.Config{Workload: work}}, Runs: 200, Seed: 1,
		}}.Choose(t.Context())
		require.NoError(t, err)
		require.True(t, choice.Reached, name)
		assert.Zero(t, choice.Cost.P, name)
		limit := &j.Spec.BackoffLimit
		if choice.Field == "backoffLimitPerIndex" {
			limit = &j.Spec.BackoffLimitPerIndex
		}
		*limit, j.Spec.ActiveDeadlineSeconds = &choice.Limit, &choice.Deadline
		found, err := lint.Check(t.Context(), []jobsim.Object{j}, work)
		require.NoError(t, err)
		for _, f := range found {
			assert.Equal(t, lint.LogsVanish, f.Rule, "%s: %+v", name, f)
		}
	}
}

// completes reports whether a copy of the Job, with the given backoffLimit, completes if its container fails
// the given number of times and then succeeds.
func completes(t *testing.T, like *job.Job, limit, failures int32) bool {
	j := *like
	j.Spec.BackoffLimit = &limit
	runs := make([]workload.Workload, failures, failures+1)
	for i := range runs {
		runs[i] = workload.Fail()
	}
	c, err := sim.New(sim.Config{Workload: workload.Sequence(append(runs, workload.Succeed())...)})
	require.NoError(t, err)
	require.NoError(t, c.Create(&j))
	require.NoError(t, c.Run())
	return c.Jobs("")[0].Status.IsTrue(job.Complete)
}

// The back-off delays in a finding depend on the restartPolicy. With OnFailure, the first restart is immediate.
func TestArithmeticOfWaits(t *testing.T) {
	for _, c := range []struct {
		policy        pod.RestartPolicy
		deadline, ttl string
	}{
		{pod.RestartNever, "10s + 20s + 40s + … + 5m20s = 10m30s", "the longest wait, before attempt 3, is 20s"},
		{pod.RestartOnFailure, "0s + 10s + 20s + … + 2m40s = 5m10s", "the longest wait, before attempt 4, is 20s"},
	} {
		found, err := lint.Check(t.Context(), []jobsim.Object{edited(func(j *job.Job) {
			deadline(6, 60)(j)
			j.Spec.TTLSecondsAfterFinished = new(int32(15))
			j.Spec.Template.Spec.RestartPolicy = c.policy
		})}, nil)
		require.NoError(t, err)
		arithmetic := make(map[lint.Rule]string)
		for _, f := range found {
			arithmetic[f.Rule] = f.Arithmetic
		}
		assert.Contains(t, arithmetic[lint.LimitUnreachable], c.deadline)
		assert.Contains(t, arithmetic[lint.TTLTooShort], c.ttl)
	}
}

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{"Check": lint.Check, "Checker.Check": lint.Checker.Check, "Checker.CheckScope": lint.Checker.CheckScope, "HasTrials": lint.HasTrials},
		Given:     []any{(*job.Job)(nil), (*cronjob.CronJob)(nil), &job.Job{}, &cronjob.CronJob{}},
	}.Check(t)
}

func TestCheckSkipsNilPolicies(t *testing.T) {
	objects := []jobsim.Object{(*policy.ResourceQuota)(nil), (*policy.LimitRange)(nil), job.New("pi", "perl")}
	found, err := lint.Check(t.Context(), objects, nil)
	require.NoError(t, err)
	assert.Empty(t, found)
}

func ExampleCheck() {
	j := job.New("pi", "perl:5.34")
	j.Spec.BackoffLimit, j.Spec.ActiveDeadlineSeconds = new(int32(10)), new(int64(600))
	findings, err := lint.Check(context.Background(), []jobsim.Object{j}, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, f := range findings {
		fmt.Printf("%s %s: %s\n%s\n", f.Rule, f.Field, f.Message, f.Arithmetic)
	}
	// Output:
	// limit-unreachable spec.backoffLimit: a backoffLimit of 10 is never reached: activeDeadlineSeconds ends the Job first; a limit above 5 makes no difference
	// the waits before the limit are 10s + 20s + 40s + … + 10m0s = 50m30s, and the deadline is 10m0s
}
