package sim_test

import (
	"math"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestAtIsNeverInThePast(t *testing.T) {
	c := newCluster(t, sim.Config{})
	require.NoError(t, c.RunFor(10*time.Second))
	var called []time.Duration
	for _, at := range []time.Duration{math.MinInt64, -1, 0, 3 * time.Second, 10 * time.Second, 12 * time.Second} {
		c.At(at, func(c *sim.Cluster) error {
			called = append(called, c.Elapsed())
			return nil
		})
	}
	require.NoError(t, c.Run())
	ten := 10 * time.Second
	assert.Equal(t, []time.Duration{ten, ten, ten, ten, ten, 12 * time.Second}, called)
}

// A callback must not run the cluster, because the clock would jump back when the nested run returned.
func TestARunWithinARunIsRefused(t *testing.T) {
	for name, run := range map[string]func(*sim.Cluster) error{
		"Run":      (*sim.Cluster).Run,
		"RunFor":   func(c *sim.Cluster) error { return c.RunFor(time.Second) },
		"RunUntil": func(c *sim.Cluster) error { return c.RunUntil((*sim.Cluster).Settled) },
		"Revisions": func(c *sim.Cluster) error {
			for _, err := range c.Revisions() {
				return err
			}
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, sim.Config{}, task("x"))
			c.At(30*time.Second, func(*sim.Cluster) error { return nil })
			c.At(time.Second, run)
			require.EqualError(t, c.Run(), "at 1s: sim: the cluster is already running: do not run it from a callback or from another goroutine")
			assert.Equal(t, time.Second, c.Elapsed())
			require.NoError(t, c.Run())
			assert.Equal(t, 30*time.Second, c.Elapsed(), "and the run goes on to what is still planned")

			var refused error
			require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool { refused = run(c); return true }))
			require.EqualError(t, refused, "sim: the cluster is already running: do not run it from a callback or from another goroutine", "nor in a condition")
		})
	}
}

// busy holds calls that change or run the cluster. Each must fail while the cluster is busy calling a Workload, a
// watcher or the edit function of an update.
var busy = map[string]func(*sim.Cluster) error{
	"Create": func(c *sim.Cluster) error { return c.Create(task("another")) },
	"UpdateJob": func(c *sim.Cluster) error {
		return c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Suspend = new(true) })
	},
	"DeleteJob":            func(c *sim.Cluster) error { return c.DeleteJob("default", "x", jobsim.PropagateBackground) },
	"DeletePod":            func(c *sim.Cluster) error { return c.DeletePod("default", c.Pods("")[0].Name, nil) },
	"EvictPod":             func(c *sim.Cluster) error { return c.EvictPod("default", c.Pods("")[0].Name, sim.Memory) },
	"AddNode":              func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "n"}) },
	"SetNodePods":          func(c *sim.Cluster) error { return c.SetNodePods(sim.DefaultNode, 1) },
	"Cordon":               func(c *sim.Cluster) error { return c.Cordon(sim.DefaultNode) },
	"LoseNode":             func(c *sim.Cluster) error { return c.LoseNode(sim.DefaultNode) },
	"RecoverNode":          func(c *sim.Cluster) error { return c.RecoverNode(sim.DefaultNode) },
	"SetPodQuota":          func(c *sim.Cluster) error { return c.SetPodQuota("default", "q", 1) },
	"RestartJobController": (*sim.Cluster).RestartJobController,
	"Run":                  (*sim.Cluster).Run,
}

// A Workload, a watcher and the edit function of an update may read the cluster and schedule work with At. They get
// an error if they try to change or run the cluster.
func TestAFunctionThatIsCalledMayOnlyLook(t *testing.T) {
	for verb, ask := range busy {
		t.Run(verb, func(t *testing.T) {
			var c *sim.Cluster
			var fromWorkload, fromWatch, fromUpdate []error
			planned := false
			c, err := sim.New(sim.Config{Workload: workload.Func(func(workload.Attempt) workload.Outcome {
				fromWorkload = append(fromWorkload, ask(c))
				c.At(c.Elapsed()+time.Second, func(*sim.Cluster) error { planned = true; return nil })
				return workload.Outcome{After: time.Second}
			})})
			require.NoError(t, err)
			require.NoError(t, c.Create(task("x")))
			require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool { return len(c.Pods("")) > 0 }))
			stop := c.Watch(func(sim.WatchEvent) {
				if len(c.Pods("")) > 0 {
					fromWatch = append(fromWatch, ask(c))
				}
			})
			require.NoError(t, c.Run())
			stop()
			require.NoError(t, c.UpdateJob("default", "x", func(*job.Job) { fromUpdate = append(fromUpdate, ask(c)) }))
			require.NotEmpty(t, fromUpdate)
			require.NotEmpty(t, fromWorkload)
			require.NotEmpty(t, fromWatch)
			for _, err := range append(append(fromWorkload, fromWatch...), fromUpdate...) {
				require.Error(t, err)
			}
			assert.True(t, planned)
			assert.True(t, c.Job("default", "x").Status.IsTrue(job.Complete))
			assert.Len(t, c.Jobs(""), 1)
		})
	}
}

// If a function passed to At panics, the panic reaches the caller of Run, and the cluster stays usable.
func TestAPanicInAtIsTheCallers(t *testing.T) {
	c := newCluster(t, sim.Config{})
	c.At(0, func(*sim.Cluster) error { panic("mine") })
	assert.PanicsWithValue(t, "mine", func() { _ = c.Run() })
	require.NoError(t, c.Create(task("y")))
	require.NoError(t, c.Run())
	assert.True(t, c.Job("default", "y").Status.IsTrue(job.Complete))
}

// sameStatus is a custom Reconciler that returns a status to write at every sync, even if the status is unchanged.
type sameStatus struct{ job.Controller }

func (r sameStatus) Settle(o job.Observation, p job.Plan, results job.Results) job.Outcome {
	out := r.Controller.Settle(o, p, results)
	if out.Status == nil {
		out.Status = &o.Job.Status
	}
	return out
}

// hasty is a clock that never waits. Each call to Now advances it by a second, and After fires immediately.
type hasty struct {
	mu    sync.Mutex
	now   time.Time
	asked []time.Duration
}

func (h *hasty) Now() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.now = h.now.Add(time.Second)
	return h.now
}

func (h *hasty) After(d time.Duration) <-chan time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.asked = append(h.asked, d)
	due := make(chan time.Time, 1)
	due <- h.now
	return due
}

func TestAnErrorInAtEndsTheRun(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x"))
	c.At(3*time.Second, func(c *sim.Cluster) error { return c.DeletePod("default", "no-such-pod", nil) })
	require.EqualError(t, c.Run(), `at 3s: pods "no-such-pod" not found`)
	require.NoError(t, c.Run(), "and the run can go on")
}
