package job

import "github.com/jobsim/jobsim/pod"

// PodCounts are active pods of a Job that are only counted; see
// [Controller.PlanCounted]. The zero PodCounts has none.
type PodCounts struct {
	// Active is how many pods there are, and Ready how many of them are ready.
	Active, Ready int32
	// Restarts are those of the containers of pods that are Pending or Running.
	Restarts int64
}

// Count adds a pod so many times; -1 takes away what was added for the pod as it was
// then. Nil is no pod.
func (c *PodCounts) Count(p *pod.Pod, times int32) {
	if p == nil {
		return
	}
	if p.IsActive() {
		c.Active += times
		if p.IsReady() {
			c.Ready += times
		}
	}
	if p.Status.Phase == pod.Running || p.Status.Phase == pod.Pending {
		c.Restarts += int64(times) * p.Status.Restarts()
	}
}

// PlanCounted is [Controller.Plan] for a caller with so many pods that it costs too much
// to look at each of them at every sync. Of the Job's own active pods, with labels that
// its selector matches, those whose numbers are in rest may be left out of the
// Observation. Plan comes to the same with all of them.
//
// If ok is false there is no Plan: it is about single pods of the rest, such as those
// to be deleted. Then call Plan with all. That is always so with an Indexed Job.
func (c Controller) PlanCounted(o Observation, rest PodCounts) (p Plan, ok bool) {
	switch {
	case ignores(o.Job) || rest.Active == 0:
		return c.Plan(o), true
	case o.Job.isIndexed() || o.Job.Status.UncountedTerminatedPods.count() > 0:
		return Plan{}, false
	}
	o.Job = o.Job.defaulted()
	s := planContext{controller: c, observed: o, job: o.Job, rest: rest}
	s.lookAtPods()
	if s.choosesActivePods() {
		return Plan{}, false
	}
	s.changePods()
	return s.plan, true
}

// choosesActivePods reports whether the calls may be about some of the active pods.
func (s *planContext) choosesActivePods() bool {
	wanted, _ := s.wantedPods()
	return s.plan.Findings.FinishedCondition != nil || s.job.DeletionTimestamp != nil || s.job.suspended() ||
		s.plan.Findings.Active > wanted
}
