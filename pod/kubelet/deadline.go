package kubelet

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// What the status shows of a pod that was active for too long (upstream:
// active_deadline.go).
const (
	reasonDeadlineExceeded  = "DeadlineExceeded"
	messageDeadlineExceeded = "Pod was active on the node longer than the specified deadline"
)

// pastDeadline reports whether spec.activeDeadlineSeconds have passed since the
// kubelet first saw the pod. That is not the creation of the pod, and it is a
// whole second: status.startTime.
func (s *podSync) pastDeadline() bool {
	return s.pod.Spec.ActiveDeadlineSeconds != nil && s.old.StartTime != nil &&
		!s.now.Before(s.deadline(*s.old.StartTime))
}

// deadline is when a pod that was started then has been active for too long.
func (s *podSync) deadline(start time.Time) time.Time {
	return start.Add(apitime.Seconds(*s.pod.Spec.ActiveDeadlineSeconds))
}

// wakeForDeadline asks for a Sync at the pod's deadline.
func (s *podSync) wakeForDeadline(start time.Time) {
	if s.pod.Spec.ActiveDeadlineSeconds != nil && !s.stopping {
		s.wake(s.seen(s.deadline(start)).Sub(s.now))
	}
}

// noteDeadline reports that the deadline has passed, once. A real kubelet
// repeats the event each time that it works out the status of the pod, three
// or four times in all. It does not do so while containers stop.
func (s *podSync) noteDeadline() {
	if !s.overdue || s.stoppedBefore && s.alive || s.deadlineNoted() {
		return
	}
	s.note(noteDeadlineExceeded, -1, "")
	s.becauseDeadline()
}

// deadlineNoted reports whether an earlier Sync saw that the deadline had passed: it ordered
// containers to stop then.
func (s *podSync) deadlineNoted() bool {
	since, _ := s.stoppingSince()
	return s.stoppedBefore && !since.Before(s.deadline(*s.old.StartTime))
}
