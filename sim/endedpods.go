package sim

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/podrecord"
)

// endedPods is the archive of pods. Those that have ended and are counted will hardly change any
// more: they are put away as records. That is done between two steps, so that within a step a pod
// is where it was.
type endedPods struct {
	records podrecord.Records
	// waiting are pods that have ended and are to be put away, opened are those that are whole
	// again because they were looked at.
	waiting, opened []*podRow
	// atOnce: they do not wait until there are many.
	atOnce bool
}

// manyEnded is how many pods are put away at a time.
const manyEnded = 64

// podsOfOrigin is how many pods there have to be for each Job and node whose pods are put away:
// with fewer it would take more memory than it saves.
const podsOfOrigin = 16

func startEndedPods(c *Cluster) {
	c.ended.waiting = c.memory.ended
	c.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) { c.ended.podChanged(n) })
}

func (a *endedPods) podChanged(n notice[pod.Pod, podDerived]) {
	r := n.row
	r.derived.record = nil
	if n.kind != Deleted && isAtRest(r.get()) {
		a.waiting = append(a.waiting, r)
	}
}

// isAtRest reports whether a pod will hardly change any more.
func isAtRest(p *pod.Pod) bool { return hasEnded(p) && p.DeletionTimestamp == nil }

// putAway is called between two steps.
func (a *endedPods) putAway(c *Cluster) {
	if len(a.waiting) >= manyEnded || a.atOnce {
		a.records.Limit(max(manyEnded, len(c.pods.rows)/podsOfOrigin))
		for _, r := range a.waiting {
			a.record(r)
		}
		clear(a.waiting)
		a.waiting = a.waiting[:0]
	}
	if len(a.opened) >= manyEnded || a.atOnce {
		for _, r := range a.opened {
			if r.object != nil && r.derived.record != nil {
				r.close()
			}
		}
		clear(a.opened)
		a.opened = a.opened[:0]
	}
}

// record puts a pod away, unless it has changed since, or is like no other.
func (a *endedPods) record(r *podRow) {
	if r.object == nil || r.derived.worker != nil || !isAtRest(r.object) {
		return
	}
	if r.derived.record == nil {
		r.derived.record = a.records.Of(r.object)
	}
	if r.derived.record != nil {
		r.close()
	}
}

func (a *endedPods) read(r *podRow, p *pod.Pod) { r.derived.record.Read(p) }

func (a *endedPods) outline(r *podRow) *pod.Pod { return r.derived.record.Model() }

func (a *endedPods) name(r *podRow) string { return r.derived.record.Name() }

func (a *endedPods) uid(r *podRow) jobsim.UID { return r.derived.record.UID() }

func (a *endedPods) created(r *podRow) time.Time { return r.derived.record.Created() }

func (a *endedPods) restored(r *podRow) { a.opened = append(a.opened, r) }
