package casetest

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/jobsim/jobsim/sim/explore"
)

// ErrEnclosingTest means that the test which runs a search has begun to fail during a case. A case sees only
// the assertions on its own t, so its verdict cannot be trusted.
var ErrEnclosingTest = errors.New("an assertion failed on the enclosing test's t, or the race detector found a race")

// WatchTest returns a function that reports whether t has begun to fail since the call of WatchTest.
func WatchTest(t testing.TB) (beganToFail func() bool) {
	hadFailed := t.Failed()
	return func() bool { return !hadFailed && t.Failed() }
}

// exploreWatching runs the search s. It stops with [ErrEnclosingTest] if t begins to fail during a case.
func exploreWatching(t testing.TB, s explore.Search) (*explore.Report, error) {
	t.Helper()
	if t.Failed() {
		t.Log("jobsim: The test has already failed, so this search cannot see assertions on the enclosing test's t.")
	}
	ctx, stop := context.WithCancelCause(Context(t))
	defer stop(nil)
	beganToFail := WatchTest(t)
	run := s.Run
	s.Run = func(trial *explore.Trial) error {
		err := run(trial)
		if beganToFail() {
			where := ""
			if s.Workers == 1 { // otherwise a concurrent case may be at fault
				where = " in case " + trial.Case()
			}
			stop(fmt.Errorf("the search stopped%s, because %w. Assertions must use the t that jobsim passes to your function, "+
				"as in assert.New(t) or gomega.NewWithT(t)", where, ErrEnclosingTest))
		}
		return err
	}
	report, err := s.Explore(ctx)
	if cause := context.Cause(ctx); errors.Is(cause, ErrEnclosingTest) {
		return nil, cause
	}
	return report, err
}
