package story

import (
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// This file computes the properties that "expect" checks. Callers pass an object that exists, or a
// Job that was deleted by its TTL.

func (s *Session) job(r reference) *job.Job {
	if j := s.cluster.Job(r.namespace, r.name); j != nil {
		return j
	}
	return s.expired(r)
}

// expired returns the named Job if ttlSecondsAfterFinished deleted it, or nil otherwise.
func (s *Session) expired(r reference) *job.Job {
	for _, j := range s.cluster.ExpiredJobs(r.namespace) {
		if r.kind == job.Kind && j.Name == r.name {
			return j
		}
	}
	return nil
}

// everyJob returns all existing Jobs, plus the standalone Jobs that were deleted by their TTL.
func (s *Session) everyJob() (list []reference) {
	for _, j := range s.cluster.Jobs("") {
		list = append(list, reference{job.Kind, j.Namespace, j.Name})
	}
	for _, j := range s.cluster.ExpiredJobs("") {
		if j.ControllerOf() == nil {
			list = append(list, reference{job.Kind, j.Namespace, j.Name})
		}
	}
	return list
}

// statusWord returns the STATUS column that kubectl get shows for the object.
func (s *Session) statusWord(r reference) string {
	if r.kind == pod.Kind {
		return kubectl.PodStatus(s.cluster.Pod(r.namespace, r.name))
	}
	return kubectl.JobStatus(s.job(r))
}

// reason returns the reason of a Job's Complete or Failed condition, or a pod's status reason, such
// as Evicted. It returns "" if there is none.
func (s *Session) reason(r reference) string {
	if r.kind == pod.Kind {
		return s.cluster.Pod(r.namespace, r.name).Status.Reason
	}
	if end := s.job(r).Status.FinishedCondition(); end != nil {
		return end.Reason
	}
	return ""
}

// duration returns the time from a Job's start until it finished, or until now if it has not
// finished.
func (s *Session) duration(r reference) time.Duration {
	j := s.job(r)
	if j.Status.StartTime == nil {
		return 0
	}
	if end := j.Status.FinishedCondition(); end != nil {
		return end.LastTransitionTime.Sub(*j.Status.StartTime)
	}
	return s.cluster.Now().Sub(*j.Status.StartTime)
}

func (s *Session) podCount(r reference) podCount { return *s.tally.jobs[s.job(r).UID] }

// restarts returns the number of container restarts of a pod or Job. A Job's count includes its
// deleted pods.
func (s *Session) restarts(r reference) int {
	if r.kind == pod.Kind {
		return int(s.cluster.Pod(r.namespace, r.name).Status.Restarts())
	}
	n := s.podCount(r).restarts
	for _, p := range s.cluster.PodsOf(r.namespace, r.name) {
		n += int(p.Status.Restarts())
	}
	return n
}
