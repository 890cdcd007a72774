package kubelet

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestWholeKubelet plays random pods under a kubelet with all its loops. It sees what happens up to
// a second late, and waits up to half as long again as a back-off says: so of jobsim's ideal kubelet the
// order of the phases is compared, how each run has ended, the reasons of the events, and how long it took at most.
// The moments have to lie inside those that jobsim has with sim.Config.KubeletCadence.
func TestWholeKubelet(t *testing.T) {
	played, ended := 0, 0
	round.Play(t, "whole", *round.Whole, func(t *testing.T, seed uint64) {
		played++
		ended += judgeWhole(t, unhurried(generate(seed)))
	})
	t.Logf("of %d pods %d came to their end", played, ended)
}

// TestWholeKubeletEndsDuringASync ends the scenario while the pod's first sync still waits for the
// container runtime. If that sync starts a probe worker afterwards, synctest panics.
func TestWholeKubeletEndsDuringASync(t *testing.T) {
	s := &Scenario{Spec: withProbe(podOf(pod.RestartNever, 0, 0, 1), 0, 10), Containers: []Container{{Runs: []Run{{Hang: true}}}}, Until: time.Minute}
	o, err := playOurs(s)
	require.NoError(t, err)
	s.Until = time.Nanosecond
	assert.Equal(t, []pod.Phase{pod.Pending}, courseOf(s, playWhole(t, s, o)).phases)
}

// unhurried makes a scenario of one in which nothing depends on what a container has come to at some
// moment. Left out are
//   - rules by which all containers begin anew: how far the others are then depends on when the kubelet looks;
//   - a deadline beside a deletion or an eviction, which may come first;
//   - probes, whose answers depend on when the first is asked for, but for one livenessProbe that fails halfway
//     between two; that too where something else ends the pod;
//   - ConfigMaps that are missing, since a kubelet tries to create the container whenever it looks;
//   - a deletion without a grace period: a kubelet has the event Killing for a pod that is gone, and jobsim has not;
//   - reboots, and restarts of the kubelet: node.run alone can do them.
func unhurried(s *Scenario) *Scenario {
	s.Until, s.Reboot, s.Restart = 10*time.Minute, 0, 0
	if grace := s.Spec.TerminationGracePeriodSeconds; grace != nil {
		*grace = max(1, *grace)
	}
	isEnded := s.Delete+s.Evict > 0
	if isEnded {
		s.Spec.ActiveDeadlineSeconds = nil
	}
	// When the pod is ended all containers have started.
	for _, end := range []*time.Duration{&s.Delete, &s.Evict} {
		if *end > 0 {
			*end += time.Minute
		}
	}
	if deadline := s.Spec.ActiveDeadlineSeconds; deadline != nil {
		*deadline += 60
		isEnded = true
	}
	isProbed := false
	for i := range s.Containers {
		c, does := s.Spec.Container(i), &s.Containers[i]
		c.RestartPolicyRules = slices.DeleteFunc(c.RestartPolicyRules, func(r pod.ContainerRestartRule) bool { return r.Action == pod.ActionRestartAllContainers })
		does.Runs[0].ConfigFailures, does.Health = 0, workload.Health{}
		hangs := isEnded || c.IsSidecar()
		if c.StartupProbe, c.ReadinessProbe = nil, nil; hangs || isProbed {
			c.LivenessProbe = nil
		}
		if c.LivenessProbe != nil {
			hangs, isProbed = true, true
			c.LivenessProbe.InitialDelaySeconds, c.LivenessProbe.PeriodSeconds = 0, 10
			does.Health.UnhealthyAfter = 25 * time.Second
		}
		if hangs {
			does.Runs = []Run{{Hang: true}}
		}
	}
	return s
}

// backOff is the reason of an event that a kubelet reports only if it looks while it waits.
const backOff = "BackOff"

// judgeWhole returns 1 where the pod came to its end on both sides.
func judgeWhole(t *testing.T, s *Scenario) (ended int) {
	t.Helper()
	o, err := playOurs(s)
	require.NoError(t, err)
	trace := playWhole(t, s, o)
	judgeCadence(t, s, o, trace)
	real, ours := courseOf(s, trace), courseOf(s, o.Trace)
	late := ours.over + ours.over/2 + 5*time.Second*time.Duration(len(s.Containers)+len(ours.ends))
	isOver := ours.over > 0 && late < s.Until
	// jobsim starts a process that cannot start again at once, and shows the second attempt alone.
	for run, end := range ours.ends {
		if seen, known := real.ends[run]; known || isOver {
			assert.Equal(t, seen, end, run)
		}
	}
	if isOver {
		ended = 1
		assert.Equal(t, real.phases[len(real.phases)-1], ours.phases[len(ours.phases)-1])
		assert.GreaterOrEqual(t, real.over, ours.over-time.Second)
		assert.LessOrEqual(t, real.over, late)
	}
	assert.True(t, isWithin(real.phases, ours.phases), "%s is not within %s", real.phases, ours.phases)
	if o.reported < manyEvents {
		seen, shown := trace.reasons(), o.reasons()
		if !slices.Contains(seen, backOff) {
			shown = slices.DeleteFunc(shown, func(reason string) bool { return reason == backOff })
		}
		assert.Equal(t, seen, shown)
	}
	if t.Failed() {
		t.Logf("%+v\nKubernetes:\n%s\njobsim:\n%s", s, trace, o.Trace)
	}
	return ended
}

// course is what becomes of a pod.
type course struct {
	phases []pod.Phase
	// ends are how the runs of each container have ended. Those of sidecars are left out: how many
	// there are depends on the time.
	ends map[string]string
	// over is when the pod had ended, or was gone; 0: it goes on.
	over time.Duration
}

const removed = pod.Phase("removed")

func courseOf(s *Scenario, t *Trace) course {
	c := course{ends: map[string]string{}}
	for _, seen := range t.statuses {
		phase := removed
		if seen.status != nil {
			phase = seen.status.Phase
			for _, one := range slices.Concat(seen.status.InitContainerStatuses, seen.status.ContainerStatuses) {
				if !s.Spec.Container(s.index(one.Name)).IsSidecar() {
					c.end(&one)
				}
			}
		}
		if n := len(c.phases); n == 0 || c.phases[n-1] != phase {
			c.phases = append(c.phases, phase)
		}
		if c.over == 0 && phase != pod.Pending && phase != pod.Running {
			c.over = seen.at
		}
	}
	return c
}

// end notes the ends that a status shows.
func (c *course) end(s *pod.ContainerStatus) {
	last := s.RestartCount
	if s.State.Waiting == nil {
		last--
	}
	for n, end := range map[int32]*pod.ContainerStateTerminated{s.RestartCount: s.State.Terminated, last: s.LastTerminationState.Terminated} {
		if end != nil {
			c.ends[fmt.Sprintf("%s, restart %d", s.Name, n)] = fmt.Sprintf("%d %s %s", end.ExitCode, end.Reason, end.Message)
		}
	}
}

// isWithin reports whether all of some are among the others, in their order.
func isWithin(some, others []pod.Phase) bool {
	for _, phase := range others {
		if len(some) > 0 && some[0] == phase {
			some = some[1:]
		}
	}
	return len(some) == 0
}
