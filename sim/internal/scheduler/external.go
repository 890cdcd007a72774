package scheduler

import (
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// This file holds the parts of the Scheduler that external schedulers use.

// Forget stops retrying a pod that someone else is about to bind.
func (s *Scheduler) Forget(r *store.Pod) { s.waiting.Remove(r) }

// HasAffinity reports whether any pod has had required pod affinity or anti-affinity.
func (s *Scheduler) HasAffinity() bool { return s.hasAffinity }

// AffinityFilter returns a function that reports whether pod affinity and anti-affinity allow the
// pod on a node. The function is valid until a pod or a node changes. HasAffinity must be true.
func (s *Scheduler) AffinityFilter(r *store.Pod) func(*nodes.Node) bool {
	counts := s.neighborsOf(r.Get())
	return func(n *nodes.Node) bool { return counts.filter(n) == 0 }
}
