package sweep_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

const everyFiveMinutes = "*/5 * * * *"

func replacing(name, schedule string) *cronjob.CronJob {
	c := cronjob.New(name, schedule, job.New("main", "app:1"))
	c.Spec.ConcurrencyPolicy = cronjob.ReplaceConcurrent
	return c
}

func scenarioDoing(run string, objects ...jobsim.Object) sweep.Scenario {
	return sweep.Scenario{Objects: objects, Config: sim.Config{Workload: workload.MustParseRun(run)}}
}

func TestAReplacedJobDoesNotComplete(t *testing.T) {
	suspended := replacing("backup", everyFiveMinutes)
	suspended.Spec.Suspend = new(true)
	inNewYork := replacing("backup", "0 */12 * * *")
	inNewYork.Spec.TimeZone = new("America/New_York")
	unnamed := replacing("", everyFiveMinutes)
	unnamed.GenerateName = "backup-"
	for name, c := range map[string]struct {
		cron  *cronjob.CronJob
		run   string
		exact float64
	}{
		"too slow":            {replacing("backup", everyFiveMinutes), "succeed after 8m", 0},
		"no time to retry":    {replacing("backup", everyFiveMinutes), "30% fail after 3m else succeed after 3m", 0.7},
		"time for one retry":  {replacing("backup", everyFiveMinutes), "30% fail after 2m else succeed after 2m", 0.91},
		"just in time":        {replacing("backup", everyFiveMinutes), "succeed after 4m58s", 1},
		"noticed too late":    {replacing("backup", everyFiveMinutes), "succeed after 4m59s", 0},
		"a hang":              {replacing("backup", everyFiveMinutes), "50% hang else succeed after 1m", 0.5},
		"one short gap":       {replacing("backup", "0 3,4 * * *"), "succeed after 2h", 0.5},
		"three gaps":          {replacing("backup", "0 9,12,17 * * *"), "succeed after 4h", 2.0 / 3},
		"a retry in two gaps": {replacing("backup", "0 9,12,17 * * *"), "50% fail after 2h else succeed after 2h", (0.5 + 0.75 + 127.0/128) / 3},
		"a clock change":      {inNewYork, "succeed after 11h20m", 731.0 / 732},
		"a generated name":    {unnamed, "succeed after 8m", 0},
		"no next Job":         {suspended, "succeed after 8m", 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := sweep.Sweep{Scenario: scenarioDoing(c.run, c.cron), Runs: 200}
			p := pointOf(t, s)
			require.NotNil(t, p.Exact)
			assert.InDelta(t, c.exact, *p.Exact, 1e-9)
			assert.InDelta(t, c.exact, p.Odds.P, 0.1)
			assert.Equal(t, p.Runs, p.Complete+p.Failed[sweep.EndReplaced])
			s.FullSimulator = true
			assert.Empty(t, cmp.Diff(p, pointOf(t, s)))
		})
	}
}

func TestBothEnginesReplaceAlike(t *testing.T) {
	for seed := range slow.Sample(40, 1000) {
		r := rand.New(rand.NewPCG(seed, 0))
		cron := replacing("backup", []string{"* * * * *", "0,1,3 * * * *"}[seed%2])
		spec := &cron.Spec.JobTemplate.Spec
		spec.Completions, spec.Parallelism, spec.BackoffLimit = new(1+r.Int32N(4)), new(1+r.Int32N(3)), new(r.Int32N(5))
		if r.IntN(2) == 0 {
			spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
		}
		if r.IntN(3) == 0 {
			spec.ActiveDeadlineSeconds = new(58 + r.Int64N(4))
		}
		// Multiples of ten seconds often end exactly at the next scheduled time.
		lengths := []string{"0s", "9s", "10s", "20s", "29s", "30s", "59s", "1m", "1s..40s"}
		run := fmt.Sprintf("40%% fail after %s else succeed after %s", lengths[r.IntN(len(lengths))], lengths[r.IntN(len(lengths))])
		s := sweep.Sweep{Scenario: scenarioDoing(run, cron), Runs: 10, Worst: 10}
		s.Scenario.Config.PreemptEvery = time.Duration(r.IntN(2)) * 2 * time.Minute
		fast := pointOf(t, s)
		s.FullSimulator = true
		require.Empty(t, cmp.Diff(pointOf(t, s), fast), "seed %d", seed)
	}
}

