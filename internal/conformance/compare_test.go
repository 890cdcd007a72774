package conformance

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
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

// guesses are the ways to follow jobsim in what its trace does not say.
var guesses = []kube.Plan{{}, {ActionsSync: true}, {CollectorFirst: true}, {AsListed: true}}

// compareWith is compare with an adapter in the place of Kubernetes' own Job controller;
// nil: with that.
func compareWith(t *testing.T, s *scenario.Scenario, reconciler job.Reconciler, adapter *controller.Controller) (*scenario.Trace, string) {
	played, err := ours.Play(s, reconciler)
	if err != nil {
		return kube.Play(t, s, kube.Plan{Adapter: adapter}), err.Error()
	}
	real, diff := playLike(t, s, kube.Plan{Like: played, Adapter: adapter})
	if diff == "" {
		return real, ""
	}
	watched, err := withWork(s, played, real)
	if err != nil {
		return real, err.Error()
	}
	diff = ""
	for _, guess := range guesses {
		guess.Like, guess.Adapter = watched, adapter
		raced, left := playLike(t, s, guess)
		if raced.Raced = true; left == "" {
			return raced, ""
		}
		diff = cmp.Or(diff, left)
	}
	return real, diff
}

// withWork is the trace that was played, with what the controllers did in which order.
func withWork(s *scenario.Scenario, played, real *scenario.Trace) (*scenario.Trace, error) {
	if len(played.Work) > 0 {
		return played, nil
	}
	watched, err := ours.PlayWatched(s)
	if err != nil {
		return nil, err
	}
	played.OtherWords = real.OtherWords // what it leaves out is left out of played by now
	if diff := scenario.Diff(played, watched); diff != "" {
		return nil, fmt.Errorf("a controller that is only watched does something else:\n%s", diff)
	}
	return watched, nil
}

// playLike plays a scenario in Kubernetes until it is like the plan's trace, or differs by more than chance.
// That events are alike only in their number is enough where no play comes nearer.
func playLike(t *testing.T, s *scenario.Scenario, p kube.Plan) (real *scenario.Trace, diff string) {
	var nearest *scenario.Trace
	for range 21 {
		real = kube.Play(t, s, p)
		diff = scenario.Diff(real, p.Like)
		switch {
		case real.IsOnlyCounted():
			nearest = real
		case diff == "" || !scenario.MayBeChance(real, p.Like):
			return real, diff
		}
	}
	if nearest != nil {
		return nearest, ""
	}
	return real, diff
}
