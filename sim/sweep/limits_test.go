package sweep_test

import (
	"bytes"
	"math"
	"runtime"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestEndlessRetriesAreCutShortOnlyInALongRun(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for _, policy := range []pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure} {
		for _, until := range []time.Duration{24 * time.Hour, 30 * 24 * time.Hour, year} {
			j := job.New("endless", "app:1").WithRestartPolicy(policy).WithBackoffLimit(math.MaxInt32)
			s := sweep.Sweep{Scenario: scenarioDoing("fail after 1s..5s", j), Runs: 2, Workers: 1}
			s.Scenario.Config.MaxTime = until
			p := pointOf(t, s)
			assert.Equal(t, int64(2), p.Unfinished)
			attempts := p.Pods.Max() + p.Restarts.Max()
			assert.Equal(t, until == 24*time.Hour, attempts > 100, "%s until %s: %d attempts", policy, until, attempts)
			s.FullSimulator = true
			assert.Empty(t, cmp.Diff(p, pointOf(t, s)), "%s until %s", policy, until)
		}
	}
}

func TestGoCodeIsCalledInEveryRun(t *testing.T) {
	byName := workload.Func(func(a workload.Attempt) workload.Outcome {
		return workload.Outcome{After: time.Second, ExitCode: int32(a.Pod[len(a.Pod)-1] % 2)}
	})
	s := sweep.Scenario{Objects: []jobsim.Object{job.New("a", "app:1").WithBackoffLimit(0)}, Config: sim.Config{Workload: byName}}
	assert.InDelta(t, 0.5, pointOf(t, sweep.Sweep{Scenario: s, Runs: 100, Workers: 1}).Odds.P, 0.3)
}

func TestGoexitIsAnError(t *testing.T) {
	inWorkload := sweep.Sweep{Scenario: flaky(0, 0.5)}
	inWorkload.Scenario.Config.Workload = workload.Func(func(workload.Attempt) workload.Outcome {
		runtime.Goexit()
		return workload.Outcome{}
	})
	inProgress := sweep.Sweep{Scenario: flaky(0, 0.5), Progress: func(int64, int64) { runtime.Goexit() }}
	for _, s := range []sweep.Sweep{inWorkload, inProgress} {
		s.Runs, s.Workers = 100, 2
		r, err := s.Run(t.Context())
		assert.Nil(t, r)
		assert.ErrorContains(t, err, "runtime.Goexit")
	}
}

func TestGoCmpComparesResults(t *testing.T) {
	result := func(seed uint64) *sweep.Result {
		r, err := sweep.Sweep{Scenario: flaky(2, 0.5), Runs: 100, Seed: seed}.Run(t.Context())
		require.NoError(t, err)
		return r
	}
	assert.Empty(t, cmp.Diff(result(1), result(1)))
	assert.NotEmpty(t, cmp.Diff(result(1).Points[0].Pods, result(2).Points[0].Pods), "only the buckets differ")
	assert.Empty(t, cmp.Diff(sweep.Point{}, sweep.Point{}))

	choice := func(want float64) *sweep.Choice {
		c, err := sweep.Chooser{Sweep: sweep.Sweep{Scenario: flaky(2, 0.5), Runs: 100}, Want: want}.Choose(t.Context())
		require.NoError(t, err)
		return c
	}
	assert.Empty(t, cmp.Diff(choice(0.8), choice(0.8)))
	assert.Contains(t, cmp.Diff(choice(0.8), choice(0.9)), "Limit:")
}

func TestShardsOfDifferentBuildsDoNotMerge(t *testing.T) {
	shard := func(i int64, edit func(*sweep.Result)) *sweep.Result {
		r, err := sweep.Sweep{Scenario: flaky(2, 0.5), Runs: 10, Shard: i, Shards: 2}.Run(t.Context())
		require.NoError(t, err)
		require.NotEmpty(t, r.Build)
		edit(r)
		var file bytes.Buffer
		require.NoError(t, r.WriteJSON(&file))
		r, err = sweep.ReadResult("shard.json", file.Bytes())
		require.NoError(t, err)
		return r
	}
	thisBuild := func(*sweep.Result) {}
	otherBuild := func(r *sweep.Result) { r.Build = "v0.0.1" }
	noBuild := func(r *sweep.Result) { r.Build = "" }
	for _, edit := range []func(*sweep.Result){thisBuild, otherBuild, noBuild} {
		whole, err := sweep.Merge(shard(0, edit), shard(1, edit))
		require.NoError(t, err)
		assert.Empty(t, whole.Build)
	}
	for _, edit := range []func(*sweep.Result){otherBuild, noBuild} {
		for _, shards := range [][]*sweep.Result{{shard(0, thisBuild), shard(1, edit)}, {shard(0, edit), shard(1, thisBuild)}} {
			_, err := sweep.Merge(shards...)
			assert.ErrorContains(t, err, "run all shards with one program")
		}
	}
}

func TestFailuresOfAnAbsentContainerGiveNoOdds(t *testing.T) {
	script, err := workload.Parse("learned.yaml", []byte(`{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [
  {container: injected, run: {chance: 0.3, then: fail, else: succeed, observedRuns: 200}}, {run: succeed after 1m}]}`))
	require.NoError(t, err)
	s := sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{job.New("a", "app:1")}, Config: sim.Config{Workload: script}}, Runs: 10}
	_, err = s.Run(t.Context())
	assert.ErrorContains(t, err, "learned failures of container injected")
	_, err = sweep.Chooser{Sweep: s, Want: 0.5}.Choose(t.Context())
	assert.ErrorContains(t, err, "learned failures of container injected")

	// The trial runs that check a deadline promise no odds.
	findings, err := lint.Checker{Workload: script}.Check(t.Context(), []jobsim.Object{job.New("a", "app:1").WithActiveDeadlineSeconds(30)})
	require.NoError(t, err)
	assert.NotEmpty(t, findings)
}
