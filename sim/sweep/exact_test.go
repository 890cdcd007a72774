package sweep_test

import (
	"bytes"
	"encoding/json"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// scenarioOf returns a Job with settings such as "backoffLimit=2 parallelism=3", and a workload.
func scenarioOf(t *testing.T, settings, run string) sweep.Scenario {
	w, err := workload.ParseRun(run)
	require.NoError(t, err)
	j := job.New("odds", "busybox")
	j.Spec.Template.Spec.RestartPolicy = "Never"
	s := sweep.Scenario{Objects: []jobsim.Object{j}, Config: sim.Config{Workload: w}}
	for text := range strings.FieldsSeq(settings) {
		setting, err := sweep.ParseSetting(text)
		require.NoError(t, err)
		s, err = s.With(setting)
		require.NoError(t, err)
	}
	return s
}

func pointOf(t *testing.T, s sweep.Sweep) sweep.Point {
	r, err := s.Run(t.Context())
	require.NoError(t, err)
	return r.Points[0]
}

const (
	coin      = "60% succeed after 2s else fail after 3s"
	spread    = "60% succeed after 2s..9s else fail after 2s..5s"
	onFailure = "template.spec.restartPolicy=OnFailure "
	indexed   = "completionMode=Indexed completions=2 parallelism=2 "
)

// A successPolicy or podFailurePolicy that has no effect makes the sweep enumerate the outcomes with
// the full simulator, which must agree with the formula.
func TestFormulaMatchesEnumeration(t *testing.T) {
	for _, settings := range []string{
		"backoffLimit=0", "backoffLimit=10", "backoffLimit=2 completions=3 parallelism=2", indexed + "backoffLimit=3",
		indexed + "backoffLimitPerIndex=2", indexed + "backoffLimitPerIndex=2 backoffLimit=3", indexed + "backoffLimitPerIndex=1 maxFailedIndexes=0",
		onFailure + indexed + "parallelism=1 backoffLimit=3", onFailure + indexed + "parallelism=1 backoffLimit=0",
	} {
		for _, run := range []string{coin, "20% succeed after 2s else fail after 2s, " + coin} {
			s := scenarioOf(t, settings, run)
			formula := pointOf(t, sweep.Sweep{Scenario: s, Runs: 1}).Exact
			require.NotNil(t, formula, settings)
			if spec := &s.Objects[0].(*job.Job).Spec; strings.HasPrefix(settings, onFailure) {
				spec.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{{SucceededCount: spec.Completions}}}
			} else {
				spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{{
					Action: job.ActionFailJob, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: "In", Values: []int32{42}},
				}}}
			}
			enumerated := pointOf(t, sweep.Sweep{Scenario: s, Runs: 1}).Exact
			require.NotNil(t, enumerated, settings)
			assert.InDelta(t, *enumerated, *formula, 1e-11, "%s: %s", settings, run)
		}
	}
}

func TestExactMatchesSamples(t *testing.T) {
	const runs = 20_000
	for _, c := range [][2]string{
		{"backoffLimit=14 completions=20 parallelism=5", spread},
		{"backoffLimit=4 completions=20 parallelism=5 failure=0.2", spread},
		{indexed + "completions=9 backoffLimitPerIndex=2 backoffLimit=6", spread},
		{"activeDeadlineSeconds=20", coin},
		{onFailure + "backoffLimit=2", "60% succeed else fail after 2s"},
	} {
		p := pointOf(t, sweep.Sweep{Scenario: scenarioOf(t, c[0], c[1]), Runs: runs})
		require.NotNil(t, p.Exact, c[0])
		assert.InDelta(t, *p.Exact, p.Odds.P, 4*math.Sqrt(0.25/runs), c[0])
	}
}

func TestNoExactOddsIfTimingMatters(t *testing.T) {
	cut, preempted := scenarioOf(t, "", spread), scenarioOf(t, "", coin)
	cut.Config.MaxTime, preempted.Config.PreemptEvery = time.Minute, time.Minute
	for i, s := range []sweep.Scenario{
		cut, preempted,
		scenarioOf(t, "activeDeadlineSeconds=20", spread),
		scenarioOf(t, "template.spec.activeDeadlineSeconds=4", spread),
		scenarioOf(t, onFailure+indexed, spread),
		scenarioOf(t, onFailure, "50% succeed after 0s..2s else fail after 2s"),
		scenarioOf(t, "", "50% succeed after 1s..2s else hang"),
	} {
		assert.Nil(t, pointOf(t, sweep.Sweep{Scenario: s, Runs: 1}).Exact, "scenario %d", i)
	}
}

