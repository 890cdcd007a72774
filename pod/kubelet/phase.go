package kubelet

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim/pod"
)

// tally counts a pod's containers by the states that determine the pod's phase.
type tally struct {
	pendingInit     int // init containers that have not ended
	pendingSidecars int // sidecars that have not started
	brokenInit      int // init containers that failed and are not restarted
	running         int
	waiting         int // containers that have never run
	stopped         int // containers that have run and do not run now
	restarting      int // stopped containers that will be restarted
	succeeded       int // stopped containers whose status shows exit code 0
	unknown         int // containers without a state
}

// phase computes the pod's phase from its container statuses. A terminal phase never changes. A pod
// past its deadline is Failed. An evicted pod is also Failed, unless all its containers exited with
// code 0.
func (s *podSync) phase(inits, mains []pod.ContainerStatus) pod.Phase {
	switch {
	case s.terminal:
		return s.old.Phase
	case s.overdue:
		return pod.Failed
	}
	begun := false
	for i := s.inits; i < s.size; i++ {
		r := s.run(i)
		begun = begun || r.State == Running || r.State == Exited || r.Last != nil
	}
	found := phase(&s.pod.Spec, inits, mains, s.ended, begun)
	if s.eviction != nil && s.ended && found != pod.Succeeded {
		return pod.Failed
	}
	return found
}

// phase computes a pod's phase from its container statuses (upstream: getPhase). ended means that
// no container will run again, regardless of the restart policy. begun means that a regular
// container has run, so a restarting sidecar no longer makes the pod Pending.
func phase(spec *pod.Spec, inits, mains []pod.ContainerStatus, ended, begun bool) pod.Phase {
	var t tally
	for i := range spec.InitContainers {
		c, status := &spec.InitContainers[i], find(inits, i, spec.InitContainers[i].Name)
		if c.IsSidecar() {
			t.addSidecar(status)
		} else {
			t.addInit(spec, c, status)
		}
	}
	for i := range spec.Containers {
		c := &spec.Containers[i]
		t.addMain(spec, c, find(mains, i, c.Name))
	}
	return t.phase(ended, begun)
}

// find returns the status of the named container, checking index i first. It returns an empty
// status if the container is not listed.
func find(statuses []pod.ContainerStatus, i int, name string) *pod.ContainerStatus {
	if i < len(statuses) && statuses[i].Name == name {
		return &statuses[i]
	}
	if len(statuses) > fewContainers { // the kubelet sorts statuses by name
		at, found := slices.BinarySearchFunc(statuses, name, func(s pod.ContainerStatus, name string) int { return strings.Compare(s.Name, name) })
		if found {
			return &statuses[at]
		}
	}
	for j := range statuses {
		if statuses[j].Name == name {
			return &statuses[j]
		}
	}
	return &pod.ContainerStatus{}
}

func (t *tally) addInit(spec *pod.Spec, c *pod.Container, status *pod.ContainerStatus) {
	end := lastEnd(status)
	switch {
	case end == nil:
		t.pendingInit++
	case end.ExitCode != 0 && !spec.ContainerShouldRestart(c, end.ExitCode) && !startsOver(end):
		t.brokenInit++
	}
}

func (t *tally) addSidecar(status *pod.ContainerStatus) {
	switch state := &status.State; {
	case state.Running != nil:
		if !isStarted(status) {
			t.pendingSidecars++
		}
		t.running++
	case lastEnd(status) != nil:
		// A sidecar that has ended does not count.
	case state.Waiting != nil:
		t.pendingSidecars++
		t.waiting++
	default:
		t.pendingSidecars++
		t.unknown++
	}
}

func (t *tally) addMain(spec *pod.Spec, c *pod.Container, status *pod.ContainerStatus) {
	end := lastEnd(status)
	switch state := &status.State; {
	case state.Running != nil:
		t.running++
	case end != nil:
		t.stopped++
		if spec.ContainerShouldRestart(c, end.ExitCode) || startsOver(end) {
			t.restarting++
		}
		if state.Terminated != nil && end.ExitCode == 0 {
			t.succeeded++
		}
	case state.Waiting != nil:
		t.waiting++
	default:
		t.unknown++
	}
}

// lastEnd returns the terminated state of the container's last run, or nil if the container is
// running or has never run.
func lastEnd(c *pod.ContainerStatus) *pod.ContainerStateTerminated {
	switch {
	case c.State.Running != nil:
		return nil
	case c.State.Terminated != nil:
		return c.State.Terminated
	case c.State.Waiting != nil:
		return c.LastTerminationState.Terminated
	}
	return nil
}

func (t *tally) phase(ended, begun bool) pod.Phase {
	switch {
	case t.brokenInit > 0:
		return pod.Failed
	case t.pendingInit > 0, t.pendingSidecars > 0 && !begun, t.waiting > 0, t.unknown > 0:
		return pod.Pending
	case t.running > 0:
		return pod.Running
	case t.stopped == 0:
		return pod.Pending
	case t.restarting > 0 && !ended:
		return pod.Running
	case t.stopped == t.succeeded:
		return pod.Succeeded
	}
	return pod.Failed
}
