package kubelet

import (
	"slices"

	"github.com/jobsim/jobsim/pod"
)

// These are the message and exit code of a container whose exit the kubelet did not observe
// (upstream: TerminatePod in the kubelet's status manager).
const (
	messageStatusUnknown = "The container could not be located when the pod was terminated"
	exitCodeUnknown      = 137
)

// unseen is the terminated state given to a container that had never run, or was waiting to
// restart, when its pod ended. It counts as a failure.
var unseen = &pod.ContainerStateTerminated{
	ExitCode: exitCodeUnknown, Reason: pod.ReasonContainerStatusUnknown, Message: messageStatusUnknown,
}

// terminate marks the containers of an ended pod as terminated. Init containers that were never
// reached stay waiting. Regular containers also stay waiting if the previous status shows that the
// pod was not initialized.
func terminate(spec *pod.Spec, before *pod.Status, inits, mains []pod.ContainerStatus) (newInits, newMains []pod.ContainerStatus) {
	if initialized(spec, before) {
		mains = endAll(mains, len(mains))
	}
	return endAll(inits, reached(inits)), mains
}

// endAll marks the first n containers as terminated. It does not modify the given slice.
func endAll(statuses []pod.ContainerStatus, n int) []pod.ContainerStatus {
	changed := false
	for i := range n {
		if statuses[i].State.Terminated != nil {
			continue
		}
		if !changed {
			statuses, changed = slices.Clone(statuses), true
		}
		statuses[i].State = pod.ContainerState{Terminated: unseen}
	}
	return statuses
}

// reached returns how many init containers the pod has tried to run: the position of the last init
// container that has run, counted from 1. The first init container always counts.
func reached(inits []pod.ContainerStatus) int {
	for n := len(inits); n > 0; n-- {
		if c := &inits[n-1]; c.State.Waiting == nil || c.LastTerminationState.Terminated != nil {
			return n
		}
	}
	return min(1, len(inits))
}

// initialized reports whether the pod has finished its init containers (upstream:
// hasPodInitialized).
func initialized(spec *pod.Spec, s *pod.Status) bool {
	if len(spec.InitContainers) == 0 || hasRun(s.ContainerStatuses) {
		return true
	}
	n := len(spec.InitContainers)
	last := find(s.InitContainerStatuses, n-1, spec.InitContainers[n-1].Name)
	if spec.InitContainers[n-1].IsSidecar() {
		return isStarted(last)
	}
	return succeeded(last.State) || succeeded(last.LastTerminationState)
}

func hasRun(statuses []pod.ContainerStatus) bool {
	return slices.ContainsFunc(statuses, func(c pod.ContainerStatus) bool {
		return c.State.Waiting == nil || c.LastTerminationState.Terminated != nil
	})
}

func succeeded(state pod.ContainerState) bool {
	return state.Terminated != nil && state.Terminated.ExitCode == 0
}
