package forms_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// forEachLimit calls f with Jobs of several shapes and limits, which all have restartPolicy OnFailure.
func forEachLimit(t *testing.T, f func(t *testing.T, j *job.Job)) {
	one := job.New("work", "app:1").WithRestartPolicy(pod.RestartOnFailure)
	pair := one.WithCompletions(1)
	pair.Spec.Template.Spec.Containers = []pod.Container{{Name: "a", Image: "a"}, {Name: "b", Image: "b"}}
	for name, j := range map[string]*job.Job{
		"one pod": one, "two containers": pair, "init container": one.WithInitContainer("prepare", "app:1"),
		"in turn": one.WithCompletions(3),
		"indexed": one.WithCompletions(3).WithParallelism(3).WithCompletionMode(job.Indexed),
		"rounds":  one.WithCompletions(6).WithParallelism(3).WithCompletionMode(job.Indexed),
	} {
		for _, limit := range []int32{0, 1, 2, 3, 4, 6, 7} {
			t.Run(fmt.Sprint(name, ", limit ", limit), func(t *testing.T) { f(t, j.WithBackoffLimit(limit)) })
		}
	}
}

func TestAnUntimedSuccessGetsNoExtraAttempt(t *testing.T) {
	forEachLimit(t, func(t *testing.T, j *job.Job) {
		run := func(line string) sim.Result {
			r, err := sim.RunJob(j, workload.MustParseRun(line))
			require.NoError(t, err)
			return r
		}
		for _, failures := range []string{"fail x1", "fail x2", "fail x3 after 10s"} {
			untimed := run(failures)
			assert.Equal(t, run(failures+", succeed after 5m").Status, untimed.Status, failures)
			if untimed.Status == job.Complete && j.Spec.Parallelism == nil {
				assert.Equal(t, run(failures+", succeed after 0s").Duration, untimed.Duration, failures)
			}
		}
	})
}

func TestOddsAndBoundsAllowForTheLimit(t *testing.T) {
	slow.Test(t)
	forEachLimit(t, func(t *testing.T, j *job.Job) {
		cfg := sim.Config{Workload: workload.MustParseRun("50% fail")}
		s := sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{j}, Config: cfg}, Runs: 20, Workers: 1}
		var tables [2]strings.Builder
		for i := range tables {
			s.FullSimulator = i == 1
			odds, err := s.Run(t.Context())
			require.NoError(t, err)
			require.NoError(t, odds.WriteTable(&tables[i]))
			b, err := bounds.OfIn(cfg, j)
			require.NoError(t, err)
			assert.LessOrEqual(t, odds.Points[0].Duration.Max(), int64(b.Latest.At))
		}
		assert.Equal(t, tables[1].String(), tables[0].String())
	})
}

func TestTheRestartThatReachesTheLimitFailsTheJob(t *testing.T) {
	fail, succeed := workload.Fail(), workload.Succeed()
	twiceThen := func(last workload.Workload) workload.Workload { return workload.Sequence(fail, fail, last) }
	byNumber := workload.Func(func(a workload.Attempt) workload.Outcome { return twiceThen(succeed).Run(a) })
	for name, test := range map[string]struct {
		work workload.Workload
		want job.ConditionType
	}{
		"a line":             {workload.MustParseRun("fail x2, succeed"), job.Failed},
		"an omitted success": {workload.MustParseRun("fail x2"), job.Failed},
		"Succeed":            {twiceThen(succeed), job.Failed},
		"Exit(0)":            {twiceThen(workload.Exit(0)), job.Failed},
		"OOMKilledChild":     {twiceThen(workload.OOMKilledChild()), job.Failed},
		"with a log":         {twiceThen(succeed.WithLog("done")), job.Failed},
		"with OnTerm":        {workload.OnTerm(workload.Termination{}, twiceThen(succeed)), job.Failed},
		"inside a Func":      {byNumber, job.Failed},
		"after 0s":           {workload.MustParseRun("fail x2, succeed after 0s"), job.Complete},
		"after 1s":           {workload.MustParseRun("fail x2, succeed after 1s"), job.Complete},
		"After(0)":           {twiceThen(workload.After(0, succeed)), job.Complete},
		"After(0) outside":   {workload.After(0, twiceThen(succeed)), job.Complete},
		"an Outcome":         {twiceThen(workload.Outcome{}), job.Complete},
	} {
		t.Run(name, func(t *testing.T) {
			run := func(policy pod.RestartPolicy, limit int32) sim.Result {
				return simtest.RunJob(t, job.New("pi", "perl:5.34").WithRestartPolicy(policy).WithBackoffLimit(limit), test.work)
			}
			assert.Equal(t, test.want, run(pod.RestartOnFailure, 2).Status)
			assert.Equal(t, job.Complete, run(pod.RestartOnFailure, 3).Status)
			assert.Equal(t, job.Complete, run(pod.RestartNever, 2).Status)
			if name != "after 1s" {
				assert.Equal(t, 11*time.Second, run(pod.RestartOnFailure, 3).Duration)
				assert.Equal(t, 31*time.Second, run(pod.RestartNever, 2).Duration)
			}
		})
	}
}

