package explore_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// finishes returns a Run function that creates the objects and runs the case to its end.
func finishes(cfg sim.Config, objects ...jobsim.Object) func(*explore.Trial) error {
	if cfg.Workload == nil {
		cfg.Workload = twoMinutes
	}
	cfg.DetectEndlessRetries = true
	return func(trial *explore.Trial) error {
		c, err := sim.New(trial.Config(cfg))
		if err == nil {
			err = c.Create(objects...)
		}
		if err == nil {
			_, err = trial.Finish()
		}
		return err
	}
}

func in[T jobsim.Object](namespace string, o T) T {
	o.GetObjectMeta().Namespace = namespace
	return o
}

func TestConsequences(t *testing.T) {
	pay := job.New("pay", "pay:1")
	cron := cronjob.New("pay", "*/5 * * * *", pay)
	forbid := cron.WithConcurrencyPolicy(cronjob.ForbidConcurrent)
	for _, c := range []struct {
		object jobsim.Object
		name   string
		want   string
	}{
		{pay, "none", "[]"},
		{pay, "oom@1m", "[]"},
		{pay, "lose-node@1m", "[workRepeated]"},
		{pay.WithParallelism(2), "lose-node@1m", "[]"},
		{pay, "drain@1m+ignore-sigterm", "[podsOverlap]"},
		{pay.WithCompletions(2).WithParallelism(2), "none", "[]"},
		{pay, "hang@0s", "[neverEnds]"},
		{pay, "fail-always@0s", "[fails]"},
		{pay.WithRestartPolicy(pod.RestartOnFailure), "fail-always@0s", "[fails logsLost]"},
		{pay.WithActiveDeadlineSeconds(60), "bad-image@0s", "[fails]"},
		{pay.WithBackoffLimit(math.MaxInt32), "fail-always@0s", "[unknown]"},
		{cron, "none", "[]"},
		{cron, "hang@0s", "[neverEnds podsOverlap]"},
		{forbid, "hang@0s", "[neverEnds runsBlocked]"},
		{cron.WithConcurrencyPolicy(cronjob.ReplaceConcurrent), "bad-image@0s", "[deleted]"},
		{cron, "cron-down@5m", "[runsSkipped]"},
		{cronjob.New("pay", "0 0 30 2 *", pay), "none", "[neverStarts]"},
		{cronjob.New("pay", "@monthly", pay), "bad-image@0s", "[neverEnds]"},
	} {
		r := mustExplore(t, explore.Search{Disruptions: explore.All(), Case: c.name, Run: finishes(sim.Config{}, c.object)}).Results[0]
		require.NoError(t, r.Err)
		assert.Equal(t, c.want, fmt.Sprint(r.Outcomes[0].Consequences), "%s: %s", c.name, r.Outcomes[0].Result)
	}
}

func TestEqualNamesAreToldApart(t *testing.T) {
	backup := func() *job.Job { return job.New("backup", "x") }
	nightly := func() *cronjob.CronJob { return cronjob.New("backup", "0 3 * * *", backup()) }
	s := explore.Search{Disruptions: explore.Named("pull"), Run: finishes(sim.Config{},
		in("staging", nightly()), in("prod", nightly()), in("prod", backup()), job.New("other", "x"))}
	r := mustExplore(t, s)
	assert.ElementsMatch(t, []string{
		"none", "pull@0s:job=staging/backup", "pull@0s:job=cronjob/prod/backup", "pull@0s:job=job/prod/backup", "pull@0s:job=other",
	}, names(r))
	assert.Empty(t, r.Undisrupted)
	for name, want := range map[string]string{
		"pull@0s:job=cronjob/prod/backup": "CronJob prod/backup",
		"pull@0s:job=job/prod/backup":     "Job prod/backup",
		"pull@0s:job=backup:nth=2":        "CronJob staging/backup",
	} {
		s.Case = name
		outcomes := mustExplore(t, s).Results[0].Outcomes
		delayed := slices.DeleteFunc(outcomes, func(o explore.Outcome) bool { return o.Result.Duration < 5*time.Minute })
		require.Len(t, delayed, 1, name)
		assert.Equal(t, want, delayed[0].ID.String())
	}
}

