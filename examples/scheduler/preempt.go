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

// Schedule binds the waiting pods that fit. It stops at the first pod for which it has to make room.
func (s *preemptor) Schedule(r *sched.Round) (err error) {
	s.queue = append(s.queue, r.Arrived()...)
	s.queue = slices.DeleteFunc(s.queue, func(p *sched.Pod) bool { return !p.Waiting() })
	slices.SortStableFunc(s.queue, byPriority)
	for _, p := range s.queue {
		if n := r.FirstFit(p); n != nil {
			err = errors.Join(err, r.Bind(p, n))
			continue
		}
		victims, helps := fewestVictims(r.Nodes(), p)
		if !helps {
			r.SetReason(p, "no node has room, even without its pods of lower priority")
			continue
		}
		for _, victim := range victims {
			err = errors.Join(err, r.Preempt(victim))
		}
		r.SetReason(p, "other pods are terminating to make room")
		break // the room is not reserved, so the later pods must wait too
	}
	return err
}

// fewestVictims returns the smallest set of pods to evict so that p fits on one of the nodes, and
// whether there is such a set.
func fewestVictims(nodes []*sched.Node, p *sched.Pod) (victims []*sched.Pod, helps bool) {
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

// victimsOn returns the pods to evict so that p fits on n, and whether there is such a set. Pods that
// are already terminating count as gone, so the set is empty while p waits for its victims.
func victimsOn(n *sched.Node, p *sched.Pod) (victims []*sched.Pod, helps bool) {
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
	for i, q := range lower { // spare each pod that can stay, starting with the most important
		undecided := lower[i+1:]
		canStay := n.FitsWithout(p, slices.Concat(leaving, victims, undecided)...)
		if !canStay {
			victims = append(victims, q)
		}
	}
	return victims, true
}
