package kubelet

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/pod"
)

// hasStarted reports whether the container runs and, if it has a startupProbe, has passed that.
func (s *podSync) hasStarted(i int) bool { return s.run(i).hasStarted(s.container(i)) }

func (r *Run) hasStarted(c *pod.Container) bool {
	return r.State == Running && (c.StartupProbe == nil || r.Startup == ProbeSuccess)
}

// isStarted is what the status says of that.
func isStarted(c *pod.ContainerStatus) bool {
	return c.State.Running != nil && c.Started != nil && *c.Started
}

// failedProbe is a container that runs and has to stop, since a probe has failed.
type failedProbe struct {
	container int
	kind      ProbeKind
}

// isUnhealthy reports whether the run has to stop, or is being stopped, since a probe has failed.
func (r *Run) isUnhealthy() bool {
	return r.State == Running && r.hasFailedProbe()
}

func (r *Run) hasFailedProbe() bool { return r.Liveness == ProbeFailure || r.Startup == ProbeFailure }

// findUnhealthy returns the container that is being stopped because of a probe, or else the
// next that has to be: those that were found with it come first, also one that has ended by itself
// since. nil: there is none.
func (s *podSync) findUnhealthy() *failedProbe {
	found := -1
	for n := range s.size {
		i := s.inTurnToFail(n)
		r := s.run(i)
		if (r.isUnhealthy() || r.Marked && r.State == Exited) && (found < 0 || r.Replacing && (!s.run(found).Replacing || !r.Marked)) {
			found = i
		}
	}
	switch {
	case found < 0:
		return nil
	case s.run(found).Liveness == ProbeFailure:
		return &failedProbe{found, LivenessProbe}
	}
	return &failedProbe{found, StartupProbe}
}

// inTurnToFail is the n-th container that is stopped, of those that have failed a probe when the kubelet
// looks: sidecars in the reverse order, then the containers. Upstream they are in a map, which
// has them in the order in which they came to it, seven times out of eight if there are two
// (ContainersToKill of computePodActions).
func (s *podSync) inTurnToFail(n int) int {
	if n < s.inits {
		return s.inits - 1 - n
	}
	return n
}

// isReplacing reports whether a container is being stopped because of a probe. The kubelet
// does nothing else with the pod until then, also if that is deleted (upstream: SyncPod waits
// for killContainer).
func (s *podSync) isReplacing() bool {
	return s.unhealthy != nil && s.run(s.unhealthy.container).Replacing
}

// startsAnew reports whether a container has just been stopped because of a probe, and starts
// again before the kubelet looks at anything else, such as a probe that has failed since.
func (s *podSync) startsAnew() bool {
	for i := range s.size {
		if !s.isReplacing() && s.run(i).Replacing && s.isReplaced(i) {
			return true
		}
	}
	return false
}

// isGivenUp reports whether nothing of the pod would be left to run once the container has
// stopped that has failed a probe. The kubelet then stops the whole pod (upstream: KillPod of
// computePodActions).
func (s *podSync) isGivenUp() bool {
	if s.wasGivenUp() {
		return s.alive
	}
	if s.unhealthy == nil || !s.progress.initialized || s.isReplacing() {
		return false
	}
	for i := s.inits; i < s.size; i++ {
		if !s.endedForGood(i) && !(s.run(i).isUnhealthy() && s.neverRestarts(i)) {
			return false
		}
	}
	return true
}

// wasGivenUp reports whether an earlier Sync has found that.
func (s *podSync) wasGivenUp() bool {
	for i := s.inits; i < s.size && s.stoppedBefore; i++ {
		if r := s.run(i); r.Stopping && r.hasFailedProbe() && s.neverRestarts(i) {
			return true
		}
	}
	return false
}

// abandon leaves the sandbox of a pod that was given up, and yet has not ended, since a rule restarts the container.
// What follows is as after a reboot: with the restartPolicy Never nothing starts again.
func (s *podSync) abandon() []Action {
	for i := range s.size {
		s.order(Action{Kind: Abandon, Container: i})
	}
	return s.actions
}

// neverRestarts reports whether a container that has failed a probe is not followed by
// another run. Its restartPolicyRules are about exit codes, and do not count.
func (s *podSync) neverRestarts(i int) bool {
	return s.pod.Spec.RestartPolicyOf(s.container(i)) == pod.RestartNever
}

