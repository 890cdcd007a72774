package kubelet

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// These are the status reason and message of a pod that exceeded its active deadline (upstream:
// active_deadline.go).
const (
	reasonDeadlineExceeded  = "DeadlineExceeded"
	messageDeadlineExceeded = "Pod was active on the node longer than the specified deadline"
)

// pastDeadline reports whether spec.activeDeadlineSeconds have passed since status.startTime. The
// start time is when the kubelet first saw the pod, in whole seconds, not when the pod was created.
func (s *podSync) pastDeadline() bool {
	return s.pod.Spec.ActiveDeadlineSeconds != nil && s.old.StartTime != nil &&
		!s.now.Before(s.deadline(*s.old.StartTime))
}

// deadline returns the time at which a pod with the given start time exceeds activeDeadlineSeconds.
func (s *podSync) deadline(start time.Time) time.Time {
	return start.Add(apitime.Seconds(*s.pod.Spec.ActiveDeadlineSeconds))
}

// wakeForDeadline asks for a Sync at the pod's deadline.
func (s *podSync) wakeForDeadline(start time.Time) {
	if s.pod.Spec.ActiveDeadlineSeconds != nil && !s.stopping {
		s.wake(s.seen(s.deadline(start)).Sub(s.now))
	}
}

// noteDeadline records the DeadlineExceeded event once. A real kubelet repeats the event whenever
// it computes the pod's status, three or four times in total, but not while containers are
// stopping.
func (s *podSync) noteDeadline() {
	if !s.overdue || s.stoppedBefore && s.alive || s.deadlineNoted() {
		return
	}
	s.note(noteDeadlineExceeded, -1, "")
	s.becauseDeadline()
}

// deadlineNoted reports whether an earlier Sync already stopped the containers because the pod
// exceeded activeDeadlineSeconds.
func (s *podSync) deadlineNoted() bool {
	since, _ := s.stoppingSince()
	return s.stoppedBefore && !since.Before(s.deadline(*s.old.StartTime))
}
