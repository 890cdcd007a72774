package kubelet

import (
	"strconv"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// noteRun notes what is new of the newest run since the last status: it was
// created, and it started or could not.
func (s *podSync) noteRun(i int, old *pod.ContainerStatus) {
	r := s.run(i)
	if r.State != Running && r.State != Exited || r.shownBy(old) || s.isWithheld(i, old) && !r.StartedAt.Equal(s.now) {
		return
	}
	switch {
	case r.State == Exited && r.StartedAt.IsZero() && !r.StartFailed:
		// It was given up while it was starting.
	case r.StartFailed:
		s.note(noteCreated, i, "")
		s.note(noteError, i, r.Message)
	default:
		s.note(noteCreated, i, "")
		s.note(noteStarted, i, "")
	}
}

// shownBy reports whether the status is about this run of the container and
// not about an earlier one.
func (r *Run) shownBy(old *pod.ContainerStatus) bool {
	if old == nil || old.RestartCount < r.Number-1 {
		return false
	}
	if old.State.Running != nil {
		return sameSecond(old.State.Running.StartedAt, r.StartedAt)
	}
	return r.endShownBy(old)
}

// endShownBy reports whether the status shows how this run ended.
func (r *Run) endShownBy(old *pod.ContainerStatus) bool {
	if old == nil || old.RestartCount < r.Number-1 || r.State != Exited {
		return false
	}
	end := old.State.Terminated
	if end == nil && old.State.Waiting != nil {
		end = old.LastTerminationState.Terminated
	}
	return end != nil && sameSecond(end.FinishedAt, r.FinishedAt)
}

func sameSecond(a, b time.Time) bool { return a.Unix() == b.Unix() }

// noteCrashWait notes that a wait in a crash loop begins, and reports it once the status
// shows it: after a failed start that is a moment later. A real kubelet repeats the event at
// each of its syncs while the wait lasts.
func (s *podSync) noteCrashWait(i int, old *pod.ContainerStatus, wait step) {
	r := s.run(i)
	known := r.endShownBy(old) && (old.State.Waiting != nil || s.endsWell(i) || s.cadence != nil)
	if !known {
		s.becauseCrashLoop(i, wait)
	}
	failed := r.StartFailed && s.justFailed(r.FinishedAt) && s.cadence == nil
	if !failed && (!known || waitingReason(old) == pod.ReasonRunContainerError) {
		s.note(noteBackOff, i, "")
	}
}

// notePullWait notes that a pull has failed, and a moment later that the next
// one has to wait.
func (s *podSync) notePullWait(i int, old *pod.ContainerStatus, wait step) {
	hasFailed, backsOff := s.newOfPull(s.run(i), waitingReason(old))
	if hasFailed {
		s.note(notePullFailed, i, s.run(i).PullError)
		s.note(noteError, i, pod.ReasonErrImagePull)
		s.becauseImagePull(i, wait)
	}
	if backsOff {
		s.note(notePullBackOff, i, "")
		s.note(noteError, i, pod.ReasonImagePullBackOff)
	}
}

// newOfPull says which of the two is new. With a cadence the status does not show that, and each Sync has its event.
func (s *podSync) newOfPull(r *Run, shown string) (hasFailed, backsOff bool) {
	switch {
	case s.cadence != nil:
		return s.now.Equal(r.PullFailed), s.now.After(r.PullFailed)
	case shown == pod.ReasonImagePullBackOff && !s.justFailed(r.PullFailed):
		return false, false
	}
	return shown != pod.ReasonErrImagePull, !s.justFailed(r.PullFailed)
}

// justFailed reports whether an error of that time is still shown as itself.
func (s *podSync) justFailed(at time.Time) bool { return s.now.Sub(at) < errorShown }

func (s *podSync) noteNeverPull(i int, old *pod.ContainerStatus) {
	if waitingReason(old) == pod.ReasonErrImageNeverPull {
		return
	}
	s.note(noteNeverPull, i, "")
	s.note(noteError, i, pod.ReasonErrImageNeverPull)
}

func (s *podSync) noteConfigError(i int, old *pod.ContainerStatus) {
	if r := s.run(i); !r.configErrorShownBy(old) {
		s.note(noteError, i, r.ConfigError)
	}
}

// configErrorShownBy reports whether the status shows a ConfigError. Only its message distinguishes
// one with the reason ContainerCreating from an ordinary start.
func (r *Run) configErrorShownBy(old *pod.ContainerStatus) bool {
	return waitingReason(old) == r.configReason() && (r.ConfigReason == "" || old.State.Waiting.Message != "")
}

// noteImage notes where the image comes from that a container is about to
// start from. With imagePullPolicy Always the kubelet asks the registry before
// each start; where the image is there already, that takes no time here.
func (s *podSync) noteImage(i int, old *pod.ContainerStatus) {
	r := s.run(i)
	switch {
	case r.justPulled() && !r.configErrorShownBy(old):
		s.note(notePulled, i, r.pullDetail(s.now))
	case s.container(i).ImagePullPolicy == pod.PullAlways:
		s.note(notePulling, i, "")
		s.note(notePulled, i, r.pullDetail(r.PullStarted))
	default:
		s.note(notePresent, i, "")
	}
}

// justPulled reports whether the image was pulled for the run that comes next.
func (r *Run) justPulled() bool {
	return !r.PullStarted.IsZero() && (r.Number == 0 || r.PullStarted.After(r.FinishedAt))
}

// pullDetail is how long the pull took that ended at end, and the size.
func (r *Run) pullDetail(end time.Time) string {
	took := end.Sub(r.PullStarted).Truncate(time.Millisecond)
	if took == 0 && r.ImageSize == 0 { // the usual in a simulation
		return "0s (0s including waiting). Image size: 0 bytes."
	}
	return took.String() + " (" + took.String() + " including waiting). Image size: " +
		strconv.FormatInt(r.ImageSize, 10) + " bytes."
}
