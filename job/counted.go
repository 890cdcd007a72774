package job

import "github.com/jobsim/jobsim/pod"

// PodCounts summarizes a set of active pods for [Controller.PlanCounted]. The
// zero value represents no pods.
type PodCounts struct {
	// Active is the number of active pods. Ready is how many of them are ready.
	Active, Ready int32
	// Restarts is the total number of container restarts in Pending and Running
	// pods.
	Restarts int64
}

// Count adds the pod p to the counts, multiplied by the times argument. Pass 1
// to add a pod. To remove a pod, pass -1 and the same version of the pod that
// was added. A nil pod is ignored.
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

// PlanCounted is a faster [Controller.Plan] for Jobs with many pods. The caller
// may omit active pods from o.Pods and pass their counts as the rest argument.
// The omitted pods must belong to the Job and match its selector. The result
// equals the Plan for the full list of pods.
//
// If ok is false, the decision needs the individual pods, for example to choose
// which to delete. Call Plan with all pods instead. For an Indexed Job, ok is
// false whenever pods are omitted; use [Controller.PlanSummarized] for such Jobs.
func (c Controller) PlanCounted(o Observation, rest PodCounts) (p Plan, ok bool) {
	return c.PlanSummarized(o, &PodSummary{counts: rest})
}

// PodSummary is like [PodCounts], but also records the completion indexes of
// the pods. The zero value represents no pods. Do not copy a PodSummary after
// its first use.
type PodSummary struct {
	counts PodCounts
	// indexes holds the completion indexes of the active pods, and is modified in place. surplus
	// maps an index that has several active pods to the number of extra pods.
	indexes Indexes
	surplus map[int]int
}

// Add adds the pod p to the summary. A nil pod is ignored.
func (s *PodSummary) Add(p *pod.Pod) {
	if s == nil {
		return
	}
	s.counts.Count(p, 1)
	switch index := CompletionIndex(p); {
	case index == unknownCompletionIndex || !p.IsActive():
	case !s.indexes.Contains(index):
		s.indexes.insert(index)
	case s.surplus == nil:
		s.surplus = map[int]int{index: 1}
	default:
		s.surplus[index]++
	}
}

// Remove undoes [PodSummary.Add]. Pass the same version of the pod that was added.
func (s *PodSummary) Remove(p *pod.Pod) {
	if s == nil {
		return
	}
	s.counts.Count(p, -1)
	switch index := CompletionIndex(p); {
	case !s.indexes.Contains(index) || !p.IsActive():
	case s.surplus[index] > 0:
		s.surplus[index]--
	default:
		s.indexes.remove(index)
	}
}

// PlanSummarized is like [Controller.PlanCounted], but also supports Indexed
// Jobs. A nil summary represents no pods.
func (c Controller) PlanSummarized(o Observation, rest *PodSummary) (p Plan, ok bool) {
	switch {
	case ignores(o.Job) || rest == nil || rest.counts.Active == 0:
		return c.Plan(o), true
	case o.Job.Status.UncountedTerminatedPods.count() > 0:
		return Plan{}, false
	}
	o.Job = o.Job.defaulted()
	s := planContext{controller: c, observed: o, job: o.Job, rest: rest.counts, activeIndexes: rest.indexes}
	s.lookAtPods()
	if s.choosesActivePods() {
		return Plan{}, false
	}
	s.changePods()
	return s.plan, true
}

// choosesActivePods reports whether the sync may delete or release active pods, in which case it
// needs the pods themselves and not only their count.
func (s *planContext) choosesActivePods() bool {
	wanted, _ := s.wantedPods()
	return s.plan.Findings.FinishedCondition != nil || s.job.DeletionTimestamp != nil || s.job.suspended() ||
		s.plan.Findings.Active > wanted || s.job.isIndexed() && !s.eachActiveHasItsIndex()
}