func TestBothEnginesGiveTheSameResult(t *testing.T) {
	for _, s := range []sweep.Scenario{
		scenarioOf(t, indexed+"failure=0.3", spread),
		scenarioOf(t, onFailure+indexed, "60% succeed after 0s..3s else fail"),
		scenarioOf(t, "completions=2", "90% succeed after 1s else hang"),
	} {
		var results [2]bytes.Buffer
		for i := range results {
			some := sweep.Sweep{Scenario: s, Runs: 100, FullSimulator: i == 1}
			r, err := some.Run(t.Context())
			require.NoError(t, err)
			require.NoError(t, r.WriteJSON(&results[i]))
			c, err := sweep.Chooser{Sweep: some, Want: 0.7}.Choose(t.Context())
			require.NoError(t, err)
			require.NoError(t, json.NewEncoder(&results[i]).Encode([]any{c.Reached, c.Limit, c.Deadline}))
		}
		assert.Equal(t, results[0].String(), results[1].String())
	}
}

func TestChooseIsExact(t *testing.T) {
	// 0.4 to the power of 23 is the first below 1e-9.
	c, err := sweep.Chooser{Sweep: sweep.Sweep{Scenario: scenarioOf(t, "", coin)}, Want: 1 - 1e-9}.Choose(t.Context())
	require.NoError(t, err)
	assert.True(t, c.Exact)
	assert.Equal(t, int32(22), c.Limit)
	assert.Equal(t, int64(10_000), c.Trials[1].Runs)
}

func TestChooseGivesUpEarly(t *testing.T) {
	for _, s := range []sweep.Scenario{scenarioOf(t, "", "fail"), sampled(scenarioOf(t, "", "fail"))} {
		c, err := sweep.Chooser{Sweep: sweep.Sweep{Scenario: s}, Want: 0.9999, MaxLimit: 10}.Choose(t.Context())
		require.NoError(t, err)
		assert.False(t, c.Reached)
		require.Len(t, c.Trials, 1)
		assert.Equal(t, int64(100), c.Trials[0].Runs)
	}
}

func TestAdviceHoldsWithARealKubelet(t *testing.T) {
	for _, settings := range []string{onFailure, "completions=5"} {
		s := scenarioOf(t, settings, "50% succeed after 4s else fail after 4s")
		c, err := sweep.Chooser{Sweep: sweep.Sweep{Scenario: s}, Want: 0.95}.Choose(t.Context())
		require.NoError(t, err)
		spec := &s.Objects[0].(*job.Job).Spec
		spec.BackoffLimit, spec.ActiveDeadlineSeconds, s.Config.KubeletCadence = &c.Limit, &c.Deadline, true
		p := pointOf(t, sweep.Sweep{Scenario: s, Runs: 500})
		assert.Zero(t, p.Failed[job.ReasonDeadlineExceeded], settings)
	}
}

func TestChooseOnSpotNodes(t *testing.T) {
	// A pod survives with probability exp(-1.5), so 9 attempts give 89.7%, 12 give 95.2%.
	s := scenarioOf(t, "", "succeed after 6h")
	s.Config.PreemptEvery = 4 * time.Hour
	c, err := sweep.Chooser{Sweep: sweep.Sweep{Scenario: s, Runs: 400}, Want: 0.9}.Choose(t.Context())
	require.NoError(t, err)
	assert.False(t, c.Exact)
	assert.InDelta(t, 10, c.Limit, 1)
}

func TestShortcutsStepAsideForRootUser(t *testing.T) {
	j := job.New("root", "busybox")
	j.Spec.Template.Spec.Extra = &pod.ExtraSpec{SecurityContext: &pod.PodSecurityContext{RunAsNonRoot: new(true), RunAsUser: new(int64(0))}}
	s := sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{j}}, Runs: 3}
	r, err := s.Run(t.Context())
	require.NoError(t, err)
	assert.EqualValues(t, 3, r.Points[0].Unfinished)
	assert.Nil(t, r.Points[0].Exact)
}
