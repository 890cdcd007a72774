package external_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

// polling returns a scheduler that calls s in each round, and asks for a round every minute.
func polling(s schedule) schedule {
	return func(r *sched.Round) error {
		r.WakeAt(r.Elapsed().Truncate(time.Minute) + time.Minute)
		return s(r)
	}
}

// reasonFor returns a scheduler that binds nothing, and gives a new reason in each round for the
// pod of the Job.
func reasonFor(jobName string) schedule {
	var pods []*sched.Pod
	return func(r *sched.Round) error {
		pods = append(pods, r.Arrived()...)
		for _, p := range pods {
			if p.Job().Name == jobName {
				r.SetReason(p, fmt.Sprint("waited ", r.Elapsed()))
			}
		}
		return nil
	}
}

// runWithMaxPolling runs a cluster for an hour, with a limit of 5m on polling.
func runWithMaxPolling(t *testing.T, s schedule, prepare action, objects ...jobsim.Object) error {
	t.Helper()
	cfg := config(s)
	cfg.MaxPolling = 5 * time.Minute
	c := start(t, cfg, objects...)
	require.NoError(t, prepare(c))
	return c.RunFor(time.Hour)
}

func at(t time.Duration, a action) action {
	return func(c *sim.Cluster) error {
		c.At(t, a)
		return nil
	}
}

// stall returns the start of the explanation of a run in which the scheduler "mine" only polls.
func stall(stoppedAt, since string) string {
	return "stopped at " + stoppedAt + ": the limit of 5m0s of polling without progress was reached (seed 0): since " + since +
		", nothing has happened but polling with Round.WakeAt, and the scheduler mine has placed no pod; "
}

// The Job controller syncs a Job for up to two seconds after its pod has changed, which is progress.
func TestMaxPollingStopsARun(t *testing.T) {
	const noReason = "it has given no reason with Round.SetReason"
	outside := newJob("outside", "1").WithSchedulerName("outside")
	rarely := func(r *sched.Round) error {
		for _, minutes := range []time.Duration{40, 30, 1, 50, 60, 70, 80} {
			if alarm := minutes * time.Minute; alarm > r.Elapsed() {
				r.WakeAt(alarm)
			}
		}
		return nil
	}
	for _, test := range []struct {
		name      string
		scheduler schedule
		prepare   action
		want      string
	}{
		{"from the start", polling(idle), all(), stall("5m0s", "1s") + noReason},
		{"after a change of a node", polling(idle), at(150*time.Second, cordon("a")), stall("7m0s", "2m30s") + noReason},
		{"after a step that the scheduler is not told of", polling(idle), at(150*time.Second, all()), stall("7m0s", "2m30s") + noReason},
		{"after a long wait for a step", polling(idle), at(20*time.Minute+30*time.Second, all()), stall("25m0s", "20m30s") + noReason},
		{"after another pod has ended", polling(firstFit()), create(newJob("y", "1")), stall("15m0s", "10m2s") + noReason},
		{"new reasons are no progress", polling(reasonFor("x")), all(), `its reason for pod default/x-00001 is "waited 5m0s"`},
		{"a younger pod has a reason", polling(reasonFor("y")), create(newJob("y", "3")), `its reason for pod default/y-00001 is "waited 5m0s"`},
		{"a pod of an outside scheduler waits too", polling(idle), create(outside), stall("5m0s", "1s") + noReason},
		{"the next round is too late", rarely, all(), stall("1m0s", "1s") + noReason + "; to wait for the next round at 30m0s, raise Config.MaxPolling"},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := runWithMaxPolling(t, test.scheduler, test.prepare, newJob("x", "3"))
			var bound *sim.BoundError
			require.ErrorAs(t, err, &bound)
			assert.Equal(t, sim.PollingBound, bound.Kind)
			assert.ErrorContains(t, err, test.want)
		})
	}
}

func TestABindingIsProgress(t *testing.T) {
	var y *sched.Pod
	cfg := config(polling(func(r *sched.Round) error {
		switch r.Elapsed() {
		case 0:
			y = r.Arrived()[1]
		case 4 * time.Minute:
			return r.Bind(y, r.Nodes()[0])
		}
		return nil
	}))
	cfg.MaxPolling = 5 * time.Minute
	cfg.Workload = workload.Hang()
	c := start(t, cfg, newJob("x", "3"), newJob("y", "1"))
	assert.ErrorContains(t, c.Run(), stall("9m0s", "4m2s"))
}

func TestAChangeBetweenRunsIsProgress(t *testing.T) {
	cfg := config(polling(idle))
	cfg.MaxPolling = 5 * time.Minute
	c := start(t, cfg, newJob("x", "3"))
	require.NoError(t, c.RunFor(210*time.Second))
	require.NoError(t, c.Cordon("a"))
	assert.ErrorContains(t, c.Run(), stall("8m0s", "3m30s"))
}

func TestMaxPollingLetsARunGoOn(t *testing.T) {
	for _, test := range []struct {
		name      string
		scheduler schedule
		object    jobsim.Object
		prepare   action
	}{
		{"no pod waits", polling(firstFit()), newJob("x", "1"), all()},
		{"the scheduler does not poll", idle, newJob("x", "1"), all()},
		{"a step is planned", polling(idle), newJob("x", "1"), at(2*time.Hour, all())},
		{"only a pod of an outside scheduler waits", polling(idle), newJob("x", "1").WithSchedulerName("outside"), cordon("a")},
	} {
		t.Run(test.name, func(t *testing.T) {
			assert.NoError(t, runWithMaxPolling(t, test.scheduler, test.prepare, test.object))
		})
	}
}

func TestTheExplanationNamesTheSchedulerOfTheOldestWaitingPod(t *testing.T) {
	cfg := config(polling(idle))
	addScheduler(&cfg, "theirs", firstFit())
	cfg.MaxPolling = 5 * time.Minute
	ended := newJob("ended", "1").WithSchedulerName("theirs")
	younger := newJob("younger", "3").WithSchedulerName("theirs")
	younger.Spec.Template.Spec.SchedulingGates = []pod.SchedulingGate{{Name: "quota"}}
	c := start(t, cfg, ended, newJob("x", "1"), younger)
	c.At(time.Minute, func(c *sim.Cluster) error { // the condition from the gate is not a scheduler's reason
		return editPod(c, "younger-00001", func(p *pod.Pod) { p.Spec.SchedulingGates = nil })
	})
	assert.ErrorContains(t, c.Run(), "the scheduler mine has placed no pod")
}

func TestAStepBoundExplainsPolling(t *testing.T) {
	for _, test := range []struct {
		name     string
		maxSteps int64
	}{
		{"after an even number of steps", 60}, // a poll takes two steps: the alarm and the round
		{"after an odd number of steps", 61},
	} {
		t.Run(test.name, func(t *testing.T) {
			cfg := config(polling(idle))
			cfg.MaxSteps = test.maxSteps
			assert.ErrorContains(t, start(t, cfg, newJob("x", "1")).Run(), "nothing has happened but polling with Round.WakeAt")
		})
	}
}
