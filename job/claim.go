package job

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// getPodsForJob selects the observed pods that belong to the Job (upstream:
// PodControllerRefManager.ClaimPods). Usually all of them do, and it then reuses the observed
// slice.
func (s *planContext) getPodsForJob() {
	s.pods = s.observed.Pods
	var last *pod.Pod
	for i, p := range s.pods {
		if p != nil && (last != nil && alike(p, last) || s.owns(p)) {
			last = p
			continue
		}
		mine := make([]*pod.Pod, i, len(s.pods))
		copy(mine, s.pods)
		for _, p := range s.pods[i:] {
			if s.claim(p) {
				mine = append(mine, p)
			}
		}
		s.pods = mine
		return
	}
}

// alike reports whether two pods share the same labels map and owner slice, as pods from one
// template do. If the Job owns one such pod, it owns both.
func alike(p, q *pod.Pod) bool {
	if len(p.OwnerReferences) == 0 || len(p.OwnerReferences) != len(q.OwnerReferences) {
		return false
	}
	sameArray := &p.OwnerReferences[0] == &q.OwnerReferences[0]
	return sameArray && field.SameMap(p.Labels, q.Labels)
}

// owns reports whether the Job controls the pod and the pod still matches the Job's selector. If
// the Job has no selector yet, only the controller reference is checked.
func (s *planContext) owns(p *pod.Pod) bool {
	ref, selector := p.ControllerOf(), s.job.Spec.Selector
	if selector == nil {
		return ref != nil && ref.UID == s.job.UID && ref.Name == s.job.Name
	}
	return ref != nil && ref.UID == s.job.UID && selector.Matches(p.Labels)
}

// claim reports whether the Job owns or adopts the pod, and adds any adoption or orphaning to the
// plan. A Job that is being deleted does neither.
func (s *planContext) claim(p *pod.Pod) bool {
	if p == nil {
		return false
	}
	if s.owns(p) {
		return true
	}
	if s.job.DeletionTimestamp != nil {
		return false
	}
	ref := p.ControllerOf()
	switch {
	case s.job.Spec.Selector == nil: // a Job without a selector adopts no pods
	case ref != nil && ref.UID == s.job.UID:
		s.plan.Orphan = append(s.plan.Orphan, p)
		s.because(ruleSelector.Reason("the labels of pod {0} no longer match: the Job lets go of it", jobsim.NameArg(p.Name)))
	case ref == nil && p.DeletionTimestamp == nil && p.Namespace == s.job.Namespace && s.job.Spec.Selector.Matches(p.Labels):
		s.plan.Adopt = append(s.plan.Adopt, p)
		s.because(ruleSelector.Reason("pod {0} has no controller, and its labels match: the Job adopts it", jobsim.NameArg(p.Name)))
		return true
	}
	return false
}
