package kubelet

import (
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/util/share"
	"github.com/jobsim/jobsim/pod"
)

// updateStatus updates next, a copy of the observed status, and reports whether it changed
// (upstream: generateAPIPodStatus, mergePodStatus and TerminatePod). While containers are stopping,
// only probe results are reported, because the kubelet blocks until the last container exits
// (upstream: KillPod).
func (s *podSync) updateStatus(next *pod.Status) bool {
	switch {
	case s.restart == restartGoesOn:
		return false
	case s.stoppedBefore && s.alive, s.isReplacing(), s.probeRestart:
		return s.reportProbes(next)
	}
	next.ObservedGeneration = s.pod.Generation
	if next.StartTime == nil {
		next.StartTime = s.pool.Time(apitime.Whole(s.now))
	}
	s.wakeForDeadline(*next.StartTime)

	inits, mains := s.statuses(false), s.statuses(true)
	if s.runAgain(inits) {
		*next = *s.old
		return false
	}
	found := s.phase(inits, mains)
	next.Conditions = s.conditions(found, inits, mains, !s.ended && !s.awaitsVolumes && !s.progress.stranded && !s.hidesSandbox())
	if s.ended {
		inits, mains = terminate(&s.pod.Spec, s.old, inits, mains)
	}
	next.InitContainerStatuses = s.keep(s.old.InitContainerStatuses, inits)
	next.ContainerStatuses = s.keep(s.old.ContainerStatuses, mains)
	s.write(next, found)

	changed := !sameStatus(next, s.old)
	if !changed {
		next.Conditions = s.old.Conditions
	}
	if changed && s.ended && !s.terminal {
		s.becausePhase(next.Phase)
	}
	return changed
}

// runAgain reports whether an init container has left its final terminated state, for example after
// a reboot. The kubelet does not report such a status, and the API server would reject it. The pod
// keeps its previous status until the container exits again (upstream:
// checkContainerStateTransition).
func (s *podSync) runAgain(inits []pod.ContainerStatus) bool {
	for i := range min(len(inits), len(s.old.InitContainerStatuses)) {
		if inits[i].State.Terminated == nil && s.isWithheld(i, &s.old.InitContainerStatuses[i]) {
			return true
		}
	}
	return false
}

// hidesSandbox reports whether the sandbox that is created after a reboot must be left out of the
// status. Including it would show a finished init container running again, which is not allowed.
func (s *podSync) hidesSandbox() bool {
	return s.renewsSandbox() && s.inits > 0 && s.isWithheld(0, s.oldStatus(0))
}

// isWithheld reports whether the container is an init container whose status shows a final exit. If
// it runs again, as after a reboot, the new run must be left out of the status.
func (s *podSync) isWithheld(i int, old *pod.ContainerStatus) bool {
	if i >= s.inits || old == nil || old.State.Terminated == nil {
		return false
	}
	spec := &s.pod.Spec
	return !spec.ContainerShouldRestart(s.container(i), old.State.Terminated.ExitCode) && !spec.AllContainersCouldRestart()
}

// mustShowEnd reports whether an init container that succeeded before a reboot has run and exited
// again, and the status does not show the new exit yet. The exit needs its own status update before
// a restart, because the API server rejects a restart that follows a success.
func (s *podSync) mustShowEnd(i int, old *pod.ContainerStatus) bool {
	r := s.run(i)
	return s.isWithheld(i, old) && r.State == Exited && !r.Former && !r.endShownBy(old)
}

// reason returns the status.reason of a pod that fails in the eviction (upstream: eviction.Reason,
// nodeShutdownReason).
func (e *Eviction) reason() string {
	if e.Cause == NodeShutdown {
		return "Terminated"
	}
	return "Evicted"
}

// write sets the phase, reason and message. It delays a terminal phase until no container is
// running, so that clients can rely on a terminal pod having stopped. A pod that has ended without
// reaching a terminal phase becomes Failed.
func (s *podSync) write(next *pod.Status, found pod.Phase) {
	isTerminal := found == pod.Succeeded || found == pod.Failed
	switch {
	case s.terminal:
		return
	case isTerminal && !s.ended:
		if next.Phase == "" {
			next.Phase = pod.Pending
		}
		return
	case found != next.Phase:
		next.Phase, next.Reason, next.Message = found, "", ""
	}
	if s.ended && !isTerminal {
		next.Phase = pod.Failed
	}
	switch {
	case s.overdue:
		next.Reason, next.Message = reasonDeadlineExceeded, messageDeadlineExceeded
	case s.eviction != nil && found == pod.Failed:
		next.Reason, next.Message = s.eviction.reason(), s.eviction.Message
	}
}

// keep returns the container statuses to store in the pod. It returns old if fresh is the same
// slice. Otherwise it returns an immutable copy of fresh, which other pods may share.
func (s *podSync) keep(old, fresh []pod.ContainerStatus) []pod.ContainerStatus {
	switch {
	case sameSlice(old, fresh):
		return old
	case len(fresh) == 0:
		return nil
	}
	return s.pool.Containers(fresh)
}

// sameStatus reports whether two statuses are equal, ignoring the order of the conditions
// (upstream: isPodStatusByKubeletEqual).
func sameStatus(a, b *pod.Status) bool {
	return a.ObservedGeneration == b.ObservedGeneration && a.Phase == b.Phase &&
		a.Reason == b.Reason && a.Message == b.Message && a.StartTime == b.StartTime &&
		sameSlice(a.InitContainerStatuses, b.InitContainerStatuses) &&
		sameSlice(a.ContainerStatuses, b.ContainerStatuses) &&
		(sameSlice(a.Conditions, b.Conditions) || share.SameButForOrder(a.Conditions, b.Conditions))
}

// sameSlice reports whether two slices have the same length and start at the same address.
func sameSlice[T any](a, b []T) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}
