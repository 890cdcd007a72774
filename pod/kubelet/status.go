package kubelet

import (
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/pod"
)

// updateStatus brings the status, a copy of the observed one, up to date, and
// reports whether it has changed (upstream: generateAPIPodStatus,
// mergePodStatus and TerminatePod). Between the order to stop and the end of the last
// container nothing is reported but what probes find: the kubelet waits for them (upstream: KillPod).
func (s *podSync) updateStatus(next *pod.Status) bool {
	switch {
	case s.restart == restartGoesOn:
		return false
	case s.stoppedBefore && s.alive, s.isReplacing(), s.anew:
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

// runAgain reports whether an init container has left its final state, as after a reboot. Such a
// status is not reported, and the API server would refuse it: the pod shows the one before until
// the container has ended again (upstream: checkContainerStateTransition).
func (s *podSync) runAgain(inits []pod.ContainerStatus) bool {
	for i := range min(len(inits), len(s.old.InitContainerStatuses)) {
		if inits[i].State.Terminated == nil && s.isWithheld(i, &s.old.InitContainerStatuses[i]) {
			return true
		}
	}
	return false
}

// hidesSandbox reports whether the pod gets another sandbox and cannot say so, since that is reported with the run
// that begins in it.
func (s *podSync) hidesSandbox() bool {
	return s.renewsSandbox() && s.inits > 0 && s.isWithheld(0, s.oldStatus(0))
}

// isWithheld reports whether another run of the container is not reported: it is an init container
// that has ended for good, according to its status.
func (s *podSync) isWithheld(i int, old *pod.ContainerStatus) bool {
	if i >= s.inits || old == nil || old.State.Terminated == nil {
		return false
	}
	spec := &s.pod.Spec
	return !spec.ContainerShouldRestart(s.container(i), old.State.Terminated.ExitCode) && !spec.AllContainersCouldRestart()
}

// mustShowEnd reports whether such a container has ended again. That has to be stored, in a status of its own, before
// it is restarted: the API server lets it run again after a failure, and not after its earlier success.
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

// write sets phase, reason and message. A terminal phase is held back until
// nothing in the pod runs, so that its readers can rely on that; and a pod that
// has ended without one has failed.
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

// keep returns the old slice where it was left as it is, and else the fresh
// one, which from now on does not change.
func (s *podSync) keep(old, fresh []pod.ContainerStatus) []pod.ContainerStatus {
	switch {
	case sameSlice(old, fresh):
		return old
	case len(fresh) == 0:
		return nil
	}
	return s.pool.Containers(fresh)
}

// sameStatus reports whether there is nothing to write: another order of the conditions alone
// is not (upstream: isPodStatusByKubeletEqual).
func sameStatus(a, b *pod.Status) bool {
	return a.ObservedGeneration == b.ObservedGeneration && a.Phase == b.Phase &&
		a.Reason == b.Reason && a.Message == b.Message && a.StartTime == b.StartTime &&
		sameSlice(a.InitContainerStatuses, b.InitContainerStatuses) &&
		sameSlice(a.ContainerStatuses, b.ContainerStatuses) &&
		(sameSlice(a.Conditions, b.Conditions) || share.SameButForOrder(a.Conditions, b.Conditions))
}

// sameSlice reports whether two slices are one and the same.
func sameSlice[T any](a, b []T) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}
