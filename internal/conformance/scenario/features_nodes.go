package scenario

import (
	"slices"
	"time"
)

// nodeFeatures are the optional parts of a random scenario that fill, disconnect, drain or reboot nodes.
var nodeFeatures = []feature{
	{"full node", 9, func(r *random, s *Scenario) {
		s.Nodes = []int{1 + r.IntN(3)}
		if r.percent(50) {
			s.act(Action{At: r.when(s), Verb: SetRoom, N: r.Int64N(5)})
		}
	}},
	{"two nodes", 9, func(r *random, s *Scenario) { s.Nodes = []int{r.IntN(4), r.IntN(4)} }},
	{"node lost", 9, loseNode},
	{"node lost again", 8, func(r *random, s *Scenario) {
		loseNode(r, s)
		if r.percent(50) {
			s.each(func(b *Behavior) { b.Runs[0].After += r.upTo(300) })
		}
	}},
	{"node drained of some pods", 9, func(r *random, s *Scenario) {
		at := r.when(s)
		for n := range 1 + r.Int64N(4) {
			s.act(Action{At: at, Verb: EvictByAPI, N: n})
		}
	}},
	{"node rebooted", 9, func(r *random, s *Scenario) {
		if !slices.ContainsFunc(s.Actions, func(a Action) bool { return a.Verb == LoseNode }) {
			s.act(Action{At: r.when(s), Verb: RebootNode, Node: r.IntN(len(s.Rooms()))})
		}
	}},
}

// loseNode disconnects a node and usually reconnects it later: before its pods are marked not ready,
// before they are evicted, or after that. It usually adds a node if there is only one, because pods are
// not evicted when every node is lost.
func loseNode(r *random, s *Scenario) {
	if rooms := s.Rooms(); len(rooms) == 1 && r.percent(80) {
		s.Nodes = append(rooms, r.IntN(4))
	}
	node := r.IntN(len(s.Rooms()))
	at := oneOf(r, r.below(10*time.Second), r.when(s))
	s.act(Action{At: at, Verb: LoseNode, Node: node})
	back := oneOf(r, r.upTo(50), 50*time.Second, r.upTo(350), 350*time.Second, 350*time.Second+r.upTo(60), 350*time.Second+r.upTo(600))
	if r.percent(85) {
		s.act(Action{At: at + back, Verb: RecoverNode, Node: node})
	}
}
