package job

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// setPodCounts requests a status update if the number of active, ready or terminating pods has
// changed.
func (s *settleContext) setPodCounts() {
	if s.status.Active != s.active {
		s.status.Active = s.active
		s.needsFlush = true
	}
	if !field.SamePointer(s.status.Ready, &s.ready) || !field.SamePointer(s.status.Terminating, &s.terminating) {
		s.needsFlush = true // flush writes these two counts to the status
	}
}

// setSuspended updates the Suspended condition to match spec.suspend. Suspending a Job clears its
// start time and resuming it sets a new start time, so activeDeadlineSeconds measures only
// uninterrupted activity.
func (s *settleContext) setSuspended() {
	if s.job.suspended() {
		if s.setCondition(s.condition(Suspended, jobsim.ConditionTrue, "JobSuspended", "Job suspended")) {
			s.outcome.Events = normalEvent("Suspended", "Job suspended")
			s.status.StartTime = nil
		}
		return
	}
	if s.setCondition(s.condition(Suspended, jobsim.ConditionFalse, "JobResumed", "Job resumed")) {
		s.outcome.Events = normalEvent("Resumed", "Job resumed")
		s.start()
	}
}

// start sets status.startTime to now. It does not request a status update, because a pod count or a
// condition always changes at the same time.
func (s *settleContext) start() {
	now := apitime.Whole(s.observed.Now)
	s.status.StartTime = &now
}

// condition returns a new condition stamped with the current time (upstream: newCondition).
func (s *settleContext) condition(t ConditionType, status jobsim.ConditionStatus, reason, message string) Condition {
	return newCondition(t, status, reason, message, s.observed.Now)
}

func newCondition(t ConditionType, status jobsim.ConditionStatus, reason, message string, now time.Time) Condition {
	now = apitime.Whole(now)
	return Condition{
		Type: t, Status: status, Reason: reason, Message: message,
		LastProbeTime: now, LastTransitionTime: now,
	}
}

// setCondition adds or replaces a condition in the status, and reports whether the status changed.
// A False condition is only stored if a condition of its type already exists (upstream:
// ensureJobConditionStatus).
func (s *settleContext) setCondition(c Condition) bool {
	old := s.status.Condition(c.Type)
	if old == nil && c.Status == jobsim.ConditionFalse {
		return false
	}
	if old != nil && old.Status == c.Status && old.Reason == c.Reason && old.Message == c.Message {
		return false
	}
	list := make([]Condition, 0, len(s.status.Conditions)+1)
	for _, other := range s.status.Conditions {
		if other.Type == c.Type {
			other = c
		}
		list = append(list, other)
	}
	if old == nil {
		list = append(list, c)
	}
	s.status.Conditions = list
	s.needsFlush = true
	return true
}
