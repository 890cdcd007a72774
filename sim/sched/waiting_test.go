package sched_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestAnUpdatedPodCallsTheScheduler(t *testing.T) {
	var log []string
	c := start(t, config(schedule(func(r *sched.Round) error {
		log = append(log, fmt.Sprint(r.Elapsed(), r.Arrived(), r.Updated()))
		for _, p := range append(r.Arrived(), r.Updated()...) {
			if p.Object().Labels["approved"] == "yes" {
				return r.Bind(p, r.FirstFit(p))
			}
			r.SetReason(p, fmt.Sprint("not approved in round ", len(log)))
		}
		return nil
	})), newJob("x", "1", 1))
	label := func(value string) error { return updatePod(c, func(p *pod.Pod) { p.Labels["approved"] = value }) }
	c.At(time.Minute, func(*sim.Cluster) error { return errors.Join(label("no"), label("maybe")) })
	c.At(2*time.Minute, func(*sim.Cluster) error { return label("yes") })
	c.At(3*time.Minute, func(*sim.Cluster) error { return label("no") })
	require.NoError(t, c.Run())
	assert.Equal(t, []string{
		"0s [default/x-00001] []",
		"1m0s [] [default/x-00001]",
		"2m0s [] [default/x-00001]",
		"12m0s [] []",
	}, log)
}

func TestAPodThatNoLongerWaitsIsNotUpdated(t *testing.T) {
	c := start(t, config(schedule(func(r *sched.Round) error {
		assert.Empty(t, r.Updated())
		return nil
	})), newJob("x", "1", 1))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, updatePod(c, func(p *pod.Pod) { p.Labels["approved"] = "yes" }))
	require.NoError(t, c.Bind("", "x-00001", "a"))
	require.NoError(t, c.Run())
}

// polling returns a configuration whose scheduler looks at its queue every minute, from a given time on.
func polling(from time.Duration) sim.Config {
	f := new(fifo)
	return config(schedule(func(r *sched.Round) error {
		r.WakeAt(r.Elapsed().Truncate(time.Minute) + time.Minute)
		if r.Elapsed() < from {
			f.queue = append(f.queue, r.Arrived()...)
			return nil
		}
		return f.Schedule(r)
	}))
}

func TestAPollingSchedulerThatPlacesNoPod(t *testing.T) {
	const (
		stall  = "since 10m2s, nothing has happened but polling with Round.WakeAt, and the scheduler mine has placed no pod; "
		reason = stall + `its reason for pod default/large0-00001 is "no node has room"`
	)
	for _, test := range []struct {
		limit func(*sim.Config)
		kind  sim.BoundKind
		want  string
	}{
		{func(cfg *sim.Config) { cfg.MaxTime = 5 * time.Hour }, sim.TimeBound, reason + "; to stop such a run sooner, set Config.MaxPolling;"},
		{func(cfg *sim.Config) { cfg.MaxSteps = 1000 }, sim.StepBound, reason},
		{func(cfg *sim.Config) { cfg.MaxSteps = 1001 }, sim.StepBound, reason},
		{func(cfg *sim.Config) { cfg.MaxPolling = time.Hour }, sim.PollingBound,
			"stopped at 1h10m0s: the limit of 1h0m0s of polling without progress was reached (seed 0): " + reason + "; still going on"},
	} {
		cfg := polling(0)
		test.limit(&cfg)
		c := start(t, cfg, newJob("small", "1", 1))
		for i := range 12 { // more Jobs than the error lists
			require.NoError(t, c.Create(newJob(fmt.Sprint("large", i), "3", 1)))
		}
		var bound *sim.BoundError
		require.ErrorAs(t, c.Run(), &bound)
		assert.Equal(t, test.kind, bound.Kind)
		assert.ErrorContains(t, bound, test.want)
	}

	cfg := polling(2 * time.Hour)
	cfg.MaxPolling = time.Hour
	assert.ErrorContains(t, start(t, cfg, newJob("x", "1", 1)).Run(), "it has given no reason with Round.SetReason")

	_, err := sim.New(sim.Config{MaxPolling: -1})
	assert.ErrorContains(t, err, "sim.Config.MaxPolling")
}

func TestPollingIsNoErrorWhileSomethingElseCanHappen(t *testing.T) {
	assert.NoError(t, start(t, polling(48*time.Hour), newJob("x", "1", 1)).Run(), "there is no limit by default")

	cfg := polling(0)
	cfg.MaxPolling = time.Hour
	cfg.Workload = workload.MustParseRun("succeed after 5h")
	assert.NoError(t, start(t, cfg, newJob("x", "2", 3)).Run(), "a pod waits for pods that run")

	cfg = polling(0)
	cfg.MaxPolling = time.Hour
	c := start(t, cfg, newJob("x", "3", 1))
	c.At(5*time.Hour, func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "c", Allocatable: cpus("3")}) })
	assert.NoError(t, c.Run(), "a node is going to be added")
	assert.NoError(t, c.RunFor(5*time.Hour), "no pod waits")
}

func TestMaxPollingCountsFromTheLatestActivity(t *testing.T) {
	cfg := polling(0)
	cfg.MaxPolling = time.Hour
	j := newJob("x", "3", 1)
	j.Spec.ActiveDeadlineSeconds = new(int64(10000))
	c := start(t, cfg, j)
	assert.NoError(t, c.Run(), "the deadline ends the Job")
	assert.EqualValues(t, 1, c.Totals().Failed)

	// The scheduler is not told of the step, and learns of its effect by polling.
	const opens = 5*time.Hour + 30*time.Second
	cfg = polling(opens)
	cfg.MaxPolling = time.Hour
	c = start(t, cfg, newJob("x", "1", 1))
	c.At(opens, func(*sim.Cluster) error { return nil })
	assert.NoError(t, c.Run(), "the poll after the step places the pod")
}

func TestMaxPollingStopsASchedulerWhoseReasonChanges(t *testing.T) {
	for period, want := range map[time.Duration]string{
		time.Second:   "stopped at 1m",
		time.Minute:   "stopped at 1m",
		5 * time.Hour: `"waited 0s"; to wait for the next round at 5h0m0s, raise Config.MaxPolling;`,
	} {
		var queue []*sched.Pod
		cfg := config(schedule(func(r *sched.Round) error {
			r.WakeAt(r.Elapsed() + period)
			queue = append(queue, r.Arrived()...)
			for _, p := range queue {
				r.SetReason(p, fmt.Sprint("waited ", r.Elapsed()))
			}
			return nil
		}))
		cfg.MaxPolling = 90 * time.Second
		cfg.MaxSteps = 10000
		var bound *sim.BoundError
		require.ErrorAs(t, start(t, cfg, newJob("x", "1", 1)).Run(), &bound)
		assert.Equal(t, sim.PollingBound, bound.Kind, period)
		assert.ErrorContains(t, bound, want)
	}
}
