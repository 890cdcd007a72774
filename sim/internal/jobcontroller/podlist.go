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
	// all lists the pods in order of creation or adoption. size counts those not yet removed.
	all  []entry[*podState]
	size int
	// notable lists the pods that a sync must read individually, because counts does not cover
	// them. It may also hold pods that were added to counts later.
	notable []entry[*podState]
	counts  job.PodSummary
	// matched is the latest label map that the selector matched. Pods of one template share it.
	matched map[string]string
}

// add appends a pod that is not in any podList. position must exceed all earlier positions.
func (l *podList) add(p *podState, position uint32) {
	if l.size == 0 || len(l.all) >= 64 && len(l.all) >= 2*l.size {
		l.inOrder()
	}
	p.setPosition(position)
	l.all = append(l.all, entry[*podState]{p, position})
	l.size++
}

// remove removes a pod from the list. The pod must not be included in l.counts.
func (l *podList) remove(p *podState) {
	if p.position != 0 {
		p.setPosition(0)
		l.size--
	}
}

func (p *podState) setPosition(position uint32) {
	p.position, p.counted, p.notable, p.matched = position, false, false, false
}

// uncount subtracts a changed pod from the counts of active pods. old is the counted revision.
func (l *podList) uncount(p *podState, old *pod.Pod) {
	if p.counted {
		p.counted = false
		l.counts.Remove(old)
	}
}

// classify adds an active pod to l.counts. It lists any other pod for the next sync to read.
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

// appendNotable appends to dst, in order, the pods that a sync must read individually because
// l.counts does not cover them. It first drops the pods that can no longer affect a sync.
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

// inOrder returns all pods in order of creation or adoption. The next add invalidates the result.
func (l *podList) inOrder() []entry[*podState] {
	l.all = slices.DeleteFunc(l.all, func(e entry[*podState]) bool { return e.item.position != e.number })
	return l.all
}
