package sim_test

import (
	"errors"
	"flag"
	"testing"
	"time"

	"github.com/benbjohnson/clock"
	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/internal/dev/fuzz"
	_ "github.com/jobsim/jobsim/internal/dev/seed"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim"
)

// Stop rapid from writing failure files into testdata, which holds the transcripts. The seed that rapid
// prints is enough to reproduce a failure.
func init() {
	if err := flag.Set("rapid.nofailfile", "true"); err != nil {
		panic(err)
	}
}

// TestWhateverHappens runs random scenarios, and checks every revision against Kubernetes' invariants.
func TestWhateverHappens(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) { drawHistory(t).check(t) })
}

// FuzzHistory checks the invariants in scenarios that the fuzzer generates, some with watch lag or API
// faults. It also checks that two runs of a scenario produce identical revisions.
func FuzzHistory(f *testing.F) {
	fuzz.Property(f, 8<<10, func(t *rapid.T) {
		h := drawHistory(t)
		if rapid.Bool().Draw(t, "late") {
			h.late(t)
		}
		if rapid.Bool().Draw(t, "faulty") {
			h.faulty(t)
		}
		h.check(t)
		h.twice(t)
	})
}

// TestWhateverHappensLate runs random scenarios with a watch lag of up to 3 s. The cluster must still
// reach a correct final state.
func TestWhateverHappensLate(t *testing.T) {
	slow.Test(t)
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) { drawHistory(t).late(t).check(t) })
}

// TestWhateverHappensUnderFaults runs random scenarios in which API calls fail and controllers crash. The
// cluster must reach a correct final state after the faults stop.
func TestWhateverHappensUnderFaults(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) { drawHistory(t).faulty(t).check(t) })
}

// check runs the history, and fails the test if an invariant is violated.
func (h *history) check(t *rapid.T) {
	c, a := h.begin(t)
	if err := c.RunFor(horizon + calm); err != nil {
		t.Fatalf("%v\n%s", err, h)
	}
	a.finish(c)
	for _, j := range c.Jobs("") {
		if ref := j.ControllerOf(); ref != nil {
			t.Errorf("job %s is left behind by the CronJob", j.Name)
		}
	}
	if h.ends() && !a.given {
		a.checkProgress(c)
	}
	for _, rule := range a.broken {
		t.Errorf("%s", rule)
	}
	if t.Failed() {
		t.Fatalf("%s", h)
	}
	if a.mayGoOn() {
		return
	}
	a.guard.Stop() // the rest of the run can cover 12 hours, which is slow with the guard
	err := c.Run()
	if err != nil && !sim.IsBound(err) {
		t.Fatalf("a run does not end: %v\n%s", err, h)
	}
	if _, idle := errors.AsType[*sim.IdleError](err); idle {
		before := unfinished(c)
		if c.RunFor(time.Hour) == nil {
			require.Equal(t, before, unfinished(c), "they were said to wait for ever\n%s", h)
		}
	}
}

// unfinished returns the names of the pods that have not ended.
func unfinished(c *sim.Cluster) (names []string) {
	for _, p := range c.Pods("") {
		if !p.IsTerminal() {
			names = append(names, p.Name)
		}
	}
	return names
}

// TestWhateverHappensTwice checks that two runs of a random scenario produce identical revisions. The
// second run reuses the cluster through Reset. Its Job controller also reads all pods in every sync,
// instead of only the pods that have changed.
func TestWhateverHappensTwice(t *testing.T) {
	slow.Test(t)
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		if rapid.Bool().Draw(t, "late") {
			h.late(t)
		}
		h.twice(t)
	})
}

func (h *history) twice(t *rapid.T) {
	c, first := h.begin(t)
	require.NoError(t, c.RunFor(horizon))
	again := *h
	again.Config.Reconciler = plain{h.Config.Controller}
	require.NoError(t, c.Reset(again.Config))
	second := again.beginOn(t, c)
	require.NoError(t, c.RunFor(horizon))
	second.guard.Compare()
	require.Empty(t, cmp.Diff(first.lines, second.lines), "%s", h)
}

// TestWhateverHappensByAClock runs a scenario once with RunFor and once driven by a mock clock that advances in
// large jumps. Both runs must produce the same revisions. The test uses only a few scenarios, because a
// clock.Mock sleeps a millisecond for each timer.
func TestWhateverHappensByAClock(t *testing.T) {
	histories := rapid.Custom(drawHistory)
	for seed := range int(slow.Sample(3, 8)) {
		h := histories.Example(seed)
		c, alone := h.begin(t)
		require.NoError(t, c.RunFor(horizon))

		c, driven := h.begin(t)
		mock := clock.NewMock()
		live := sim.Follow(c, mock)
		for range 7 {
			mock.Add(horizon / 6)
		}
		require.NoError(t, live.Do(func(*sim.Cluster) error { return nil }))
		live.Stop()
		driven.guard.Compare()
		require.GreaterOrEqual(t, len(driven.lines), len(alone.lines))
		require.Empty(t, cmp.Diff(alone.lines, driven.lines[:len(alone.lines)]), "%s", h)
	}
}

// begin creates a cluster for the history and prepares it with beginOn.
func (h *history) begin(t require.TestingT) (*sim.Cluster, *audit) {
	c, err := sim.New(h.Config)
	require.NoError(t, err)
	return c, h.beginOn(t, c)
}

// beginOn attaches an audit and a store guard to c, and schedules the history's actions. c must have just
// been created or reset with h.Config.
func (h *history) beginOn(t require.TestingT, c *sim.Cluster) *audit {
	a := newAudit(c)
	a.guard = sim.GuardStore(c, func(report string) { t.Errorf("%s\n%s", report, h) })
	a.limited, a.late, a.inconsistent = h.Limited, h.Late, h.Inconsistent
	h.schedule(c, a)
	return a
}
