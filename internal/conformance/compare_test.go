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

// compare runs a scenario in jobsim and in Kubernetes, and returns the Kubernetes trace and the diff.
// If Kubernetes leaves a choice open, the test forces jobsim's choice (kube.Plan.Like): always among
// equally ranked pods, and, if the traces differ, also for the order of simultaneous work. So jobsim's
// whole run must be one that Kubernetes can produce.
func compare(t *testing.T, s *scenario.Scenario, reconciler job.Reconciler) (*scenario.Trace, string) {
	return compareWith(t, s, reconciler, nil)
}

// guesses are the variants of a Kubernetes run that compareWith tries in turn. Each makes different assumptions about
// the order of simultaneous work that jobsim's trace does not record.
var guesses = []kube.Plan{{}, {ActionsSync: true}, {CollectorFirst: true}, {AsListed: true}}

// compareWith is like compare, but if adapter is not nil, it replaces Kubernetes' own Job controller.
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
		raced.Raced = true
		if left == "" {
			return raced, ""
		}
		diff = cmp.Or(diff, left)
	}
	return real, diff
}

// withWork returns jobsim's trace of s with Trace.Work, the order of the controllers' work, filled in. played is an
// earlier jobsim trace of s. If it lacks that order, the scenario is run again.
func withWork(s *scenario.Scenario, played, real *scenario.Trace) (*scenario.Trace, error) {
	if len(played.Work) > 0 {
		return played, nil
	}
	watched, err := ours.PlayWatched(s)
	if err != nil {
		return nil, err
	}
	// The specs in played's validation errors may have been removed, so remove them from watched too.
	played.OtherWords = real.OtherWords
	if diff := scenario.Diff(played, watched); diff != "" {
		return nil, fmt.Errorf("a controller that is only watched does something else:\n%s", diff)
	}
	return watched, nil
}

// playLike runs a scenario in Kubernetes and compares the trace with jobsim's trace, p.Like. It repeats the run while
// the traces differ only in events that client-go combines at random. If no run matches exactly, it accepts a run in
// which those events match by count.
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
