package scheduler

import (
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// The cost of a retry grows with the number of different refusals in the queue. If each Job spreads
// its own pods, each Job has its own signature. But anti-affinity does not matter while no node has
// room, so such pods are pooled: their refusal names their shape instead of their signature.
//
// Pooling must not change which pods a retry skips. It therefore ends if two pods of one signature
// can get different results, which takes a nomination, a missing claim or an edited toleration.

// mayPool reports whether pods that differ only in anti-affinity may share a retry group. That is
// unsafe if pods with equal requirements can get different results, as with priority classes or
// missing claims. It is needless if no pod has affinity rules.
func (s *Scheduler) mayPool() bool {
	return s.hasAffinity && !s.poolingEnded && len(*s.opts.Classes) == 0 && !s.opts.Missing.HasLacked(missing.PersistentVolumeClaim)
}

// retryGroupOf returns the key of a refused pod's retry group, whose pods would all get the same result
// from a retry. Normally the key is the pod's signature, which encodes all its requirements. Pods that
// only wait for room are pooled in larger groups that ignore anti-affinity.
func (s *Scheduler) retryGroupOf(r *store.Pod, p podInfo, o outlook) string {
	signature := s.signature(r, p)
	waitsOnlyForRoom := o.hopeless && o.reasons[unschedulable.Full] > 0 && len(podrules.AffinityTerms(p.Pod)) == 0
	state := s.states.Of(r)
	state.signatureWhenRefused = signature // for unpool
	if !waitsOnlyForRoom || !s.mayPool() {
		return signature
	}
	s.pooled = true
	return poolKey(state)
}

// poolKey returns the key of the retry group for all pods that have this pod's requirements, apart from
// pod affinity and anti-affinity. The prefix keeps it distinct from the keys of other groups.
func poolKey(state *podState) string { return "pool " + state.shape }

// unpool splits the retry groups that pool pods regardless of their anti-affinity. Each waiting pod
// returns to the group of the pods with exactly its requirements.
func (s *Scheduler) unpool() {
	if s.pooled {
		s.pooled = false
		s.waiting.Regroup(func(r *store.Pod) string { return s.states.Of(r).signatureWhenRefused })
	}
}
