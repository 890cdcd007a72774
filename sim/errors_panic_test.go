package sim_test

import (
	"errors"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// If a Workload panics, the run ends with an error that names the pod and the seed. The cluster may now be
// inconsistent, so later attempts to run or change it return the same error.
func TestAWorkloadThatPanics(t *testing.T) {
	boom := errors.New("boom")
	c, err := sim.New(sim.Config{Seed: 7, Workload: workload.Func(func(workload.Attempt) workload.Outcome { panic(boom) })})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("pi", "perl")))
	err = c.Run()
	panicked, ok := errors.AsType[*sim.PanicError](err)
	require.Truef(t, ok, "%v", err)
	assert.ErrorIs(t, err, boom)
	assert.Equal(t, "default/"+c.Pods("")[0].Name, panicked.Pod)
	assert.Regexp(t, `^sim: at 0s: a Workload: pod default/pi-\w+, container pi: panic: boom \(seed 7\)\n`, err.Error())
	assert.Contains(t, string(panicked.Stack), "TestAWorkloadThatPanics")
	assert.Equal(t, err, c.Run())
	assert.Equal(t, err, c.RunFor(time.Second))
	assert.Equal(t, err, c.Create(job.New("other", "perl")))
}

// unsure is a Workload whose Lasts method panics.
type unsure struct{ workload.Task }

func (unsure) Lasts(workload.Attempt, workload.Outcome) bool { panic("boom") }

func TestALastingWorkloadThatPanics(t *testing.T) {
	for _, w := range []workload.Task{workload.ImageCannotBePulled(), workload.ConfigMapMissing("a")} { // Lasts is called by a retry, or by the check for endless retries
		c := newCluster(t, sim.Config{Workload: unsure{w}}, job.New("pi", "perl"))
		err := c.Run()
		assert.ErrorContains(t, err, "container pi: panic: boom (seed 0)")
		_, again := c.Done()
		assert.Equal(t, err, again)
	}
}

func TestAWorkloadThatEndsItsGoroutine(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Func(func(workload.Attempt) (o workload.Outcome) { runtime.Goexit(); return o })}, task("pi"))
	ended := make(chan struct{})
	go func() { defer close(ended); _ = c.Run() }()
	<-ended
	assert.ErrorContains(t, c.Run(), "it has ended its goroutine")
}

// planless is a Reconciler that panics in Plan, or in Settle if inSettle is set.
type planless struct {
	job.Controller
	inSettle bool
}

func (p planless) Plan(o job.Observation) job.Plan {
	if !p.inSettle {
		panic("no plan")
	}
	return p.Controller.Plan(o)
}

func (p planless) Settle(job.Observation, job.Plan, job.Results) job.Outcome { panic("no plan") }

// A panic in a Reconciler ends the run with a PanicError, like a panic in a Workload.
func TestAReconcilerThatPanics(t *testing.T) {
	for _, inSettle := range []bool{false, true} {
		c, err := sim.New(sim.Config{Seed: 7, Reconciler: planless{inSettle: inSettle}})
		require.NoError(t, err)
		require.NoError(t, c.Create(job.New("pi", "perl")))
		err = c.Run()
		panicked, ok := errors.AsType[*sim.PanicError](err)
		require.Truef(t, ok, "%v", err)
		assert.Equal(t, "no plan", panicked.Value)
		assert.Equal(t, "job default/pi", panicked.Object)
		assert.Regexp(t, `^sim: at 0s: the Reconciler: job default/pi: panic: no plan \(seed 7\)\n`, err.Error())
		assert.Equal(t, err, c.Run())
		assert.Equal(t, err, c.Create(job.New("other", "perl")))
	}
}

// If a watcher panics during Create, the panic reaches the caller of Create. The cluster may now be
// inconsistent, so Run and Create return a PanicError from then on.
func TestAWatcherThatPanics(t *testing.T) {
	c := newCluster(t, sim.Config{Seed: 7})
	c.Watch(func(sim.WatchEvent) { panic("seen enough") })
	assert.PanicsWithValue(t, "seen enough", func() { _ = c.Create(job.New("pi", "perl")) })
	panicked, ok := errors.AsType[*sim.PanicError](c.Run())
	require.True(t, ok)
	assert.Equal(t, "a function passed to Watch", panicked.During)
	assert.Equal(t, "seen enough", panicked.Value)
	assert.ErrorAs(t, c.Create(job.New("other", "perl")), new(*sim.PanicError))
}

// If the function passed to UpdateJob panics, nothing has been stored yet, so the cluster remains usable.
func TestAnUpdateThatPanics(t *testing.T) {
	c := newCluster(t, sim.Config{}, job.New("pi", "perl"))
	assert.Panics(t, func() { _ = c.UpdateJob("default", "pi", func(*job.Job) { panic("no") }) })
	assert.NoError(t, c.Run())
	assert.True(t, c.Job("default", "pi").Status.IsTrue(job.Complete))
}
