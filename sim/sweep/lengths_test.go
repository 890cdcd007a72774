package sweep_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/sweep"
)

const training = "succeed after 30m..1h..2h..3h..16h"

func preemptedScenario(t *testing.T, settings, run string) sweep.Scenario {
	s := scenarioOf(t, settings, run)
	s.Config.PreemptEvery = 4 * time.Hour
	return s
}

func TestExactOddsOfPreemptedWork(t *testing.T) {
	// Work of the given hours completes unless all seven attempts are preempted.
	completes := func(hours float64) float64 { return 1 - math.Pow(1-math.Exp(-hours/4), 7) }
	ignoring := preemptedScenario(t, "backoffLimit=1", "10% fail after 1m else succeed after 8h")
	withRule(job.ActionIgnore, 0)(&ignoring)
	for name, c := range map[string]struct {
		scenario sweep.Scenario
		want     float64
	}{
		"a range":                  {preemptedScenario(t, "", training), 0.8808},
		"two lengths":              {preemptedScenario(t, "", "90% succeed after 1h else succeed after 16h"), 0.9*completes(1) + 0.1*completes(16)},
		"a replacement also fails": {ignoring, 0.7976},
	} {
		p := pointOf(t, sweep.Sweep{Scenario: c.scenario, Runs: 10_000})
		require.NotNil(t, p.Exact, name)
		assert.InDelta(t, c.want, *p.Exact, 1e-4, name)
		assert.InDelta(t, c.want, p.Odds.P, 0.015, name)
	}
}

func TestChooseALimitForPreemptedWork(t *testing.T) {
	c, err := sweep.Chooser{Sweep: sweep.Sweep{Scenario: preemptedScenario(t, "", training), Runs: 100}, Want: 0.99}.Choose(t.Context())
	require.NoError(t, err)
	assert.True(t, c.Exact)
	assert.EqualValues(t, 71, c.Limit)
}

// randomPreempted returns a small Job with a random run time whose pods are preempted, and a description of it.
func randomPreempted(t *testing.T, seed uint64) (sweep.Scenario, string) {
	r := rand.New(rand.NewPCG(seed, 0))
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	settings := fmt.Sprintf("backoffLimit=%d ", r.IntN(8)) +
		pick("", "completions=3", "completions=4 parallelism=2", indexed, indexed+"backoffLimitPerIndex=2", onFailure, onFailure+indexed)
	run := pick("", "", "20% fail after 1m..2h else ") +
		pick(training, "succeed after 1h..6h", "succeed after exponential 2h", "80% succeed after 1h else succeed after 5h..9h")
	s := preemptedScenario(t, settings, run)
	if r.IntN(4) == 0 {
		withInit(&s)
	}
	return s, fmt.Sprintf("seed %d: %s; %s", seed, settings, run)
}

func TestBothEnginesRepeatPreemptedWorkAlike(t *testing.T) {
	for seed := range slow.Sample(40, 150) {
		scenario, name := randomPreempted(t, seed)
		s := sweep.Sweep{Scenario: scenario, Runs: 10, Worst: 10}
		fast := pointOf(t, s)
		s.FullSimulator = true
		require.Empty(t, cmp.Diff(pointOf(t, s), fast), name)
	}
}

func TestExactOddsOfPreemptedWorkMatchSamples(t *testing.T) {
	const runs = 10_000
	exact := 0
	for seed := range slow.Sample(20, 60) {
		scenario, name := randomPreempted(t, seed)
		if pointOf(t, sweep.Sweep{Scenario: scenario, Runs: 1}).Exact == nil {
			continue
		}
		exact++
		p := pointOf(t, sweep.Sweep{Scenario: scenario, Runs: runs})
		assert.InDelta(t, *p.Exact, p.Odds.P, 4*math.Sqrt(*p.Exact*(1-*p.Exact)/runs)+1e-3, name)
	}
	assert.Greater(t, exact, 5)
}
