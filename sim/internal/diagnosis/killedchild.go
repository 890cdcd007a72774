package diagnosis

import (
	"slices"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file finds the containers that have the reason OOMKilled and the exit code 0. The kernel has killed a child
// process of such a container, but not its main process.

// KilledChild returns the first container of a succeeded pod whose last run lost a child process, apart from
// sidecars. It returns false if there is none.
func KilledChild(h *history.Pod) (Cause, bool) {
	if h.Status.Phase != pod.Succeeded {
		return Cause{}, false
	}
	for i, c := range h.Containers {
		if end := c.Last().End; !c.Sidecar && end != nil && lostChild(end) {
			return Exit(h, i, history.Run{End: end}), true
		}
	}
	return Cause{}, false
}

func lostChild(end *pod.ContainerStateTerminated) bool {
	return end.ExitCode == 0 && end.Reason == pod.ReasonOOMKilled
}

// KilledChild returns the first result of [KilledChild] for the Job's pods, or the zero Finding.
func (s *Snapshot) KilledChild() Finding {
	for _, p := range s.Pods {
		if cause, ok := KilledChild(p.History); ok {
			return Finding{Cause: cause, Pod: p.Name}
		}
	}
	return Finding{}
}

// haltsInitialization reports whether a real kubelet has given up on a pod after this end of its i-th container, an
// init container. The kubelet takes OOMKilled for a failure, but the pod's phase depends on the exit code alone
// (upstream: isInitContainerFailed and getPhase). The simulated kubelet goes on, as Kubernetes did before 1.23.
func haltsInitialization(h *history.Pod, i int, end *pod.ContainerStateTerminated) bool {
	if !h.Exported || !lostChild(end) || h.Spec.RestartPolicy != pod.RestartNever {
		return false
	}
	isAttempt := func(w history.Wait) bool { return w.Reason != pod.ReasonPodInitializing }
	wasTried := func(c history.Container) bool { return len(c.Runs) > 0 || slices.ContainsFunc(c.Waits, isAttempt) }
	return !slices.ContainsFunc(h.Containers[i+1:], wasTried)
}
