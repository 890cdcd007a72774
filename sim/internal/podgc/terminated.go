package podgc

import (
	"cmp"
	"container/heap"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// mayExceedThreshold reports whether the number of all pods, terminated or not, exceeds the
// threshold.
func (c *Collector) mayExceedThreshold() bool {
	return c.opts.Threshold >= 0 && c.opts.View.Pods.Len() > c.opts.Threshold
}

// deleteTerminated deletes the terminated pods in excess of the threshold. A pod that its Job has
// not counted yet is held by its finalizer (upstream: gcTerminated).
func (c *Collector) deleteTerminated() (errs apiserver.Errors) {
	c.thresholdApplied = c.opts.Loop.Elapsed()
	if !c.mayExceedThreshold() {
		return nil
	}
	if c.terminated == nil {
		c.terminated = &terminatedPods{byRow: map[*store.Pod]*terminatedPod{}}
		for r := range c.opts.View.Pods.All("") {
			c.terminated.update(r)
		}
	}
	for _, r := range c.terminated.take(c.terminated.Len() - c.opts.Threshold) {
		if r.OutlineMeta().DeletionTimestamp == nil { // otherwise a finalizer holds the pod
			errs.Add(c.forceDelete(r, nil))
		}
		c.terminated.update(r)
	}
	return errs
}

// applyThresholdFirst deletes the excess terminated pods, unless that was done at this instant.
// Kubernetes does so first in every collection, but here each part is a separate task. The regular
// task still runs, and repeats any request that fails now.
func (c *Collector) applyThresholdFirst() {
	if c.thresholdApplied != c.opts.Loop.Elapsed() {
		_ = c.deleteTerminated()
	}
}

// terminatedPods is a heap of the terminated pods in the order of deletion: evicted pods first,
// then by age, then by name (upstream: byEvictionAndCreationTimestamp).
type terminatedPods struct {
	heap  []*terminatedPod
	byRow map[*store.Pod]*terminatedPod
}

type terminatedPod struct {
	row             *store.Pod
	evicted         bool
	created         int64
	name, namespace string
	index           int // the position in the heap
}

// update adds, moves or removes a pod according to its current state.
func (t *terminatedPods) update(r *store.Pod) {
	known, p := t.byRow[r], r.Outline()
	belongs, evicted := !r.Removed() && p.IsTerminal(), p.Status.Phase == pod.Failed && p.Status.Reason == "Evicted"
	switch {
	case known == nil && belongs:
		heap.Push(t, &terminatedPod{row: r, evicted: evicted, created: r.Created().Unix(), name: r.Name(), namespace: p.Namespace})
	case known != nil && !belongs:
		heap.Remove(t, known.index)
	case known != nil && known.evicted != evicted:
		known.evicted = evicted
		heap.Fix(t, known.index)
	}
}

// take removes and returns the n pods that are to be deleted first.
func (t *terminatedPods) take(n int) (first []*store.Pod) {
	for range n {
		first = append(first, heap.Pop(t).(*terminatedPod).row)
	}
	return first
}

func (t *terminatedPods) Len() int { return len(t.heap) }

func (t *terminatedPods) Less(i, j int) bool {
	a, b := t.heap[i], t.heap[j]
	if order := cmp.Or(podrules.FalseFirst(!a.evicted, !b.evicted), cmp.Compare(a.created, b.created)); order != 0 {
		return order < 0
	}
	return a.name < b.name || a.name == b.name && a.namespace < b.namespace
}

func (t *terminatedPods) Swap(i, j int) {
	t.heap[i], t.heap[j] = t.heap[j], t.heap[i]
	t.heap[i].index, t.heap[j].index = i, j
}

func (t *terminatedPods) Push(x any) {
	p := x.(*terminatedPod)
	p.index = len(t.heap)
	t.heap, t.byRow[p.row] = append(t.heap, p), p
}

func (t *terminatedPods) Pop() any {
	last := len(t.heap) - 1
	p := t.heap[last]
	t.heap[last], t.heap = nil, t.heap[:last]
	delete(t.byRow, p.row)
	return p
}
