package store

import (
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/podrecord"
)

// An archive stores rarely used objects in compact form. Row.Get restores the full object on
// demand.
type archive[T any] interface {
	read(r *Row[T], into *T)
	outline(*Row[T]) *T
	restored(*Row[T])
}

// maxSpare is the maximum number of objects that a table keeps for reuse. One sync creates at most
// that many pods.
const maxSpare = 500

func (r *Row[T]) restore() {
	r.object = r.table.allocate()
	r.table.archive.read(r, r.object)
	r.table.archive.restored(r)
}

// release drops the full copy of an object that is stored in compact form, and recycles its memory.
func (r *Row[T]) release() {
	if t := r.table; len(t.spare) < maxSpare {
		t.spare = append(t.spare, r.object)
	}
	r.object = nil
}

// allocate returns memory for an object. The memory is not cleared.
func (t *Table[T]) allocate() *T {
	last := len(t.spare) - 1
	if last < 0 {
		return new(T)
	}
	o := t.spare[last]
	t.spare = t.spare[:last]
	return o
}

// podArchive compacts terminated pods without the tracking finalizer, because they rarely change.
type podArchive struct {
	records podrecord.Records
	// waiting lists the pods to archive. restoredPods lists the archived pods that were restored in
	// order to be read.
	waiting, restoredPods []*Pod
}

// ArchiveBatch is the usual argument of [Store.ArchivePods].
const ArchiveBatch = 64

// podsPerOrigin is the fewest pods per pair of Job and node for which compacting pods saves memory.
// With fewer, the shared data costs more than it saves.
const podsPerOrigin = 16

func (a *podArchive) read(r *Pod, p *pod.Pod) { r.record.Read(p) }
func (a *podArchive) outline(r *Pod) *pod.Pod { return r.record.Model() }
func (a *podArchive) restored(r *Pod)         { a.restoredPods = append(a.restoredPods, r) }

func (a *podArchive) podChanged(c Change[pod.Pod]) {
	c.Row.record = nil
	if c.Type != Deleted && isArchivable(c.Row.Get()) {
		a.waiting = append(a.waiting, c.Row)
	}
}

func isArchivable(p *pod.Pod) bool {
	return p.IsTerminal() && !p.HasFinalizer(job.TrackingFinalizer) && p.DeletionTimestamp == nil
}

// ArchivePods moves terminated pods to their compact form once at least batch of them are waiting.
// It skips pods for which inUse returns true. It invalidates the pointers that [Row.Get] has
// returned, so it must be called between steps.
func (s *Store) ArchivePods(batch int, inUse func(*Pod) bool) {
	a := &s.archive
	if len(a.waiting) >= batch {
		a.records.Limit(max(ArchiveBatch, s.Pods.Len()/podsPerOrigin))
		for _, r := range a.waiting {
			if r.object == nil || inUse(r) || !isArchivable(r.object) {
				continue
			}
			if r.record == nil {
				r.record = a.records.Of(r.object) // nil if the pod is unlike any other
			}
			if r.record != nil {
				r.release()
			}
		}
		clear(a.waiting)
		a.waiting = a.waiting[:0]
	}
	if len(a.restoredPods) >= batch {
		for _, r := range a.restoredPods {
			if r.object != nil && r.record != nil {
				r.release()
			}
		}
		clear(a.restoredPods)
		a.restoredPods = a.restoredPods[:0]
	}
}
