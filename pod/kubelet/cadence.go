package kubelet

import (
	"time"

	"github.com/jobsim/jobsim/pod"
)

// Cadence is the timing of a real kubelet, where an ideal one reacts at the very instant.
// A real one asks the container runtime once a second what has changed: a relist. So
//
//   - the end of a container, and a deadline, are seen at the next relist;
//   - one relist after the last container was seen to end the sidecars are stopped, or the pod
//     gets its terminal phase;
//   - a back-off ends up to half as late again, and at most 30 s late;
//   - a container in a crash loop shows how it has ended, and CrashLoopBackOff only from
//     the next Sync on, which in a wait of up to a minute is the one that restarts it;
//   - an image that is missing is looked after every 10 to 15 s, and what has come of that shows
//     at the next time.
//
// The caller calls Sync for a container that has ended by itself at [Cadence.NextRelist].
// The zero Cadence relists at whole seconds and has no jitter.
type Cadence struct {
	// Offset is how long after a whole second the relists of the node are.
	Offset time.Duration
	// Jitter is by how much a retry is late, from 0, not at all, to 65535, by half of its wait.
	// The caller draws it anew for each moment, each value as likely as any other.
	Jitter uint16
	// Synced is the latest moment before this one at which the pod was synced; zero: there was none.
	Synced time.Time
}

// The periods of a kubelet (upstream: genericPlegRelistPeriod and backOffPeriod in kubelet.go,
// and the default of syncFrequency).
const (
	relistPeriod   = time.Second
	backOffPeriod  = 10 * time.Second
	resyncInterval = time.Minute
)

// NextRelist returns the first relist that is not before t.
func (c Cadence) NextRelist(t time.Time) time.Time {
	offset := c.Offset % relistPeriod
	return t.Add(relistPeriod - 1 - offset).Truncate(relistPeriod).Add(offset)
}

// RetryAfter returns how long after now a pod is synced again whose sync has failed, if so
// much is left to wait. A wait of more than a minute takes several syncs (upstream:
// completeWork of the pod workers).
func (c Cadence) RetryAfter(now time.Time, left time.Duration) time.Duration {
	wait := min(max(0, left), resyncInterval)
	wait += wait / 2 * time.Duration(c.Jitter) >> 16
	return c.NextRelist(now.Add(wait)).Sub(now)
}

// seen is when the kubelet learns of what happens at t.
func (s *podSync) seen(t time.Time) time.Time {
	if s.cadence == nil {
		return t
	}
	return s.cadence.NextRelist(t)
}

// wakeForRestart asks for the next Sync of a container that has to wait in its crash loop.
func (s *podSync) wakeForRestart(r *Run, left time.Duration) {
	if s.cadence != nil {
		s.wake(s.cadence.RetryAfter(s.now, left))
		return
	}
	s.wake(left)
	if r.StartFailed {
		s.wake(errorShown - s.now.Sub(r.FinishedAt))
	}
}

// wakeForPull asks for the next Sync of a container that has to wait for another pull. A real
// pod worker does not know how long that is (upstream: only doBackOff returns a BackoffError).
func (s *podSync) wakeForPull(i int, left time.Duration) {
	r := s.run(i)
	if s.cadence == nil {
		s.wake(left)
		s.wake(errorShown - s.now.Sub(r.PullFailed))
		return
	}
	s.wake(s.cadence.RetryAfter(s.now, backOffPeriod))
	if isFirst := r.Number == 0 && r.ImagePull.Delay == 0 && (i == 0 || s.inits == 0); isFirst {
		s.wake(s.seen(r.PullFailed.Add(1)).Sub(s.now)) // the relist finds the new sandbox
	}
}

// pullShownLate is what the Sync before has found of an image that could not be pulled (upstream: ReasonCache).
func (s *podSync) pullShownLate(i int, old *pod.ContainerStatus) *pod.ContainerStateWaiting {
	switch r := s.run(i); s.cadence.Synced.Compare(r.PullFailed) {
	case -1:
		return s.held(i, old)
	case 0:
		return wait(old, pod.ReasonErrImagePull, r.PullError)
	}
	return s.imagePullBackOff(i, old)
}

// waitsToStop reports whether a pod whose containers have ended stays as it is until the next relist: a
// pod worker waits for one before it stops the pod (upstream: GetNewerThan in podWorkerLoop).
func (s *podSync) waitsToStop() bool {
	if s.cadence == nil || !s.progress.over() || s.terminal {
		return false
	}
	if s.stoppedBefore && (s.alive || !s.wasGivenUp()) {
		return false // it is stopping the pod already, and not only containers that have failed a probe
	}
	left := s.seen(s.lastEnd).Add(relistPeriod).Sub(s.now)
	s.wake(left)
	return left > 0
}
