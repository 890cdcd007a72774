package scheduler

import (
	"maps"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// An outlook is the result of trying a pod on all nodes, including pod affinity. It is valid until
// the next call of outlookOf.
type outlook struct {
	*tally
	// best is the position of the node with the lowest rank, and fit says whether the pod fits there.
	best int
	fit  int64
	// hopeless is true if no node would accept the pod even without pod affinity.
	hopeless bool
}

// outlookOf returns the pod's outlook. The cluster must have a node.
//
// Pod affinity is the last filter, so it can only turn away a pod that otherwise fits a node, with
// or without preemption. outlookOf evaluates only those nodes again. A full cluster has few of them.
func (s *Scheduler) outlookOf(r *store.Pod, p podInfo) outlook {
	h := s.shapeOf(r, p)
	best, fit := h.best()
	if !s.hasAffinity || fit == doesNotFit {
		return outlook{tally: &h.tally, best: best, fit: fit, hopeless: fit == doesNotFit}
	}
	signature := s.signature(r, p)
	isNominated := s.nominatedNode(r) != nil
	if o, ok := s.shapes.outlooks[signature]; ok && !isNominated {
		return o
	}
	o := s.applyAffinity(h, s.withNeighbors(p))
	if !isNominated && o.fit != fitsAfterPreemption { // see shapeOf for why those outlooks do not last
		field.Put(&s.shapes.outlooks, signature, o)
	}
	return o
}

// applyAffinity returns the outlook of a pod of the given shape. It evaluates the nodes again on
// which the shape fits, with or without preemption. p must have its neighbors.
func (s *Scheduler) applyAffinity(h *shape, p podInfo) outlook {
	o := outlook{tally: &tally{
		nodes:        h.nodes,
		reasons:      maps.Clone(h.reasons),
		rejections:   maps.Clone(h.rejections),
		noPreemption: maps.Clone(h.noPreemption),
	}}
	bestRank := [5]int64{doesNotFit}
	mayFit := func(i int) bool { return h.verdicts[i].fit() != doesNotFit }
	h.search(treeRoot, mayFit, func(i int) {
		v := s.evaluate(s.opts.Nodes.All()[i], p)
		o.replace(h.verdicts[i], v)
		order := slices.Compare(v.rank[:], bestRank[:])
		winsTie := order == 0 && i < o.best
		if order < 0 || winsTie {
			o.best = i
			bestRank = v.rank
		}
	})
	o.fit = bestRank[0]
	return o
}

// bestFit returns the position of the best node that accepts the pod, or -1 if there is none. Unlike
// outlookOf, it skips the nodes that rank after the best node so far.
func (s *Scheduler) bestFit(r *store.Pod, p podInfo) int {
	h := s.shapeOf(r, p)
	switch i, fit := h.best(); {
	case fit != fits:
		return -1
	case !s.hasAffinity:
		return i
	}
	o, isCached := s.shapes.outlooks[s.signature(r, p)]
	knownNotToFit := isCached && o.fit != fits
	if knownNotToFit && s.nominatedNode(r) == nil {
		return -1
	}
	p = s.withNeighbors(p)
	best := -1
	isBetter := func(i int) bool {
		if h.verdicts[i].fit() != fits {
			return false
		}
		return best < 0 || h.better(i, best) == i
	}
	h.search(treeRoot, isBetter, func(i int) {
		if n := s.opts.Nodes.All()[i]; s.check(n, s.withNominated(n, p), p) == 0 {
			best = i
		}
	})
	return best
}

// forgetAffinity drops the cached results that depend on the pods of all nodes.
func (s *Scheduler) forgetAffinity() {
	s.shapes.outlooks = nil
	s.shapes.neighbors = nil
}
