package scheduler

import (
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// This file holds the parts of the Scheduler that external schedulers use.

// Forget stops retrying a pod that someone else is about to bind.
func (s *Scheduler) Forget(r *store.Pod) { s.waiting.Remove(r) }

// HasAffinity reports whether any pod has had required pod affinity, anti-affinity or topology spread.
func (s *Scheduler) HasAffinity() bool { return s.hasAffinity }

// Filter returns the first reason why node n would reject pod r, or 0 if it would accept the pod. demand
// holds the pod's requests. The pods in assumeGone are treated as deleted. They must be distinct, and
// each must be on some node. Filter ignores nominations, which only this scheduler knows.
func (s *Scheduler) Filter(n *nodes.Node, r *store.Pod, demand nodes.Demand, assumeGone []*store.Pod) unschedulable.Reasons {
	registry := s.opts.Nodes
	trial := n
	if len(assumeGone) > 0 {
		trial = n.Hypothetical()
	}
	for _, other := range assumeGone {
		if registry.NodeOf(other) == n {
			trial.Count(registry.Demand(other.Get()), -1)
		}
	}
	if reason := filter(trial, podInfo{Pod: r.Outline(), demand: demand}); reason != 0 || !s.hasAffinity {
		return reason
	}
	counts := s.neighborsOf(r.Get())
	count := func(delta int) {
		for _, other := range assumeGone {
			counts.count(other.Get(), registry.NodeOf(other), delta)
		}
	}
	count(-1)
	defer count(1) // restores the counts, because they are cached
	return counts.filter(n)
}
