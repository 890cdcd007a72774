package cronjob_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// lifetimes holds the times at which each Job was created and deleted, by name.
type lifetimes map[string]lifetime

type lifetime struct{ created, deleted time.Time }

// observe records which Jobs exist now.
func (l lifetimes) observe(jobs []*job.Job, now time.Time) {
	exists := map[string]bool{}
	for _, j := range jobs {
		exists[j.Name] = true
		if _, isKnown := l[j.Name]; !isKnown {
			l[j.Name] = lifetime{created: now}
		}
	}
	for name, life := range l {
		if !exists[name] && life.deleted.IsZero() {
			l[name] = lifetime{life.created, now}
		}
	}
}

// runner returns a jobRunner that records the Jobs in l, and ends each Job with the outcome for its name.
func (l lifetimes) runner(outcomes map[string]workload.Outcome) jobRunner {
	const syncDelay = time.Second // the Job controller needs this long to notice the end of a pod
	endOf := func(j *job.Job) time.Time { return l[j.Name].created.Add(outcomes[j.Name].After + syncDelay) }
	return func(jobs []*job.Job, now time.Time, most time.Duration) time.Time {
		l.observe(jobs, now)
		next := now.Add(most)
		for _, j := range jobs {
			j.Status.StartTime = new(l[j.Name].created)
			if !j.Status.Finished() && endOf(j).Before(next) {
				next = endOf(j)
			}
		}
		for _, j := range jobs {
			if endOf(j).Equal(next) {
				end := job.Complete
				if outcomes[j.Name].ExitCode != 0 {
					end = job.Failed
				}
				j.Status.Conditions = []job.Condition{{Type: end, Status: jobsim.ConditionTrue}}
			}
		}
		return next
	}
}

func TestSchedulerExampleMatchesTheSimulator(t *testing.T) {
	policies := []cronjob.ConcurrencyPolicy{cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent}
	start, end := sim.DefaultStart, sim.DefaultStart.Add(12*time.Minute)
	rapid.Check(t, func(t *rapid.T) {
		schedule := rapid.SampledFrom([]string{"* * * * *", "*/2 * * * *", "1,2,3,7,8 * * * *"}).Draw(t, "schedule")
		c := cronjob.New("tick", schedule, job.New("tick", "app").WithBackoffLimit(0)).
			WithConcurrencyPolicy(rapid.SampledFrom(policies).Draw(t, "policy"))
		c.Namespace = rapid.SampledFrom([]string{"", "shop"}).Draw(t, "namespace")
		c.Spec.StartingDeadlineSeconds = rapid.Ptr(rapid.Int64Range(0, 150), true).Draw(t, "deadline")
		c.Spec.SuccessfulJobsHistoryLimit = rapid.Ptr(rapid.Int32Range(0, 2), true).Draw(t, "successes")
		c.Spec.FailedJobsHistoryLimit = rapid.Ptr(rapid.Int32Range(0, 2), true).Draw(t, "failures")
		outcomes := map[string]workload.Outcome{}
		for slot := start; slot.Before(end); slot = slot.Add(time.Minute) {
			seconds := rapid.SampledFrom([]time.Duration{70, 5, 40, 110, 200}).Draw(t, "seconds")
			outcomes[c.JobName(slot)] = workload.Outcome{
				After:    seconds*time.Second + time.Millisecond, // no Job ends at the instant of a scheduled sync
				ExitCode: rapid.Int32Range(0, 1).Draw(t, "exit code"),
			}
		}

		work := workload.Func(func(a workload.Attempt) workload.Outcome { return outcomes[a.Job] })
		cluster, err := sim.New(sim.Config{Workload: work})
		require.NoError(t, err)
		require.NoError(t, cluster.Create(c))
		want := lifetimes{}
		for cluster.Now().Before(end) {
			want.observe(cluster.Jobs(""), cluster.Now())
			require.NoError(t, cluster.Step())
		}

		reloaded, gotWithReloads := throughJSON(t, c), lifetimes{}
		require.NoError(t, runCronJob(reloaded, start, end, reloading(t, reloaded, gotWithReloads.runner(outcomes))))
		require.Equal(t, want, gotWithReloads)

		got, namespace := lifetimes{}, c.Namespace
		run := got.runner(outcomes)
		require.NoError(t, runCronJob(c, start, end, func(jobs []*job.Job, now time.Time, most time.Duration) time.Time {
			c.Namespace = namespace // Reconcile needs none, although Validate does
			return run(jobs, now, most)
		}))
		require.Equal(t, want, got)
	})
}

// reloading returns a jobRunner that calls run, and then replaces c and the Jobs with what JSON keeps of them.
func reloading(t require.TestingT, c *cronjob.CronJob, run jobRunner) jobRunner {
	return func(jobs []*job.Job, now time.Time, most time.Duration) time.Time {
		now = run(jobs, now, most)
		*c = *throughJSON(t, c)
		for i, j := range jobs {
			jobs[i] = throughJSON(t, j)
		}
		return now
	}
}

func throughJSON[T any](t require.TestingT, object *T) *T {
	text, err := json.Marshal(object)
	require.NoError(t, err)
	loaded := new(T)
	require.NoError(t, json.Unmarshal(text, loaded))
	return loaded
}

func TestSchedulerExampleMakesTheCronJobValid(t *testing.T) {
	for namespace, want := range map[string]string{"": "default", "shop": "shop"} {
		c := cronjob.New("tick", "@hourly", job.New("tick", "app").WithNamespace(namespace))
		require.NoError(t, runCronJob(c, sim.DefaultStart, sim.DefaultStart, nil))
		require.Empty(t, cronjob.Validate(c))
		require.Equal(t, want, c.Namespace)
	}
}
