package conformance

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/correlate"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// compare plays a scenario on both sides and returns the real trace and the
// difference. Where Kubernetes is free to choose, it is made to choose as jobsim
// did: among pods of equal rank at once, and, where the sides differ, in which order
// the controllers do what is due at one moment (kube.Plan.Like). So jobsim has to do
// from beginning to end what Kubernetes can do.
func compare(t *testing.T, s *scenario.Scenario, reconciler job.Reconciler) (*scenario.Trace, string) {
	return compareWith(t, s, reconciler, nil)
}

// compareWith is compare with an adapter in the place of Kubernetes' own Job controller;
// nil: with that.
func compareWith(t *testing.T, s *scenario.Scenario, reconciler job.Reconciler, adapter *controller.Controller) (*scenario.Trace, string) {
	played, err := ours.Play(s, reconciler)
	if err != nil {
		return kube.Play(t, s, kube.Plan{Adapter: adapter}), err.Error()
	}
	real := kube.Play(t, s, kube.Plan{Like: played, Adapter: adapter})
	if scenario.Same(real, played) || len(played.Work) > 0 {
		return real, scenario.Diff(real, played)
	}
	watched, err := ours.PlayWatched(s)
	require.NoError(t, err)
	played.OtherWords = real.OtherWords // what it leaves out is left out of played by now
	require.Empty(t, scenario.Diff(played, watched), "a controller that is only watched does something else")
	var diff string
	for _, guess := range []kube.Plan{{}, {ActionsSync: true}, {OlderFirst: true}} { // of what a trace does not say
		guess.Like, guess.Adapter = watched, adapter
		raced, left := playLike(t, s, guess)
		if raced.Raced = true; left == "" {
			return raced, ""
		}
		diff = cmp.Or(diff, left)
	}
	return real, diff
}

// playLike plays a scenario in Kubernetes until it is like the plan's trace, or differs by more than chance.
func playLike(t *testing.T, s *scenario.Scenario, p kube.Plan) (real *scenario.Trace, diff string) {
	for range 21 {
		real = kube.Play(t, s, p)
		if diff = scenario.Diff(real, p.Like); !isChance(diff) {
			break
		}
	}
	return real, diff
}

// isChance reports whether a difference may be one of luck: which of ten similar messages
// client-go's recorder forgets is random, and decides whether one that comes again is combined
// with others (EventAggregator.EventAggregate).
func isChance(diff string) bool { return strings.Contains(diff, correlate.CombinedPrefix) }
