package scheduler

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// The cache is emptied when it holds maxVerdicts, or has logged maxChanges changes for each node.
// Both limits count extraNodes more nodes than there are, for the fixed cost of a shape.
const maxVerdicts, maxChanges, extraNodes = 1 << 19, 16, 64

// shapeCache holds the shapes of the pods that have been unschedulable. With it, a scheduling
// attempt evaluates only the nodes that have changed since the previous pod of the same shape.
type shapeCache struct {
	byKey   map[string]*shape   // by podState.shape
	index   map[*nodes.Node]int // each node's position in Registry.All
	changes []int               // a log of the nodes whose pods or nominations have changed
	// outlooks holds the results of outlookOf by signature, and neighbors the latest result of
	// neighborsOf. With pod affinity, a change on one node affects the others, so it clears both.
	outlooks  map[string]outlook
	neighbors *neighbors
}

// A shape holds each node's verdict on the pods that have the same requirements. It ignores pod
// affinity and anti-affinity, which outlookOf adds.
type shape struct {
	tally
	seen     int       // the number of logged changes that the verdicts reflect
	stale    []int     // the nodes that must be evaluated again even if they have not changed
	verdicts []verdict // in the order of Registry.All
	winners  []int     // a tournament tree of nodes: winners[k] is the better of winners[2k] and winners[2k+1]
}

// A tally counts the nodes for each reason and message. Its maps have no zero entries.
type tally struct {
	nodes                    int
	reasons                  map[unschedulable.Reasons]int
	rejections, noPreemption map[string]int
	message                  string // caches the message for a pod that cannot preempt, or is empty
}

// A verdict is the result of trying a pod on a node.
type verdict struct {
	reason unschedulable.Reasons // 0 if the node accepts the pod
	// rejections say why the node rejects the pod, and noPreemption why preemption would not help.
	rejections, noPreemption []string
	// rank orders the nodes, lowest first. Its first element is fits, fitsAfterPreemption or doesNotFit.
	rank [5]int64
}

const fits, fitsAfterPreemption, doesNotFit = 0, 1, 2

// fit returns fits, fitsAfterPreemption or doesNotFit.
func (v *verdict) fit() int64 { return v.rank[0] }

// treeRoot is the index in shape.winners of the best of all nodes.
const treeRoot = 1

// ForgetShapes empties the cache of which pods fit which nodes. It must be called when a node or a
// priority class has changed.
func (s *Scheduler) ForgetShapes() { s.shapes = shapeCache{} }

// touch records that the pods on node n, or the pods nominated to it, have changed. The cached results
// for n are then computed again when they are next needed. If n is nil, touch does nothing.
func (s *Scheduler) touch(n *nodes.Node) {
	c := &s.shapes
	if n != nil {
		s.forgetAffinity()
	}
	i, isCached := c.index[n]
	if !isCached {
		return
	}
	logIsTooLong := len(c.changes) > maxChanges*(len(c.index)+extraNodes)
	if logIsTooLong {
		s.ForgetShapes()
		return
	}
	c.changes = append(c.changes, i)
}

// shapeOf returns each node's result for the pod, ignoring pod affinity. Pods with equal requirements
// share these results, so it evaluates only the nodes that have changed or are marked as stale.
// The cluster must have a node.
func (s *Scheduler) shapeOf(r *store.Pod, p podInfo) *shape {
	c := &s.shapes
	all := s.opts.Nodes.All()
	key := s.describe(r, p).shape
	h := c.byKey[key]
	if h == nil || len(h.verdicts) != len(all) {
		h = s.addShape(key)
	}
	nominated := s.nominatedNode(r)
	if nominated != nil { // the pod does not compete with its own nomination, so the shared result is wrong for it
		h.stale = append(h.stale, c.index[nominated])
	}
	stale := append(h.stale, c.changes[h.seen:]...)
	if len(stale) == 0 {
		return h
	}
	slices.Sort(stale)
	h.stale = stale[:0] // reuses the array: the loop writes only elements that it has read
	h.seen = len(c.changes)
	for _, i := range slices.Compact(stale) {
		v := s.evaluate(all[i], p)
		h.set(i, v)
		// The result stays stale if it holds only for this pod, or only for now. A preemption victim
		// that has not started is ranked by the current time.
		dependsOnTime := v.fit() == fitsAfterPreemption && slices.ContainsFunc(all[i].Placed(), hasNotStarted)
		if all[i] == nominated || dependsOnTime {
			h.stale = append(h.stale, i)
		}
	}
	return h
}

func hasNotStarted(r *store.Pod) bool { return r.Get().Status.StartTime == nil }

