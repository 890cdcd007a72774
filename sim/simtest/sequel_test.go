package simtest

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// slowToStop is like the setup method of l, but each process outlives SIGTERM, and so overlaps its replacement.
func slowToStop(l locker) func(testing.TB) Program {
	return func(t testing.TB) Program {
		run := l.setup(t).Main
		return Program{Main: func(ctx context.Context) error {
			defer time.Sleep(time.Second)
			return errors.Join(run(ctx), ctx.Err())
		}}
	}
}

// breaksLock returns a program that takes over a stale lock once isStale says so. It gets the number of starts that
// have found the lock, and the time for which this start has waited.
func breaksLock(isStale func(starts int32, waited time.Duration) (stale, givesUp bool)) func(testing.TB) Program {
	return func(testing.TB) Program {
		var isLocked atomic.Bool
		var starts atomic.Int32
		return Program{Main: func(ctx context.Context) error {
			Step(ctx, "lock")
			for began, n := time.Now(), starts.Add(1); isLocked.Swap(true); {
				stale, givesUp := isStale(n, time.Since(began))
				if stale {
					break
				}
				if givesUp || sleep(ctx, 10*time.Minute) != nil {
					return errors.New("the lock is held")
				}
			}
			Step(ctx, "unlock")
			isLocked.Store(false)
			return nil
		}}
	}
}

func TestCronJobMustRecover(t *testing.T) {
	const allow, forbid, replace = cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent
	cron := func(schedule string, policy cronjob.ConcurrencyPolicy, backoffLimit int32) *cronjob.CronJob {
		return cronjob.New("pay", schedule, payJob().WithBackoffLimit(backoffLimit)).WithConcurrencyPolicy(policy)
	}
	afterWaiting := func(d time.Duration) func(testing.TB) Program {
		return breaksLock(func(_ int32, waited time.Duration) (bool, bool) { return waited >= d, false })
	}
	for name, c := range map[string]struct {
		cron        *cronjob.CronJob
		laterRuns   int
		program     func(testing.TB) Program
		wantProblem string // or "" if the program is correct
	}{
		"a stale lock":                 {cron: cron("@hourly", allow, 2), program: locker{}.setup, wantProblem: "the lock is held"},
		"a stale lock without retries": {cron: cron("@daily", forbid, 0), program: locker{}.setup, wantProblem: "the lock is held"},
		"a stale lock once a year":     {cron: cron("@yearly", forbid, 0), program: locker{}.setup, wantProblem: "the lock is held"},
		"a hang that blocks all runs":  {cron: cron("@hourly", forbid, 0), program: locker{waits: true}.setup, wantProblem: "still running after"},
		"a hang of over a week":        {cron: cron("@daily", forbid, 0), program: locker{waits: true}.setup, wantProblem: "after a week"},
		"a hang under Replace": {
			cron: cron("*/10 * * * *", replace, 2), program: slowToStop(locker{waits: true}), wantProblem: "when the next run replaces it",
		},
		"a hang under Replace with later runs": {
			cron: cron("*/10 * * * *", replace, 2), laterRuns: 2, program: slowToStop(locker{waits: true}), wantProblem: "when the next run replaces it",
		},
		"a wait that Replace always ends": {cron: cron("@hourly", replace, 2), program: afterWaiting(2 * time.Hour), wantProblem: "replaces it"},

		"a wait that ends in time":           {cron: cron("@hourly", replace, 0), program: afterWaiting(30 * time.Minute)},
		"a lease that outlasts the retries":  {cron: cron("@hourly", allow, 6), program: locker{lease: 30 * time.Minute, work: time.Minute}.setup},
		"a lease without retries":            {cron: cron("@hourly", forbid, 0), program: locker{lease: 30 * time.Minute}.setup},
		"a lease that outlasts LaterRuns":    {cron: cron("@hourly", allow, 1), laterRuns: 1, program: locker{lease: 5 * time.Hour}.setup},
		"a lease of a day, and many runs":    {cron: cron("* * * * *", forbid, 0), program: locker{lease: 24 * time.Hour}.setup},
		"a lease of a day, and a long run":   {cron: cron("* * * * *", forbid, 0), program: locker{lease: 24 * time.Hour, work: 3 * time.Hour}.setup},
		"a lease of a week":                  {cron: cron("@daily", allow, 0), program: locker{lease: 7 * 24 * time.Hour}.setup},
		"a wait for a lease under Replace":   {cron: cron("*/10 * * * *", replace, 2), program: slowToStop(locker{waits: true, lease: time.Hour})},
		"a lock that the tenth start breaks": {cron: cron("@hourly", allow, 0), program: breaksLock(func(n int32, _ time.Duration) (bool, bool) { return n >= 10, true })},
	} {
		for variant, check := range map[string]func(sim.Result){"without Check": nil, "with Check": func(sim.Result) {}} {
			t.Run(name+"/"+variant, func(t *testing.T) {
				s := Scenario{Job: c.cron, LaterRuns: c.laterRuns, Search: explore.Search{Case: "oom@step2"}}
				r := record(t, s, func(t testing.TB) Program { return Program{c.program(t).Main, check} })
				assert.Equal(t, c.wantProblem != "", r.Failed(), r.Messages())
				assert.NotRegexp(t, "Warning|whether the program recovers", r.Messages())
				if c.wantProblem != "" {
					assert.Regexp(t, `The program does not recover\..*`+c.wantProblem+`.*\nThe search repeated .*Scenario.MayNeedRepair`, r.Messages())
				}
			})
		}
	}
}