// replace stops the container that has failed a probe, and marks the others that have. They stop one
// after the other.
func (s *podSync) replace() {
	i := s.unhealthy.container
	if r := s.run(i); r.Replacing && !r.Marked {
		return
	}
	for other := range s.size {
		if other != i && !s.isReplacing() && s.run(other).isUnhealthy() {
			s.order(Action{Kind: Mark, Container: other})
		}
	}
	c, failed := s.container(i), "Container "
	if i < s.inits {
		failed = "Init container "
	}
	failed += c.Name + " failed " + s.unhealthy.kind.word() + " probe"
	if i >= s.inits && !s.neverRestarts(i) {
		failed += ", will be restarted"
	}
	s.note(noteUnhealthy, i, failed)
	grace := s.graceSeconds()
	if own := s.unhealthy.kind.Of(c).TerminationGracePeriodSeconds; own != nil {
		grace = *own
	}
	s.because(ruleProbes, "container {0} has failed its probe {1} times in a row",
		jobsim.NameArg(c.Name), jobsim.NumberArg(s.unhealthy.kind.Of(c).FailureThreshold))
	a := s.stopAfter(i, 0, grace)
	a.Kind = Replace
	s.order(a)
}

// isReplaced reports whether a container has just been stopped because of a probe and starts
// anew at once, whatever its exit code is. The back-off then counts from the end of the run
// before (upstream: SyncPod kills and starts by what it saw before; doBackOff).
func (s *podSync) isReplaced(i int) bool {
	return s.wasStopped(i) && !s.backsOff(i)
}

// wasStopped reports whether a container has just been stopped because of a probe and is to run again.
func (s *podSync) wasStopped(i int) bool {
	r := s.run(i)
	return r.Replacing && r.State == Exited && !(s.neverRestarts(i) && !s.isSidecar(i)) && !r.endShownBy(s.oldStatus(i))
}

// backsOff reports whether such a container has to wait, since it ended not long ago before.
func (s *podSync) backsOff(i int) bool {
	r := s.run(i)
	return r.Last != nil && s.k.CrashLoop.Wait(r.CrashLoop, r.Last.FinishedAt, s.now) > 0
}

// entryOfReplaced is what the kubelet remembers of the crash loop of such a container.
func (s *podSync) entryOfReplaced(r *Run) backoff.Entry {
	if r.Last == nil {
		return r.CrashLoop
	}
	return s.k.CrashLoop.Next(r.CrashLoop, r.Last.FinishedAt, s.now)
}

// reportProbes writes into the status, which else stays as it was, what probes have found, and
// reports whether there is something new (upstream: SetContainerStartup, SetContainerReadiness).
func (s *podSync) reportProbes(next *pod.Status) bool {
	inits, mains := s.withProbes(s.old.InitContainerStatuses, 0, s.inits), s.withProbes(s.old.ContainerStatuses, s.inits, s.size)
	if sameSlice(inits, s.old.InitContainerStatuses) && sameSlice(mains, s.old.ContainerStatuses) {
		return false
	}
	next.InitContainerStatuses, next.ContainerStatuses = inits, mains
	next.Conditions = slices.Clone(s.old.Conditions)
	found := s.ready(s.old.Phase, inits, mains)
	for i := range next.Conditions {
		c := &next.Conditions[i]
		if c.Type != pod.Ready && c.Type != pod.ContainersReady {
			continue
		}
		if c.Status != found.Status {
			c.LastTransitionTime = apitime.Whole(s.now)
		}
		c.Status, c.Reason, c.Message, c.ObservedGeneration = found.Status, found.Reason, found.Message, s.pod.Generation
	}
	return true
}

// withProbes returns the old statuses, those of the containers from first to before end, with what
// probes have found: the old slice if that is nothing new.
func (s *podSync) withProbes(old []pod.ContainerStatus, first, end int) []pod.ContainerStatus {
	fresh := old
	for i := first; i < end; i++ {
		c, r := s.container(i), s.run(i)
		if !c.HasProbes() || r.State != Running {
			continue
		}
		_, at := s.oldPlace(i)
		if at < 0 || old[at].State.Running == nil {
			continue
		}
		status := old[at]
		if c.StartupProbe != nil && s.hasStarted(i) != isStarted(&status) {
			status.Started = new(s.hasStarted(i))
		}
		if c.ReadinessProbe != nil && r.Readiness != ProbeUnknown {
			status.Ready = s.isReady(i)
		}
		if status == old[at] {
			continue
		}
		if sameSlice(fresh, old) {
			fresh = slices.Clone(old)
		}
		fresh[at] = status
	}
	return fresh
}
