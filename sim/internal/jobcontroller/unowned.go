package jobcontroller

import (
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// unowned matches pods without a controller to the Jobs that may adopt them.
type unowned struct {
	pods podIndex
	// jobs indexes each Job under one of the labels that its selector requires.
	jobs labelIndex[*jobState]
}

func newUnowned() unowned {
	return unowned{
		pods: newPodIndex(func(p *podState) *uint32 { return &p.inUnowned }),
		jobs: labelIndex[*jobState]{numberOf: func(j *jobState) *uint32 { return &j.inIndex }},
	}
}

// jobChanged keeps the index of Jobs up to date. A Job's selector is immutable.
func (u *unowned) jobChanged(j *jobState, typ store.ChangeType) {
	switch typ {
	case store.Added:
		u.jobs.renumber(j)
		u.jobs.put(u.jobs.rarest(j.get().Namespace, j.get().Spec.Selector), j)
	case store.Deleted:
		j.inIndex = 0
	}
}

// podChanged keeps the index of pods up to date. It reports whether the pod has just become
// unowned, or is unowned and has new labels.
func (u *unowned) podChanged(p *podState, typ store.ChangeType, relabeled bool) bool {
	switch {
	case typ == store.Deleted || p.get().ControllerOf() != nil:
		p.inUnowned = 0
		return false
	case p.inUnowned != 0 && !relabeled:
		return false
	}
	u.pods.add(p)
	return true
}

// jobsFor returns the Jobs whose selectors match the pod, oldest first (upstream: GetPodJobs).
func (u *unowned) jobsFor(p *pod.Pod) (found []entry[*jobState]) {
	if len(p.Labels) == 0 {
		return nil
	}
	search := func(l label) {
		for _, e := range u.jobs.lookup(l) {
			if e.item.get().Spec.Selector.Matches(p.Labels) {
				found = append(found, e)
			}
		}
	}
	search(label{namespace: p.Namespace})
	for key, value := range p.Labels {
		search(label{p.Namespace, key, value})
	}
	sortEntries(found)
	return found
}
