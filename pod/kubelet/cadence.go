package kubelet

import (
	"time"

	"github.com/jobsim/jobsim/pod"
)

// Cadence makes [Kubelet.Sync] reproduce the delays of a real kubelet. Without
// a Cadence, the kubelet reacts instantly.
//
// A real kubelet polls the container runtime once a second. Each poll is called
// a relist. With a Cadence:
//
//   - A container exit or an expired deadline is noticed at the next relist.
//   - One relist after the last container's exit is noticed, the sidecars are
//     stopped or the pod gets its terminal phase.
//   - A back-off lasts up to 50% longer, but at most 30s longer.
//   - A back-off that expires during the wait ends at the next Sync, up to 90s
//     later.
//   - A crash-looping container shows its terminated state first, and
//     CrashLoopBackOff only from the next Sync on. If the back-off is at most a
//     minute, that Sync also restarts the container.
//   - A missing image is checked every 10 to 15s, and the status shows each
//     result one check later.
//
// When a container exits on its own, the caller must call Sync at the time that
// [Cadence.NextRelist] returns. The zero Cadence relists at whole seconds and
// has no jitter.
type Cadence struct {
	// Offset is how long after each whole second the kubelet polls the
	// container runtime.
	Offset time.Duration
	// Jitter lengthens the wait before a retry. A value of 0 adds nothing, and
	// 65535 adds 50%. Pick a new, uniformly random value whenever you call
	// [Kubelet.Sync] with a new time.
	Jitter uint16
	// Synced is the last time before Observation.Now at which the pod was
	// synced, or zero if it has not been synced before.
	Synced time.Time
}

// These are the kubelet's timer periods (upstream: genericPlegRelistPeriod and backOffPeriod in
// kubelet.go, and the default of syncFrequency).
const (
	relistPeriod   = time.Second
	backOffPeriod  = 10 * time.Second
	resyncInterval = time.Minute
)

// NextRelist returns the first time at or after t at which the kubelet polls
// the container runtime. Kubernetes calls this poll a relist.
func (c Cadence) NextRelist(t time.Time) time.Time {
	offset := c.Offset % relistPeriod
	return t.Add(relistPeriod - 1 - offset).Truncate(relistPeriod).Add(offset)
}

// RetryAfter returns how long the kubelet waits before it retries a failed pod
// sync. The arguments are the current time and the remaining back-off. The wait
// is capped at one minute before jitter is added, so a longer back-off takes
// several syncs. The wait is then extended to the kubelet's next poll of the
// container runtime (upstream: completeWork in the pod workers).
func (c Cadence) RetryAfter(now time.Time, left time.Duration) time.Duration {
	wait := min(max(0, left), resyncInterval)
	wait += wait / 2 * time.Duration(c.Jitter) >> 16
	return c.NextRelist(now.Add(wait)).Sub(now)
}

// seen returns the time at which the kubelet notices a container change that happens at t: the next
// poll of the runtime, or t itself if no Cadence is set.
func (s *podSync) seen(t time.Time) time.Time {
	if s.cadence == nil {
		return t
	}
	return s.cadence.NextRelist(t)
}

// wakeForRestart requests the next Sync for a container in crash-loop back-off.
func (s *podSync) wakeForRestart(r *Run, left time.Duration) {
	if s.cadence != nil {
		s.wake(s.cadence.RetryAfter(s.now, s.delayLeft(r))) // a real pod worker does not foresee the expiry
		return
	}
	s.wake(left)
	if r.StartFailed {
		s.wake(errorShown - s.now.Sub(r.FinishedAt))
	}
}

// wakeForPull requests the next Sync for a container in image-pull back-off. With a Cadence it
// retries after a fixed period, because a real pod worker does not know how long the back-off lasts
// (upstream: only doBackOff returns a BackoffError).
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

// pullShownLate returns the waiting state of a container whose image pull failed, as the previous
// Sync saw it. A real kubelet reports pull errors one sync late (upstream: ReasonCache).
func (s *podSync) pullShownLate(i int, old *pod.ContainerStatus) *pod.ContainerStateWaiting {
	switch r := s.run(i); s.cadence.Synced.Compare(r.PullFailed) {
	case -1:
		return s.held(i, old)
	case 0:
		return wait(old, pod.ReasonErrImagePull, r.PullError)
	}
	return s.imagePullBackOff(i, old)
}

// waitsToStop reports whether the kubelet must wait for its next poll of the runtime before it
// stops a pod whose containers have exited (upstream: GetNewerThan in podWorkerLoop).
func (s *podSync) waitsToStop() bool {
	if s.cadence == nil || !s.progress.over() || s.terminal {
		return false
	}
	if s.stoppedBefore && (s.alive || !s.stoppedPodForProbe()) {
		return false // the whole pod is already stopping, not just containers that failed a probe
	}
	left := s.seen(s.lastEnd).Add(relistPeriod).Sub(s.now)
	s.wake(left)
	return left > 0
}