func TestSucceedTakesNoTimeFromTheManifest(t *testing.T) {
	for _, shape := range []string{"annotated, OnFailure", "sleeping, OnFailure"} {
		assert.Equal(t, "1 0", runsOf(t, workload.Sequence(workload.Fail(), workload.Succeed()), shapes()[shape]), shape)
	}
}

// drawSerialJob returns a Job with OnFailure that runs one pod at a time, and has no deadline.
func drawSerialJob(r *rand.Rand) *job.Job {
	j := job.New("work", "app:1").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(r.Int32N(5)).WithCompletions(1 + r.Int32N(3))
	switch r.IntN(5) {
	case 0:
		return j.WithInitContainer("prepare", "app:1")
	case 1:
		return j.WithContainer("second", "app:1")
	case 2:
		return j.WithCompletionMode(job.Indexed)
	}
	return j
}

// drawFailures returns a function that puts random failures in front of a success.
func drawFailures(r *rand.Rand) func(success workload.Workload) workload.Workload {
	fail := workload.After(time.Duration(r.IntN(3))*7*time.Second, workload.Fail())
	certain, chance := r.IntN(3), workload.Probability(r.IntN(3))/5
	return func(success workload.Workload) workload.Workload {
		entries := slices.Repeat([]workload.Workload{fail}, certain)
		return workload.Sequence(append(entries, workload.Chance(chance, fail, success))...)
	}
}

func TestAnUntimedSuccessHasTheOddsOfARealProgram(t *testing.T) {
	exactOdds := 0
	for seed := range uint64(40) {
		r := rand.New(rand.NewPCG(seed, 0))
		j, failuresThen := drawSerialJob(r), drawFailures(r)
		untimed := failuresThen([]workload.Workload{workload.Succeed(), workload.MustParseRun("succeed")}[seed%2])
		timed := failuresThen(workload.MustParseRun("succeed after 5m"))
		sweepOf := func(w workload.Workload) sweep.Sweep {
			return sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{j}, Config: sim.Config{Workload: w}}, Runs: 10, Workers: 1}
		}
		pointOf := func(w workload.Workload, full bool) sweep.Point {
			s := sweepOf(w)
			s.FullSimulator = full
			result, err := s.Run(t.Context())
			require.NoError(t, err)
			return result.Points[0]
		}
		want := pointOf(timed, true)
		b, err := bounds.OfIn(sim.Config{Workload: untimed}, j)
		require.NoError(t, err)
		for _, full := range []bool{false, true} {
			got := pointOf(untimed, full)
			require.Equal(t, want.Odds, got.Odds, "seed %d: %s", seed, untimed)
			require.Equal(t, want.Exact, got.Exact, "seed %d: %s", seed, untimed)
			require.LessOrEqual(t, got.Duration.Max(), int64(b.Latest.At), "seed %d: %s", seed, untimed)
		}
		if want.Exact != nil {
			exactOdds++
		}
		limitFor := func(w workload.Workload) string {
			c, err := sweep.Chooser{Sweep: sweepOf(w), Want: 0.7}.Choose(t.Context())
			require.NoError(t, err)
			return fmt.Sprint(c.Limit, ", exact: ", c.Exact)
		}
		require.Equal(t, limitFor(timed), limitFor(untimed), "seed %d: %s", seed, untimed)
	}
	assert.Greater(t, exactOdds, 15)
}

func TestOddsAtTheLimit(t *testing.T) {
	j := job.New("pi", "perl:5.34").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(1)
	s := sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{j}, Config: sim.Config{Workload: workload.MustParseRun("30% fail")}}, Runs: 100}
	odds, err := s.Run(t.Context())
	require.NoError(t, err)
	assert.Equal(t, new(0.7), odds.Points[0].Exact)
	choice, err := sweep.Chooser{Sweep: s, Want: 0.9}.Choose(t.Context())
	require.NoError(t, err)
	assert.EqualValues(t, 2, choice.Limit)
	b, err := bounds.OfIn(s.Scenario.Config, j)
	require.NoError(t, err)
	assert.True(t, b.Latest.IsExact, "a Job with one pod keeps its exact bounds")
}

func TestBoundsAllowForTheManifestsTime(t *testing.T) {
	for shape, want := range map[string]time.Duration{"annotated": 20*time.Minute + 11*time.Second, "sleeping": 191 * time.Second} {
		j := shapes()[shape].(*job.Job).WithBackoffLimit(1)
		b, err := bounds.OfIn(sim.Config{Workload: workload.MustParseRun("10% fail")}, j)
		require.NoError(t, err)
		assert.Equal(t, want, b.Latest.At, shape)
	}
}
