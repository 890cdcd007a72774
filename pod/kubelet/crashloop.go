package kubelet

import (
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/crashloop"
)

// entryOfRestarted returns the back-off state to store for a container that has exited and restarts now.
// The back-off does not expire while an image or a ConfigMap delays the restart, because a real kubelet
// renews it at each attempt.
func (s *podSync) entryOfRestarted(r *Run) backoff.Entry {
	firstAttempt := s.now
	if latest := r.FinishedAt.Add(r.CrashLoop.Delay).Add(crashloop.MaxLateness); latest.Before(s.now) {
		firstAttempt = latest
	}
	entry := s.k.CrashLoop.Next(r.CrashLoop, r.FinishedAt, firstAttempt)
	entry.Updated = s.now
	return entry
}

// delayLeft returns how much longer a container in back-off would wait if the back-off did not expire.
func (s *podSync) delayLeft(r *Run) time.Duration {
	return r.CrashLoop.Delay - s.now.Sub(r.FinishedAt)
}
