package kubelet

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// minimumGraceSeconds is what every container gets to stop, whatever was asked
// for (upstream: minimumGracePeriodInSeconds).
const minimumGraceSeconds = 2

// evictionGraceSeconds is how long a pod that is evicted may take to stop, which is less
// than every container gets (upstream: immediateEvictionGracePeriodSeconds).
const evictionGraceSeconds = 1

// stop orders a container to stop, unless that was ordered before. All stop at
// once, but for sidecars: they wait for their turn. The events come all at the beginning.
func (s *podSync) stop(i int) {
	if r := s.run(i); !r.alive() || r.Stopping || s.waitsToStop() {
		return
	}
	if !s.stoppedBefore {
		s.note(noteKilling, i, "")
	}
	since, all := s.stoppingSince()
	var waited time.Duration
	if s.isSidecar(i) {
		waited = max(0, s.now.Sub(since))
		if !s.isTurn(i, since) && waited < apitime.Seconds(all) {
			s.wake(apitime.Seconds(all) - waited)
			return
		}
	}
	a := s.stopAfter(i, waited, all)
	a.Kind, a.PodGraceSeconds = Stop, all
	s.order(a)
}

// stopAfter is the order to stop a container that has waited for its turn, out of so many seconds. Its preStop
// hook has begun with the wait, and both take from the grace period (upstream: killContainer).
func (s *podSync) stopAfter(i int, waited time.Duration, graceSeconds int64) Action {
	hook := s.hookSeconds(i, graceSeconds)
	left := graceSeconds - max(hook, int64(waited/time.Second))
	return Action{
		Container: i, PreStop: max(0, apitime.Seconds(hook)-waited),
		Grace: max(0, apitime.Seconds(max(left, minimumGraceSeconds))), // one that wraps around is none (containerd: StopContainer)
	}
}

// hookSeconds is how long the kubelet waits for the preStop hook of a container.
func (s *podSync) hookSeconds(i int, graceSeconds int64) int64 {
	return max(0, min(s.container(i).PreStopSeconds(), graceSeconds))
}

// waitsForHook reports whether a container has ended while its preStop hook was carried out, and that is not
// over. The kubelet waits for it all the same.
func (s *podSync) waitsForHook(i int) bool {
	r := s.run(i)
	if r.State != Exited || s.container(i).PreStopSeconds() == 0 {
		return false
	}
	since, all := s.stoppingSince()
	left := apitime.Seconds(s.hookSeconds(i, all)) - s.now.Sub(since)
	if left <= 0 || !r.FinishedAt.After(since) {
		return false
	}
	s.wake(left)
	return true
}

// isTurn reports whether a sidecar is to stop now, since nothing that stops before it may need
// it: the containers, but for init containers, and the sidecar after it. Sidecars so stop in the
// reverse order of their start. One does not wait for another that did not run when the pod began
// to stop, and for one that has ended since then it waits until its turn has come
// (upstream: newTerminationOrdering).
func (s *podSync) isTurn(sidecar int, since time.Time) bool {
	next := s.nextSidecar(sidecar)
	if next < s.inits && s.run(next).alive() { // first, so that only one of many sidecars scans the containers
		return false
	}
	for i := s.inits; i < s.size; i++ {
		if s.run(i).alive() || s.waitsForHook(i) {
			return false
		}
	}
	for i := next; i < s.inits; i = s.nextSidecar(i) {
		r := s.run(i)
		if ran := r.alive() || r.State == Exited && r.FinishedAt.After(since); !ran {
			break
		}
		if r.alive() || s.waitsForHook(i) {
			return false
		}
	}
	return true
}

// nextSidecar is the sidecar after the i-th container; s.inits: there is none.
func (s *podSync) nextSidecar(i int) int {
	for i++; i < s.inits && !s.isSidecar(i); {
		i++
	}
	return i
}

// graceSeconds is how long the pod as a whole may take to stop (upstream:
// calculateEffectiveGracePeriod, setTerminationGracePeriod).
func (s *podSync) graceSeconds() int64 {
	switch asked := s.pod.DeletionGracePeriodSeconds; {
	case s.eviction != nil && s.eviction.Cause == NodeShutdown: // upstream: podManager.killPods
		if own := s.pod.Spec.TerminationGracePeriodSeconds; own != nil {
			return max(1, min(*own, s.eviction.GraceSeconds))
		}
		return max(1, s.eviction.GraceSeconds)
	case s.eviction != nil:
		return evictionGraceSeconds
	case s.deleted && asked != nil:
		return *asked
	case s.pod.Spec.TerminationGracePeriodSeconds != nil:
		return *s.pod.Spec.TerminationGracePeriodSeconds
	}
	return minimumGraceSeconds
}

// stoppingSince is when the first container was ordered to stop, and how many seconds all may
// take together from then on. Another grace period comes too late for that (upstream:
// SyncTerminatingPod).
func (s *podSync) stoppingSince() (since time.Time, graceSeconds int64) {
	if r := s.firstStopped; r != nil {
		return r.StopOrdered, r.PodGraceSeconds
	}
	return s.now, s.graceSeconds()
}
