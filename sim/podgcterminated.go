package sim

import (
	"cmp"
	"container/heap"

	"github.com/jobsim/jobsim/internal/podorder"
	"github.com/jobsim/jobsim/pod"
)

// isCrowded reports whether there are so many pods that some which have ended may have to go.
func (g *podGC) isCrowded() bool {
	keeps := g.cluster.cfg.TerminatedPodGCThreshold
	return keeps >= 0 && len(g.view.pods.rows) > keeps
}

// removeTerminated deletes pods that have ended, if there are more than the threshold. One that its Job has not
// counted yet stays until then (upstream: gcTerminated).
func (g *podGC) removeTerminated() (errs []error) {
	if !g.isCrowded() {
		return nil
	}
	if g.terminated == nil {
		g.terminated = &terminatedPods{of: map[*podRow]*terminatedPod{}}
		for r := range g.view.pods.all("") {
			g.terminated.update(r)
		}
	}
	for _, r := range g.terminated.take(g.terminated.Len() - g.cluster.cfg.TerminatedPodGCThreshold) {
		if r.outlineMeta().DeletionTimestamp == nil { // otherwise a finalizer holds it
			if err := ignoreNotFound(g.removeByForce(r, nil)); err != nil {
				errs = append(errs, err)
			}
		}
		g.terminated.update(r)
	}
	return errs
}

// terminatedPods is a heap of the pods that have ended, in the order in which they go: those first that were evicted,
// and then the oldest, of one second by their names (upstream: byEvictionAndCreationTimestamp).
type terminatedPods struct {
	heap []*terminatedPod
	of   map[*podRow]*terminatedPod
}

type terminatedPod struct {
	row             *podRow
	evicted         bool
	created         int64
	name, namespace string
	place           int // in the heap
}

// update puts a pod in its place, or takes it out.
func (t *terminatedPods) update(r *podRow) {
	known, p := t.of[r], r.outline()
	belongs, evicted := !r.removed && p.IsTerminal(), p.Status.Phase == pod.Failed && p.Status.Reason == "Evicted"
	switch {
	case known == nil && belongs:
		heap.Push(t, &terminatedPod{row: r, evicted: evicted, created: r.created().Unix(), name: r.name(), namespace: p.Namespace})
	case known != nil && !belongs:
		heap.Remove(t, known.place)
	case known != nil && known.evicted != evicted:
		known.evicted = evicted
		heap.Fix(t, known.place)
	}
}

// take takes the first n out.
func (t *terminatedPods) take(n int) (first []*podRow) {
	for range n {
		first = append(first, heap.Pop(t).(*terminatedPod).row)
	}
	return first
}

func (t *terminatedPods) Len() int { return len(t.heap) }

func (t *terminatedPods) Less(i, j int) bool {
	a, b := t.heap[i], t.heap[j]
	if order := cmp.Or(podorder.FalseFirst(!a.evicted, !b.evicted), cmp.Compare(a.created, b.created)); order != 0 {
		return order < 0
	}
	return a.name < b.name || a.name == b.name && a.namespace < b.namespace
}

func (t *terminatedPods) Swap(i, j int) {
	t.heap[i], t.heap[j] = t.heap[j], t.heap[i]
	t.heap[i].place, t.heap[j].place = i, j
}

func (t *terminatedPods) Push(x any) {
	p := x.(*terminatedPod)
	p.place = len(t.heap)
	t.heap, t.of[p.row] = append(t.heap, p), p
}

func (t *terminatedPods) Pop() any {
	last := len(t.heap) - 1
	p := t.heap[last]
	t.heap[last], t.heap = nil, t.heap[:last]
	delete(t.of, p.row)
	return p
}