func TestReportStatesItsCoverage(t *testing.T) {
	pay, other := job.New("pay", "x"), job.New("other", "x")
	onlyPay := func(j *job.Job) bool { return j.Name == "pay" }
	skipsDrains := func(trial *explore.Trial) error {
		if trial.Case() == "drain@1s" {
			trial.Skip()
		}
		return finishes(sim.Config{}, pay)(trial)
	}
	random := sim.Config{Seed: 7, Workload: workload.MustParseRun("succeed after 1m..2m")}
	maybe := sim.Config{Steps: []sim.Step{{Chance: 0.5, Do: func(*sim.Cluster) error { return nil }}}}
	pull := explore.Named("pull")
	for want, s := range map[string]explore.Search{
		`^Ran all \d+ cases: none failed.$`:                                              {Run: finishes(sim.Config{}, pay)},
		`\nNo case disrupted Job default/other.$`:                                        {Run: finishes(sim.Config{}, pay, other), Jobs: onlyPay, Disruptions: pull},
		`\nNo case tried cron-down.$`:                                                    {Run: finishes(sim.Config{}, pay), Disruptions: explore.Named("pull", "cron-down")},
		`\nNo case tried drain and evict.$`:                                              {Run: finishes(sim.Config{}, pay), Disruptions: explore.Named("pull", "drain", "evict"), Budget: 2},
		`^Ran 10 of 11 cases: none failed.\nThe test skipped 1 case, such as drain@1s.$`: {Run: skipsDrains, Disruptions: explore.Named("drain")},
		`used only seed 7\.`:                                                             {Run: finishes(random, pay), Disruptions: pull},
		`used only seed 0\.`:                                                             {Run: finishes(maybe, pay), Disruptions: pull},
		`such as pull@0s, stopped while a Job`:                                           {Run: finishes(sim.Config{MaxTime: 3 * time.Minute}, pay), Disruptions: pull},
	} {
		assert.Regexp(t, want, mustExplore(t, s).String())
	}
}

func TestACaseThatFailsBeforeItsDisruptionIsAnError(t *testing.T) {
	_, err := explore.Search{Disruptions: explore.Named("pull"), Run: func(trial *explore.Trial) error {
		if trial.Case() != "none" {
			return errors.New("the port is taken")
		}
		return finishes(sim.Config{}, job.New("pay", "x"))(trial)
	}}.Explore(t.Context())
	assert.ErrorContains(t, err, "case pull@0s failed before its first disruption")
	assert.ErrorContains(t, err, "the port is taken")
}

func TestOutcomesNameMistakes(t *testing.T) {
	mustExplore(t, explore.Search{Case: "none", Run: func(trial *explore.Trial) error {
		_, err := trial.Finish()
		assert.ErrorContains(t, err, "no cluster was built")
		_, err = sim.New(trial.Config(sim.Config{}))
		require.NoError(t, err)
		_, err = trial.Finish(explore.ID{Kind: "Job", Namespace: "default", Name: "pya"})
		assert.ErrorContains(t, err, "the case has no Job default/pya")
		return nil
	}})
}

// A program that charges and then marks charges twice if it is killed in between, however short that is.
func TestStepsAreMoments(t *testing.T) {
	for gap, want := range map[time.Duration]string{50 * time.Millisecond: "oom@20.05s", 0: "oom@step2"} {
		s := explore.Search{Disruptions: explore.Named("oom"), Run: func(trial *explore.Trial) error {
			charges, paid := 0, false
			mark := workload.Func(func(workload.Attempt) workload.Outcome { paid = true; return workload.Outcome{After: time.Minute} })
			charge := workload.Func(func(workload.Attempt) workload.Outcome { charges++; return workload.Outcome{After: gap, Next: mark} })
			start := workload.Func(func(workload.Attempt) workload.Outcome {
				if paid {
					return workload.Outcome{}
				}
				return workload.Outcome{After: 20 * time.Second, Next: charge}
			})
			if err := finishes(sim.Config{Workload: start}, job.New("pay", "x"))(trial); err != nil || charges == 1 {
				return err
			}
			return errors.New("charged twice")
		}}
		r := mustExplore(t, s)
		require.NotNil(t, r.Smallest, "gap %s", gap)
		assert.Equal(t, want, r.Smallest.Case)
		s.Case = want
		assert.EqualError(t, mustExplore(t, s).Results[0].Err, "charged twice")
	}
}

