package kubelet

import "github.com/jobsim/jobsim/pod"

// progress describes how far a pod has advanced through its init and regular containers.
type progress struct {
	// next is the index of the init container to start next, or -1 if there is none.
	next int
	// last is the index of the last init container that has run, or -1 if none has.
	last int
	// broken is the index of an init container that failed permanently, or -1 if none has.
	broken int
	// initialized is true if initialization is complete, so the regular containers may run.
	initialized bool
	// finished is true if every regular container has exited and will not be restarted.
	finished bool
	// elsewhere is true if the pod had already finished when its node's machine was replaced, so it
	// never had a sandbox on the new machine.
	elsewhere bool
	// stranded is true if a reboot destroyed the pod's sandbox and restartPolicy Never prevents a
	// new sandbox, so no container can start.
	stranded bool
}

// over reports whether the pod is done because its regular containers finished or an init container
// failed permanently.
func (p progress) over() bool { return p.finished || p.broken >= 0 }

// measure computes the pod's progress (upstream: computePodActions and
// computeInitContainerActions). Init containers run in order. An ordinary init container must
// succeed before the next container starts, whereas a sidecar only has to start.
func (s *podSync) measure() progress {
	p := progress{next: -1, last: -1, broken: -1, initialized: s.inits == 0, stranded: s.isStranded()}
	for i := s.inits; i < s.size; i++ {
		p.initialized = p.initialized || s.hasBegun(i)
	}
	for i := s.inits - 1; i >= 0 && p.last < 0; i-- {
		if s.hasBegun(i) {
			p.last = i
		}
	}
	if !p.initialized {
		s.measureInit(&p)
	}
	p.finished = s.size > s.inits
	for i := s.inits; i < s.size && p.finished; i++ {
		p.finished = s.endedForGood(i) || s.endedElsewhere(i)
	}
	p.elsewhere = p.elsewhere || p.finished && s.run(s.inits).State == NotStarted
	return p
}

// hasBegun reports whether the container has run in the pod's current sandbox. After a reboot the
// pod gets a new sandbox, unless its restartPolicy is Never (upstream: computePodActions).
func (s *podSync) hasBegun(i int) bool {
	r := s.run(i)
	return r.State != NotStarted && (!r.Former || s.pod.Spec.RestartPolicy == pod.RestartNever)
}

// isPurged reports whether the node has discarded an init container's exit status. When a pod gets
// a new sandbox, all init containers except the first are removed (upstream: purgeInitContainers).
func (s *podSync) isPurged(i int) bool {
	return 0 < i && i < s.inits && s.run(i).Former && s.pod.Spec.RestartPolicy != pod.RestartNever
}

// renewsSandbox reports whether this Sync creates a new sandbox for the pod after a reboot.
func (s *podSync) renewsSandbox() bool {
	return s.rebooted && !s.stopping && s.pod.Spec.RestartPolicy != pod.RestartNever
}

// isStranded reports whether the pod ran containers before a reboot and has restartPolicy Never. In
// such a pod, even containers with their own restart policy are not restarted.
func (s *podSync) isStranded() bool {
	for i := 0; i < s.size && s.pod.Spec.RestartPolicy == pod.RestartNever; i++ {
		if r := s.run(i); r.Former && r.State != NotStarted {
			return true
		}
	}
	return false
}

func (s *podSync) measureInit(p *progress) {
	if p.last < 0 {
		p.next = 0
		for i := 0; i < s.inits && p.broken < 0; i++ {
			if !s.isSidecar(i) && s.endedElsewhere(i) && s.endShown(i).ExitCode != 0 {
				p.broken, p.elsewhere = i, true
			}
		}
		return
	}
	r, sidecar := s.run(p.last), s.isSidecar(p.last)
	switch {
	case sidecar && !s.hasStarted(p.last), r.alive() && !sidecar:
		return
	case !sidecar && r.ExitCode != 0:
		if s.endedForGood(p.last) {
			p.broken = p.last
		}
		return
	case p.last+1 < s.inits:
		p.next = p.last + 1
		return
	}
	p.initialized = true
}

// endedForGood reports whether the container has exited and will not be restarted.
func (s *podSync) endedForGood(i int) bool {
	r := s.run(i)
	return r.State == Exited && !s.pod.Spec.ContainerShouldRestart(s.container(i), r.ExitCode) && !s.isReplaced(i)
}

// endedElsewhere reports whether the container exited before the node's machine was replaced, and
// will not be restarted (upstream: getPhase). A container that was still running at the replacement
// is treated as having exited with code 137.
func (s *podSync) endedElsewhere(i int) bool {
	if s.run(i).Number > 0 {
		return false
	}
	end := s.endShown(i)
	return end != nil && !s.pod.Spec.ContainerShouldRestart(s.container(i), end.ExitCode)
}

// endShown returns the latest exit recorded in the status of a container that has not run on the
// node's current machine, or nil if the container has never run.
func (s *podSync) endShown(i int) *pod.ContainerStateTerminated {
	old := s.oldStatus(i)
	switch {
	case old == nil:
		return nil
	case old.State.Terminated != nil:
		return old.State.Terminated
	case old.State.Running != nil && old.LastTerminationState.Terminated == nil:
		return lost
	}
	return old.LastTerminationState.Terminated
}

// beginsAnew reports whether a reboot restarts a container despite the container's own
// restartPolicy Never. When the kubelet recreates the sandbox, it starts every container except
// run-once containers that succeeded. This does not apply to a pod with init containers, whose new
// sandbox starts only the init containers (upstream: computePodActions).
func (s *podSync) beginsAnew(i int) bool {
	return s.run(i).Former && s.inits == 0 && s.pod.Spec.RestartPolicy != pod.RestartNever &&
		s.pod.Spec.RestartPolicyOf(s.container(i)) == pod.RestartNever
}

// due reports whether the container needs to be started, either because it is next in order or
// because it exited and must be restarted.
func (s *podSync) due(i int) bool {
	r, p := s.run(i), &s.progress
	if s.stopping || s.isRestartingAll() || p.stranded || r.alive() {
		return false
	}
	if i >= s.inits {
		return p.initialized && (!s.endedForGood(i) || s.beginsAnew(i))
	}
	switch {
	case i == p.next:
		return true
	case s.isSidecar(i):
		// A sidecar is kept running once it has started, or once initialization has advanced past
		// it.
		return r.State == Exited && s.hasBegun(i) || p.initialized || i < p.last
	}
	return !p.initialized && i == p.last && r.ExitCode != 0
}
