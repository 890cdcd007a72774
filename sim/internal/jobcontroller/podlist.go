package jobcontroller

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// podList holds the pods of a Job that can still affect a sync (see job.Job.IsHistory). It keeps
// only counts of the active pods and lists the other pods, so the cost of a sync depends on how
// many pods have changed.
//
// An entry is stale if its number differs from the pod's position. Stale entries are removed when
// a list is read.
type podList struct {
	// all lists the pods in the order in which the Job got them. size counts its live entries.
	all  []entry[*podState]
	size int
	// notable lists the pods that are not included in counts. It may also hold pods that were added
	// to counts after they were listed.
	notable []entry[*podState]
	counts  job.PodSummary
	// matched is the latest label map that the selector matched. Pods of one template share it.
	matched map[string]string
}

// add appends a pod that is in no list. The position must exceed all earlier positions.
func (l *podList) add(p *podState, position uint32) {
	if l.size == 0 || len(l.all) >= 64 && len(l.all) >= 2*l.size {
		l.inOrder()
	}
	p.setPosition(position)
	l.all = append(l.all, entry[*podState]{p, position})
	l.size++
}

// remove removes a pod, which must not be in counts.
func (l *podList) remove(p *podState) {
	if p.position != 0 {
		p.setPosition(0)
		l.size--
	}
}

func (p *podState) setPosition(position uint32) {
	p.position, p.counted, p.notable, p.matched = position, false, false, false
}

// uncount subtracts a changed pod from counts. old is the revision that was counted.
func (l *podList) uncount(p *podState, old *pod.Pod) {
	if p.counted {
		p.counted = false
		l.counts.Remove(old)
	}
}

// classify counts a pod if it is active, and otherwise lists it for the next sync.
func (l *podList) classify(p *podState, selector *jobsim.LabelSelector) {
	switch o := p.get(); {
	case p.position == 0:
	case p.row.Removed():
		l.remove(p)
	case o.IsActive() && (p.matched || l.matches(o, selector)):
		p.counted, p.matched = true, true
		l.counts.Add(o)
	case !p.notable:
		p.notable = true
		l.notable = append(l.notable, entry[*podState]{p, p.position})
	}
}

func (l *podList) matches(p *pod.Pod, selector *jobsim.LabelSelector) bool {
	if len(p.Labels) > 0 && field.SameMap(p.Labels, l.matched) {
		return true
	}
	if !selector.Matches(p.Labels) {
		return false
	}
	l.matched = p.Labels
	return true
}

// appendNotable removes the pods that can no longer affect a sync. It then appends the pods that
// are not in counts to dst, in order.
func (l *podList) appendNotable(dst []*podState, j *job.Job) []*podState {
	kept := l.notable[:0]
	for _, e := range l.notable {
		switch p := e.item; {
		case p.position != e.number:
		case p.counted:
			p.notable = false
		case j.IsHistory(p.row.Outline()) && !p.stoppedMatching(j.Spec.Selector):
			l.remove(p)
		default:
			kept = append(kept, e)
		}
	}
	clear(l.notable[len(kept):])
	sortEntries(kept)
	l.notable = kept
	for _, e := range kept {
		dst = append(dst, e.item)
	}
	return dst
}

// stoppedMatching reports whether the pod was relabeled so that the selector no longer matches.
func (p *podState) stoppedMatching(selector *jobsim.LabelSelector) bool {
	p.relabeled = p.relabeled && !selector.Matches(p.get().Labels)
	return p.relabeled
}

// inOrder returns all pods in order. The result is valid until the next call of add.
func (l *podList) inOrder() []entry[*podState] {
	l.all = slices.DeleteFunc(l.all, func(e entry[*podState]) bool { return e.item.position != e.number })
	return l.all
}
