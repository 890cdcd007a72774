package sim

import (
	"cmp"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// jobPods are the pods of a Job that are not yet history. The active ones are counted
// and mostly left alone; the others are at hand for the next sync, so that a sync costs
// what has changed.
//
// An entry of a list is void if its number is not the row's place any more. Void entries
// go when the list is looked at.
type jobPods struct {
	// all are in the order in which the Job got them, and size is how many of them are
	// not void.
	all  []indexed[*podRow]
	size int
	// notable are those that are not in counts, and some that were not.
	notable []indexed[*podRow]
	counts  job.PodCounts
	// matched are labels that the selector matches: pods of one template share them.
	matched map[string]string
}

// placeOfPod is what podDerived has of the place of a pod among those of its Job.
type placeOfPod struct {
	number  uint32 // grows from pod to pod; 0: the pod is history, or of no Job
	counted bool   // in jobPods.counts, as the pod was at its latest revision
	notable bool   // in jobPods.notable
	matched bool   // the selector matches its labels, which have not changed since
}

// add puts a pod at the end.
func (s *jobPods) add(r *podRow, number uint32) {
	if s.size == 0 || len(s.all) >= 64 && len(s.all) >= 2*s.size {
		s.inOrder()
	}
	r.derived.place = placeOfPod{number: number}
	s.all = append(s.all, indexed[*podRow]{r, number})
	s.size++
}

// drop takes a pod out which is not counted.
func (s *jobPods) drop(r *podRow) {
	if r.derived.place.number != 0 {
		r.derived.place = placeOfPod{}
		s.size--
	}
}

// forget takes a pod out of the counts before it is looked at anew; old is what was
// counted.
func (s *jobPods) forget(r *podRow, old *pod.Pod) {
	if r.derived.place.counted {
		r.derived.place.counted = false
		s.counts.Count(old, -1)
	}
}

// follow counts a pod, or notes it for the next sync.
func (s *jobPods) follow(r *podRow, selector *jobsim.LabelSelector) {
	place, p := &r.derived.place, r.get()
	switch {
	case place.number == 0:
	case r.removed:
		s.drop(r)
	case p.IsActive() && (place.matched || s.matches(p, selector)):
		place.counted, place.matched = true, true
		s.counts.Count(p, 1)
	case !place.notable:
		place.notable = true
		s.notable = append(s.notable, indexed[*podRow]{r, place.number})
	}
}

func (s *jobPods) matches(p *pod.Pod, selector *jobsim.LabelSelector) bool {
	if len(p.Labels) > 0 && field.SameMap(p.Labels, s.matched) {
		return true
	}
	if !selector.Matches(p.Labels) {
		return false
	}
	s.matched = p.Labels
	return true
}

// look drops the pods that have become history, and appends to rows those that are
// neither history nor counted, in their order.
func (s *jobPods) look(rows []*podRow, j *job.Job) []*podRow {
	left := s.notable[:0]
	for _, e := range s.notable {
		switch place := &e.row.derived.place; {
		case place.number != e.number:
		case place.counted:
			place.notable = false
		case j.IsHistory(e.row.outline()) && !isLost(e.row, j.Spec.Selector):
			s.drop(e.row)
		default:
			left = append(left, e)
		}
	}
	clear(s.notable[len(left):])
	slices.SortFunc(left, func(a, b indexed[*podRow]) int { return cmp.Compare(a.number, b.number) })
	s.notable = left
	for _, e := range left {
		rows = append(rows, e.row)
	}
	return rows
}

// inOrder are all pods in their order, to be read before the next one is added.
func (s *jobPods) inOrder() []indexed[*podRow] {
	current := s.all[:0]
	for _, e := range s.all {
		if e.row.derived.place.number == e.number {
			current = append(current, e)
		}
	}
	clear(s.all[len(current):])
	s.all = current
	return current
}
