package main

import (
	"cmp"
	"errors"
	"slices"

	"github.com/jobsim/jobsim/sim/sched"
)

// A preemptor binds pods in the order of their priority, and evicts pods of lower priority to make room.
type preemptor struct{ queue []*sched.Pod }

// byPriority sorts pods with the highest priority first.
func byPriority(a, b *sched.Pod) int { return cmp.Compare(b.Priority(), a.Priority()) }

// Schedule binds the waiting pods that fit, highest priority first. If a pod fits only after pods of lower
// priority are evicted, Schedule evicts them and stops for this round.
func (s *preemptor) Schedule(r *sched.Round) (err error) {
	s.queue = append(s.queue, r.Arrived()...)
	s.queue = slices.DeleteFunc(s.queue, func(p *sched.Pod) bool { return !p.Waiting() })
	slices.SortStableFunc(s.queue, byPriority)
	for _, p := range s.queue {
		if n := r.FirstFit(p); n != nil {
			err = errors.Join(err, r.Bind(p, n))
			continue
		}
		victims, found := fewestVictims(r.Nodes(), p)
		if !found {
			r.SetReason(p, "no node has room, even without its pods of lower priority")
			continue
		}
		for _, victim := range victims {
			err = errors.Join(err, r.Preempt(victim))
		}
		r.SetReason(p, "other pods are terminating to make room")
		break // a later pod could take the capacity that is being freed for p
	}
	return err
}

// fewestVictims returns the smallest set of pods to evict so that p fits on one of the nodes, and
// whether there is such a set.
func fewestVictims(nodes []*sched.Node, p *sched.Pod) (victims []*sched.Pod, found bool) {
	var options [][]*sched.Pod
	for _, n := range nodes {
		if option, ok := victimsOn(n, p); ok {
			options = append(options, option)
		}
	}
	if len(options) == 0 {
		return nil, false
	}
	bySize := func(a, b []*sched.Pod) int { return cmp.Compare(len(a), len(b)) }
	return slices.MinFunc(options, bySize), true
}

// victimsOn returns the pods of lower priority to evict so that p fits on n. found is false if evicting all
// of them is not enough. Terminating pods count as gone, so no more pods are evicted while p waits for them.
func victimsOn(n *sched.Node, p *sched.Pod) (victims []*sched.Pod, found bool) {
	var leaving, lower []*sched.Pod
	for _, q := range n.Pods() {
		if q.Object().DeletionTimestamp != nil {
			leaving = append(leaving, q)
		}
		if q.Priority() < p.Priority() {
			lower = append(lower, q)
		}
	}
	if !n.FitsWithout(p, slices.Concat(leaving, lower)...) {
		return nil, false
	}
	slices.SortStableFunc(lower, byPriority)
	// Assume that all these pods are evicted. Then put back each pod that leaves room for p, highest priority first.
	for i, q := range lower {
		undecided := lower[i+1:]
		canStay := n.FitsWithout(p, slices.Concat(leaving, victims, undecided)...)
		if !canStay {
			victims = append(victims, q)
		}
	}
	return victims, true
}