func TestCheckpointsAreMoments(t *testing.T) {
	work := sim.Config{Workload: workload.MustParseRun("succeed after 25m checkpoint 10m saving 1m")}
	r := mustExplore(t, explore.Search{Disruptions: explore.Named("oom"), Run: finishes(work, job.New("train", "x"))})
	assert.Subset(t, names(r), []string{"oom@10m59s", "oom@11m", "oom@21m59s", "oom@22m"})
	assert.True(t, r.Exhaustive)

	work.Workload = workload.MustParseRun("succeed after 72h checkpoint 1s")
	r = mustExplore(t, explore.Search{Disruptions: explore.Named("oom"), Budget: 20, Run: finishes(work, job.New("train", "x"))})
	assert.False(t, r.Exhaustive)
	assert.Subset(t, names(r), []string{"oom@1s", "oom@36h", "oom@72h"})
}

func TestAScenarioReportsItsOwnMoments(t *testing.T) {
	var failed []string
	writeFails := explore.Disruption{Name: "write-fails", Text: "a write fails", On: explore.EachMoment, Do: func(*sim.Cluster, explore.Target) error {
		failed = append(failed, "")
		return nil
	}}
	r := mustExplore(t, explore.Search{Workers: 1, Depth: 2, Disruptions: []explore.Disruption{writeFails}, Run: func(trial *explore.Trial) error {
		_, err := sim.New(trial.Config(sim.Config{}))
		require.NoError(t, err)
		assert.ErrorContains(t, trial.Reach(explore.Moment{Name: "1st"}), "must start with a lower-case letter")
		for _, name := range []string{"create", "update", "create"} {
			require.NoError(t, trial.Reach(explore.Moment{Name: name, Text: "at the " + name}))
		}
		return nil
	}})
	assert.Equal(t, []string{"none", "write-fails@create", "write-fails@update", "write-fails@create+write-fails@update"}, names(r))
	assert.Equal(t, "At 0s, a write fails at the update.", r.Results[2].Description)
	assert.Len(t, failed, 4)
}

func TestEndlessStepsEndAtALimit(t *testing.T) {
	var poll workload.Func
	poll = func(workload.Attempt) workload.Outcome { return workload.Outcome{After: time.Second, Next: poll} }
	r := mustExplore(t, explore.Search{Case: "none", Run: finishes(sim.Config{Workload: poll}, job.New("pay", "x"))}).Results[0]
	assert.Equal(t, []explore.Consequence{explore.Unknown}, r.Outcomes[0].Consequences)
	assert.Less(t, r.Outcomes[0].Until, 12*24*time.Hour)
}

func TestCancelingEndsACaseThatIsUnderWay(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	runs := 0
	interrupts := workload.Func(func(workload.Attempt) workload.Outcome {
		runs++
		cancel()
		return workload.Outcome{}
	})
	often, rarely := cronjob.New("a", "* * * * *", job.New("a", "x")), cronjob.New("b", "@weekly", job.New("b", "x"))
	_, err := explore.Search{Run: finishes(sim.Config{Workload: interrupts}, often, rarely)}.Explore(ctx)
	assert.ErrorIs(t, err, context.Canceled)
	assert.Equal(t, 1, runs)
}

func TestOneOutageDisruptsEveryCronJobThatIsDue(t *testing.T) {
	first := cronjob.New("first", "*/10 * * * *", job.New("first", "x"))
	second := cronjob.New("second", "*/10 * * * *", job.New("second", "x"))
	r := mustExplore(t, explore.Search{Run: finishes(sim.Config{}, first, second), Disruptions: explore.Named("cron-down")})
	assert.Equal(t, []string{"none", "cron-down@10m"}, names(r))
	assert.Empty(t, r.Undisrupted)
}