func TestAReplacedJobWastesItsTime(t *testing.T) {
	p := pointOf(t, sweep.Sweep{Scenario: scenarioDoing("succeed after 8m", replacing("backup", everyFiveMinutes)), Runs: 1})
	assert.Equal(t, 5*time.Minute, p.Worst[0].Took)
	assert.Equal(t, int64(5*time.Minute), p.Wasted.Max())
}

func TestTheScheduleHasNoOtherEffect(t *testing.T) {
	for _, c := range []struct {
		policy cronjob.ConcurrencyPolicy
		run    string
	}{
		{cronjob.ForbidConcurrent, "30% fail after 3m else succeed after 8m..9m"},
		{cronjob.ReplaceConcurrent, "30% fail after 1s..20s else succeed after 10s..1m"}, // all three attempts fit
	} {
		result := func(policy cronjob.ConcurrencyPolicy, full bool) string {
			cron := replacing("backup", everyFiveMinutes)
			cron.Spec.ConcurrencyPolicy, cron.Spec.JobTemplate.Spec.BackoffLimit = policy, new(int32(2))
			r, err := sweep.Sweep{Scenario: scenarioDoing(c.run, cron), Runs: 100, FullSimulator: full}.Run(t.Context())
			require.NoError(t, err)
			require.NotNil(t, r.Points[0].Exact)
			return outputs(t, r)
		}
		for _, full := range []bool{false, true} {
			assert.Equal(t, result(cronjob.AllowConcurrent, full), result(c.policy, full), c.policy)
		}
	}
}

func TestEachCronJobHasItsOwnGap(t *testing.T) {
	quick, slow := replacing("quick", everyFiveMinutes), replacing("slow", "@hourly")
	failing := job.New("failing", "app:1").WithBackoffLimit(0)
	for _, c := range []struct{ quick, slow, failing, end string }{
		{quick: "succeed after 4m", slow: "succeed after 50m", failing: "succeed after 2h", end: sweep.EndComplete},
		{quick: "succeed after 6m", slow: "succeed after 50m", failing: "fail after 10m", end: sweep.EndReplaced},
		{quick: "succeed after 4m", slow: "succeed after 70m", failing: "fail after 10m", end: job.ReasonBackoffLimitExceeded},
		{quick: "succeed after 4m", slow: "succeed after 70m", failing: "succeed", end: sweep.EndReplaced},
	} {
		script := &workload.Script{Rules: []workload.ScriptRule{
			{Job: "quick-*", Run: workload.MustParseRun(c.quick)},
			{Job: "slow-*", Run: workload.MustParseRun(c.slow)},
			{Job: "failing", Run: workload.MustParseRun(c.failing)},
		}}
		s := sweep.Scenario{Objects: []jobsim.Object{quick, slow, failing}, Config: sim.Config{Workload: script}}
		assert.Equal(t, c.end, pointOf(t, sweep.Sweep{Scenario: s, Runs: 1}).Worst[0].End, "%+v", c)
	}
}

func TestARunThatStopsBeforeTheGapIsUnfinished(t *testing.T) {
	s := scenarioDoing("succeed after 8m", replacing("backup", everyFiveMinutes))
	s.Config.MaxTime = 4 * time.Minute
	assert.Equal(t, sweep.EndUnfinished, pointOf(t, sweep.Sweep{Scenario: s, Runs: 1}).Worst[0].End)
}

func TestChooserCountsReplacedRuns(t *testing.T) {
	s := sweep.Sweep{Scenario: scenarioDoing("30% fail after 2m else succeed after 2m", replacing("backup", everyFiveMinutes)), Runs: 200}
	for want, isReached := range map[float64]bool{0.9: true, 0.95: false} { // there is time for one retry, which gives 0.91
		c, err := sweep.Chooser{Sweep: s, Want: want}.Choose(t.Context())
		require.NoError(t, err)
		assert.Equal(t, isReached, c.Reached, want)
	}
}
