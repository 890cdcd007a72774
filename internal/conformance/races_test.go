package conformance

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// raceShare is the ratio of TestJobs scenarios to TestRaces scenarios. twiceShare is the same ratio for
// TestTheRealSideIsDeterminate.
const raceShare, twiceShare = 5, 20

// TestRaces runs random scenarios whose actions happen within a nanosecond of a controller sync.
func TestRaces(t *testing.T) {
	played, others := 0, 0
	for _, seed := range round.Seeds("race", *round.Scenarios/raceShare) {
		s := scenario.Generate(seed, round.LeftOut()...)
		if !ontoSyncs(t, s) {
			continue
		}
		real, diff := compare(t, s, nil)
		if diff != "" {
			t.Errorf("%s\n%s\nto repeat: go test -run TestRaces -scenario %s", s, diff, round.Name(seed))
		}
		played++
		others += count(real.Raced)
	}
	t.Logf("%d scenarios; in %d the controller took another turn than the usual one", played, others)
}

// ontoSyncs moves each action to a time at which the original scenario's Job status changed, or to the
// sync one second later. It reports whether it moved any action.
func ontoSyncs(t *testing.T, s *scenario.Scenario) bool {
	played, err := ours.Play(s, nil)
	require.NoError(t, err)
	var syncs []time.Duration
	for _, e := range played.Entries {
		if e.Kind == scenario.StatusEntry && e.At > 0 {
			syncs = append(syncs, e.At, e.At+time.Second)
		}
	}
	if len(syncs) == 0 || len(s.Actions) == 0 {
		return false
	}
	r := rand.New(rand.NewPCG(s.Seed, 0))
	aside := []time.Duration{-1, 0, 0, 0, 1}
	for i := range s.Actions {
		s.Actions[i].At = syncs[r.IntN(len(syncs))] + aside[r.IntN(len(aside))]
	}
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return true
}

// TestTheRealSideIsDeterminate runs each scenario twice in Kubernetes and checks that the traces match.
// Otherwise a difference from jobsim would prove nothing.
func TestTheRealSideIsDeterminate(t *testing.T) {
	for _, seed := range round.Seeds("twice", *round.Scenarios/twiceShare) {
		s := scenario.Generate(seed, round.LeftOut()...)
		once, again := kube.Play(t, s, kube.Plan{}), kube.Play(t, s, kube.Plan{})
		diff := scenario.Diff(once, again)
		require.True(t, diff == "" || scenario.MayBeChance(once, again), "%s differs from time to time\n%s", round.Name(seed), diff)
	}
}
