package main

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/sim/sched"
)

// A scheduler starts gangs in the order of their arrival. While the first gang waits, up to depth
// later gangs may overtake it if that does not delay it (EASY backfilling).
type scheduler struct {
	depth    int
	runTimes map[string]time.Duration // the expected run time of each Job
	queue    []gang
	running  []running // ordered by end
}

// A gang is the pods of one Job that arrive together. The replacement of a failed pod is a new gang.
type gang struct {
	job  string
	pods []*sched.Pod
}

type running struct {
	pod *sched.Pod
	end time.Duration
}

func (s *scheduler) Schedule(r *sched.Round) error {
	for _, p := range r.Arrived() {
		if job := p.Job().Name; len(s.queue) == 0 || s.queue[len(s.queue)-1].job != job {
			s.queue = append(s.queue, gang{job: job})
		}
		last := &s.queue[len(s.queue)-1]
		last.pods = append(last.pods, p)
	}
	s.running = slices.DeleteFunc(s.running, func(run running) bool { return run.pod.Node() == nil })

	for ; len(s.queue) > 0; s.queue = s.queue[1:] {
		if started, err := s.start(r, &s.queue[0], r.FirstFit); err != nil {
			return err
		} else if !started {
			r.SetReason(s.queue[0].pods[0], "first in the queue, but its gang does not fit")
			return s.backfill(r)
		}
	}
	return nil
}

// start binds all waiting pods of a gang, or none.
func (s *scheduler) start(r *sched.Round, g *gang, choose func(*sched.Pod) *sched.Node) (bool, error) {
	g.pods = slices.DeleteFunc(g.pods, func(p *sched.Pod) bool { return !p.Waiting() })
	if started, err := r.BindGang(g.pods, choose); !started {
		return false, err
	}
	for _, p := range g.pods {
		run := running{p, r.Elapsed() + s.runTimes[g.job]}
		i, _ := slices.BinarySearchFunc(s.running, run, func(a, b running) int { return cmp.Compare(a.end, b.end) })
		s.running = slices.Insert(s.running, i, run)
	}
	return true, nil
}

// backfill starts the gangs that end before the first gang can start, or that avoid its nodes.
func (s *scheduler) backfill(r *sched.Round) error {
	if s.depth == 0 {
		return nil
	}
	all := r.Nodes()
	at, slots := s.reserve(all, s.queue[0].pods)
	spare := slices.DeleteFunc(r.Nodes(), func(n *sched.Node) bool { return slots[n] > 0 })
	for i := 1; i < len(s.queue) && i <= s.depth; i++ {
		nodes := spare
		if r.Elapsed()+s.runTimes[s.queue[i].job] <= at {
			nodes = all
		}
		started, err := s.start(r, &s.queue[i], func(p *sched.Pod) *sched.Node {
			if k := slices.IndexFunc(nodes, func(n *sched.Node) bool { return n.Fits(p) }); k >= 0 {
				return nodes[k]
			}
			return nil
		})
		if err != nil {
			return err
		}
		if started {
			s.queue, i = slices.Delete(s.queue, i, i+1), i-1
		}
	}
	return nil
}

// reserve returns when a gang of equal pods will fit, and how many of its pods each node takes then.
func (s *scheduler) reserve(nodes []*sched.Node, pods []*sched.Pod) (at time.Duration, slots map[*sched.Node]int64) {
	slots, freed, total := map[*sched.Node]int64{}, map[*sched.Node][len(resources)]int64{}, int64(0)
	count := func(n *sched.Node) {
		fit := int64(math.MaxInt32)
		for i, name := range resources {
			if need := pods[0].Request(name); need > 0 {
				fit = min(fit, (n.Free(name)+freed[n][i])/need)
			}
		}
		total, slots[n] = total+fit-slots[n], fit
	}
	for _, n := range nodes {
		count(n)
	}
	for _, run := range s.running {
		if total >= int64(len(pods)) {
			break
		}
		n := run.pod.Node()
		amounts := freed[n]
		for i, name := range resources {
			amounts[i] += run.pod.Request(name)
		}
		at, freed[n] = run.end, amounts
		count(n)
	}
	return at, slots
}
