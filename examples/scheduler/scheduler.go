package main

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/sim/sched"
)

// A scheduler starts gangs in the order of their arrival. While the first gang waits, later gangs
// may overtake it if that does not delay it (EASY backfilling).
type scheduler struct {
	lookahead int                      // how many waiting gangs behind the first are considered; 0 turns backfilling off
	runTimes  map[string]time.Duration // the expected run time of each Job
	queue     []gang
	running   []running // ordered by end
}

// A gang is the pods of one Job that arrive together. The replacement of a failed pod is a new gang.
type gang struct {
	job  string
	pods []*sched.Pod
}

// A running is a pod that has been bound, with the time at which it is expected to end.
type running struct {
	pod *sched.Pod
	end time.Duration
}

// Schedule starts gangs, which are groups of pods that must start together, in the order of the queue.
// If a gang does not fit, Schedule lets later gangs use the idle capacity (backfilling).
func (s *scheduler) Schedule(r *sched.Round) error {
	for _, p := range r.Arrived() {
		s.enqueue(p)
	}
	hasEnded := func(run running) bool { return run.pod.Node() == nil } // the pod has left its node
	s.running = slices.DeleteFunc(s.running, hasEnded)

	for len(s.queue) > 0 {
		first := &s.queue[0]
		started, err := s.start(r, first, r.FirstFit)
		if err != nil {
			return err
		}
		if !started {
			r.SetReason(first.pods[0], "first in the queue, but its gang does not fit")
			return s.backfill(r)
		}
		s.queue = s.queue[1:]
	}
	return nil
}

// enqueue adds a pod to the queue. The pod joins the last gang if that gang belongs to the same Job.
// Otherwise the pod forms a new gang.
func (s *scheduler) enqueue(p *sched.Pod) {
	job := p.Job().Name
	if len(s.queue) > 0 {
		last := &s.queue[len(s.queue)-1]
		if last.job == job {
			last.pods = append(last.pods, p)
			return
		}
	}
	s.queue = append(s.queue, gang{job: job, pods: []*sched.Pod{p}})
}

// start binds all waiting pods of a gang, or none, and reports whether it bound them. chooseNode returns
// the node for each pod. start adds the bound pods to s.running, which is sorted by expected end time.
func (s *scheduler) start(r *sched.Round, g *gang, chooseNode func(*sched.Pod) *sched.Node) (bool, error) {
	g.pods = slices.DeleteFunc(g.pods, func(p *sched.Pod) bool { return !p.Waiting() })
	started, err := r.BindGang(g.pods, chooseNode)
	if !started {
		return false, err
	}
	byEnd := func(a, b running) int { return cmp.Compare(a.end, b.end) }
	for _, p := range g.pods {
		run := running{pod: p, end: r.Elapsed() + s.runTimes[g.job]}
		i, _ := slices.BinarySearchFunc(s.running, run, byEnd)
		s.running = slices.Insert(s.running, i, run)
	}
	return true, nil
}

// backfill starts later gangs while the first gang of the queue waits, without delaying that gang. A later
// gang may use any node if it will end before the first gang can start. Otherwise it must avoid the nodes
// on which the first gang can run at that time.
func (s *scheduler) backfill(r *sched.Round) error {
	if s.lookahead == 0 { // backfilling is off
		return nil
	}
	all := r.Nodes()
	firstGangStart, slots := s.earliestStart(all, s.queue[0].pods)
	isReserved := func(n *sched.Node) bool { return slots[n] > 0 } // a pod of the first gang will fit on n
	unreserved := slices.DeleteFunc(r.Nodes(), isReserved)
	i := 1 // the position in the queue of the next gang to try
	for i < len(s.queue) && i <= s.lookahead {
		g := &s.queue[i]
		nodes := unreserved
		endsInTime := r.Elapsed()+s.runTimes[g.job] <= firstGangStart
		if endsInTime {
			nodes = all
		}
		started, err := s.start(r, g, func(p *sched.Pod) *sched.Node { return firstWithRoom(nodes, p) })
		if err != nil {
			return err
		}
		if started {
			s.queue = slices.Delete(s.queue, i, i+1)
		} else {
			i++
		}
	}
	return nil
}

// firstWithRoom returns the first of the nodes on which p fits, or nil if there is none.
func firstWithRoom(nodes []*sched.Node, p *sched.Pod) *sched.Node {
	for _, n := range nodes {
		if n.Fits(p) {
			return n
		}
	}
	return nil
}

// A resourceVector holds an amount for each element of resources.
type resourceVector [len(resources)]int64

// earliestStart predicts when enough running pods will have ended for a gang of identical pods to fit.
// It returns that time, and how many of the gang's pods each node can then take.
func (s *scheduler) earliestStart(nodes []*sched.Node, pods []*sched.Pod) (start time.Duration, slots map[*sched.Node]int64) {
	sample := pods[0]
	slots = map[*sched.Node]int64{}
	var totalSlots int64
	for _, n := range nodes {
		slots[n] = slotsOn(n, sample, resourceVector{})
		totalSlots += slots[n]
	}
	freedOn := map[*sched.Node]resourceVector{}
	for _, run := range s.running { // in the order in which they will end
		if totalSlots >= int64(len(pods)) {
			break
		}
		start = run.end
		n := run.pod.Node()
		freed := freedOn[n]
		for i, name := range resources {
			freed[i] += run.pod.Request(name)
		}
		freedOn[n] = freed
		newSlots := slotsOn(n, sample, freed)
		totalSlots += newSlots - slots[n]
		slots[n] = newSlots
	}
	return start, slots
}

// slotsOn returns how many pods like p fit on a node, once the given amounts have been freed there.
func slotsOn(n *sched.Node, p *sched.Pod, freed resourceVector) int64 {
	slots := int64(math.MaxInt32) // for a pod that requests nothing
	for i, name := range resources {
		if need := p.Request(name); need > 0 {
			available := n.Free(name) + freed[i]
			slots = min(slots, available/need)
		}
	}
	return slots
}
