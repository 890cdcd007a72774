package sweep_test

import (
	"encoding/json"
	"errors"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

func sweepOf(j *job.Job, line string, runs int64) sweep.Sweep {
	s := sweep.Sweep{Runs: runs, FullSimulator: true, Scenario: sweep.Scenario{Config: sim.Config{Workload: workload.MustParseRun(line)}}}
	s.Scenario.Objects = append(s.Scenario.Objects, j)
	return s
}

// twoContainers returns a Job whose odds are not exact.
func twoContainers() *job.Job {
	j := job.New("pair", "app:1")
	j.Spec.Template.Spec.Containers = append(j.Spec.Template.Spec.Containers, pod.Container{Name: "second", Image: "app:1"})
	return j
}

func TestEachTrialEqualsASweepWithItsLimit(t *testing.T) {
	shards := job.New("shards", "app:1").WithCompletionMode(job.Indexed).WithCompletions(6).WithParallelism(2).WithBackoffLimitPerIndex(2)
	for _, j := range []*job.Job{twoContainers().WithRestartPolicy(pod.RestartOnFailure), shards} {
		s := sweepOf(j, "30% fail after 20s else succeed after 4m..9m", 100)
		choice, err := sweep.Chooser{Sweep: s, Want: 0.9}.Choose(t.Context())
		require.NoError(t, err)
		require.True(t, choice.Reached, j.Name)
		for _, trial := range choice.Trials {
			alone := s
			alone.Runs = trial.Runs
			alone.Scenario, err = s.Scenario.With(sweep.Setting{Field: choice.Field, Value: strconv.Itoa(int(trial.Limit))})
			require.NoError(t, err)
			r, err := alone.Run(t.Context())
			require.NoError(t, err)
			want, errWant := json.Marshal(r.Points[0].Tally)
			got, errGot := json.Marshal(trial.Tally)
			require.NoError(t, errors.Join(errWant, errGot))
			assert.JSONEq(t, string(want), string(got), "%s with the limit %d", j.Name, trial.Limit)
		}
	}
}

// The search starts from a guess that rests on fewer runs, and may be too low.
func TestChooseNamesALowLimitThatMayBeEnough(t *testing.T) {
	j := twoContainers()
	j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{{
		Action: job.ActionFailJob, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: "In", Values: []int32{42}},
	}}}
	guessesTooLow := 0
	for seed := range uint64(6) {
		s := sweepOf(j.WithBackoffLimit(100), "4% exit 42 else 10% fail else succeed after 1m", 300)
		s.Seed = seed
		r, err := s.Run(t.Context())
		require.NoError(t, err)
		choice, err := sweep.Chooser{Sweep: s, Want: r.Points[0].Odds.P - 0.01}.Choose(t.Context())
		require.NoError(t, err)
		require.False(t, choice.Reached)
		if len(choice.Trials) == 3 {
			guessesTooLow++
			assert.Equal(t, choice.Trials[1].Limit, choice.MayDo)
			assert.Less(t, choice.MayDo, int32(10))
		}
	}
	assert.Positive(t, guessesTooLow)
}