func TestDefaultSearchOfACronJobWithALock(t *testing.T) {
	s := Scenario{Job: cronjob.New("pay", "@hourly", payJob())}
	r := record(t, s, locker{lease: 30 * time.Minute, work: time.Minute}.setup)
	assert.False(t, r.Failed(), r.Messages())
	assert.NotContains(t, r.Messages(), "Warning")

	s.Search.Budget = 10
	assert.Contains(t, record(t, s, locker{work: time.Minute}.setup).Messages(), "The program does not recover.")
	s.MayNeedRepair = true
	assert.False(t, record(t, s, locker{work: time.Minute}.setup).Failed())
}

// The test's fakes have input only for the first hours, so further runs fail whatever the program does.
func TestFakesThatServeNoFurtherRun(t *testing.T) {
	search := func(laterRuns int, l locker) string {
		s := Scenario{Job: cronjob.New("pay", "@hourly", payJob().WithBackoffLimit(1)), LaterRuns: laterRuns}
		s.Search.Disruptions = explore.Named("oom")
		return record(t, s, func(t testing.TB) Program {
			run, end := l.setup(t).Main, time.Now().Add(time.Duration(laterRuns)*time.Hour+90*time.Minute)
			return Program{Main: func(ctx context.Context) error {
				if time.Now().After(end) {
					t.Error("unexpected request")
					return errors.New("no input")
				}
				return run(ctx)
			}}
		}).Messages()
	}
	lease := locker{lease: 30 * time.Minute}
	assert.Regexp(t, "(?s)none failed.*Warning: .*later runs of the CronJob could not be tested", search(0, lease))
	assert.Contains(t, search(1, lease), "none failed")
	assert.Regexp(t, "(?s)does not recover.*raise Scenario.LaterRuns", search(1, locker{}))
}

func TestSequelCallsNoCheck(t *testing.T) {
	var setups, checks int
	s := Scenario{Job: cronjob.New("pay", "@hourly", payJob().WithBackoffLimit(0)), Search: explore.Search{Case: "oom@step2"}}
	ExploreProgram(t, s, func(t testing.TB) Program {
		setups++
		return Program{locker{lease: time.Minute}.setup(t).Main, func(r sim.Result) {
			checks++
			assert.Equal(t, job.Failed, r.Status)
		}}
	})
	assert.Equal(t, 1, checks)
	assert.Equal(t, 3, setups, "the case, the undisturbed case and the sequel")
}

func TestFailureThatKeepsLaterRunsFromStarting(t *testing.T) {
	s := Scenario{Job: cronjob.New("pay", "@hourly", payJob()).WithConcurrencyPolicy(cronjob.ForbidConcurrent)}
	s.Search.Disruptions = explore.Lasting()
	r := record(t, s, func(testing.TB) Program { return Program{Main: oneStep} })
	assert.False(t, r.Failed(), r.Messages())
}