// addShape adds and returns a cache entry for the pods whose requirements have the given key. All nodes
// are marked as stale, so the caller must evaluate them. addShape first empties the cache if the cache
// is full or the number of nodes has changed.
func (s *Scheduler) addShape(key string) *shape {
	c := &s.shapes
	all := s.opts.Nodes.All()
	isFull := len(c.byKey)*(len(all)+extraNodes) >= maxVerdicts
	if len(c.index) != len(all) || isFull {
		*c = shapeCache{byKey: map[string]*shape{}, index: make(map[*nodes.Node]int, len(all))}
		for i, n := range all {
			c.index[n] = i
		}
	}
	h := &shape{
		seen:     len(c.changes),
		verdicts: make([]verdict, len(all)),
		winners:  make([]int, 2*len(all)),
		tally: tally{
			nodes:        len(all),
			reasons:      map[unschedulable.Reasons]int{0: len(all)}, // the zero verdict has no reason
			rejections:   map[string]int{},
			noPreemption: map[string]int{},
		},
	}
	// Build the tournament tree, in which winners[k] is the better of winners[2k] and winners[2k+1].
	for i := range all {
		h.stale = append(h.stale, i)
		h.winners[len(all)+i] = i // the leaves are the second half of the tree
	}
	for k := len(all) - 1; k > 0; k-- { // all ranks are equal so far, so the lower index wins
		h.winners[k] = min(h.winners[2*k], h.winners[2*k+1])
	}
	c.byKey[key] = h
	return h
}

// evaluate tries the pod on the node. The result says why the node rejects the pod, if it does, and
// ranks the node against others. If the pod does not fit, the rank depends on the preemption victims.
func (s *Scheduler) evaluate(n *nodes.Node, p podInfo) verdict {
	withNominees := s.withNominated(n, p)
	reason := s.check(n, withNominees, p)
	if reason == 0 {
		return verdict{rank: [5]int64{fits, int64(n.SoftTaints(p.Pod)), int64(n.PodCount())}}
	}
	victims, noPreemption := s.selectVictims(n, p)
	return verdict{reason: reason, rejections: rejection(reason, withNominees, p), noPreemption: noPreemption, rank: s.rank(victims)}
}

// set stores the result of trying the pod on the i-th node, and updates the counts and the ranking.
func (h *shape) set(i int, v verdict) {
	old := h.verdicts[i]
	h.verdicts[i] = v
	h.replace(old, v)
	if old.rank == v.rank {
		return
	}
	// Update the winners on the path from the node's leaf to the root.
	leaf := len(h.verdicts) + i
	for k := leaf / 2; k >= treeRoot; k /= 2 {
		h.winners[k] = h.better(h.winners[2*k], h.winners[2*k+1])
	}
}

// better returns the better of two node indexes. The lower rank wins, and then the lower index.
func (h *shape) better(i, j int) int {
	first, second := min(i, j), max(i, j)
	if slices.Compare(h.verdicts[second].rank[:], h.verdicts[first].rank[:]) < 0 {
		return second
	}
	return first
}

// search walks the subtree k of the tournament tree, and calls visit with the index of each wanted node.
// It starts with the best node. It skips a subtree whose best node is not wanted, so wanted must
// reject every node that ranks below a rejected node.
func (h *shape) search(k int, wanted func(i int) bool, visit func(i int)) {
	winner := h.winners[k]
	if !wanted(winner) {
		return
	}
	if isLeaf := k >= len(h.verdicts); isLeaf {
		visit(winner)
		return
	}
	first, second := 2*k, 2*k+1 // the subtrees; the winner's comes first
	if h.winners[first] != winner {
		first, second = second, first
	}
	h.search(first, wanted, visit)
	h.search(second, wanted, visit)
}

// replace updates the counts after a node's result has changed from old to v.
func (t *tally) replace(old, v verdict) {
	if old.reason != v.reason || !slices.Equal(old.rejections, v.rejections) || !slices.Equal(old.noPreemption, v.noPreemption) {
		recount(t.reasons, []unschedulable.Reasons{old.reason}, []unschedulable.Reasons{v.reason})
		recount(t.rejections, old.rejections, v.rejections)
		recount(t.noPreemption, old.noPreemption, v.noPreemption)
		t.message = "" // the cached message is out of date
	}
}

// recount increments the count of each added key, and decrements the count of each removed key. It
// deletes the counts that reach zero.
func recount[K comparable](counts map[K]int, removed, added []K) {
	for _, key := range added {
		counts[key]++
	}
	for _, key := range removed {
		counts[key]--
		if counts[key] == 0 {
			delete(counts, key)
		}
	}
}

// best returns the index of the best node, and fits, fitsAfterPreemption or doesNotFit for that node.
func (h *shape) best() (i int, fit int64) {
	i = h.winners[treeRoot]
	return i, h.verdicts[i].fit()
}

// allReasons returns the union of the reasons for which the nodes reject the pod.
func (t *tally) allReasons() (all unschedulable.Reasons) {
	for reason := range t.reasons {
		all |= reason
	}
	if all&(unschedulable.InterPod|unschedulable.PortInUse) != 0 {
		all |= unschedulable.Full // so that the pod is retried when another pod leaves a node
	}
	return all
}

// unavailable returns a message such as "0/3 nodes are available: 3 Insufficient cpu." counts holds the
// number of nodes for each reason (upstream: framework.FitError).
func (t *tally) unavailable(counts map[string]int) string {
	return fmt.Sprintf("0/%d nodes are available: %s", t.nodes, histogram(counts))
}
