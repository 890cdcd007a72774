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

// outlookOf returns the result of trying the pod on all nodes. The cluster must have a node.
//
// It starts from the cached results that ignore pod affinity. Pod affinity can only reject further
// nodes, so only the nodes on which the pod may fit are evaluated again. A full cluster has few of them.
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
	// A nominated pod's result holds for no other pod, and a choice of victims may depend on the time.
	if !isNominated && o.fit != fitsAfterPreemption {
		field.Put(&s.shapes.outlooks, signature, o)
	}
	return o
}

// applyAffinity returns the result of trying the pod on all nodes, including pod affinity. h holds the
// results without pod affinity, so only the nodes on which the pod may fit are evaluated again.
// p must come from withNeighbors.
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
	o.fit = bestRank[0] // a rank starts with fits, fitsAfterPreemption or doesNotFit
	return o
}

// bestFit returns the index of the best node that accepts the pod without preemption, or -1 if there is
// none. It takes the cached results, which ignore pod affinity. It then checks pod affinity only on
// the nodes that could beat the best node so far.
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
	if knownNotToFit && s.nominatedNode(r) == nil { // the cached result does not hold for a nominated pod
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
