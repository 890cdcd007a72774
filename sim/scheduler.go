package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
)

// scheduler puts pods on nodes: each on the node with the fewest pods among
// those that have room, in the order in which the pods came. It counts the
// pods on each node.
type scheduler struct {
	finite
	cluster *Cluster
	nodes   []*node
	waiting unschedulable.Pods[*podRow]
	// named are the resources that some node has named, with no amount (nil: none), and labelled: some node has had
	// labels of its own.
	named    pod.ResourceList
	labelled bool
	// measures: some node has a limited amount of a resource. measured is what was worked out last.
	measures bool
	measured struct {
		of     [2]*pod.Container
		demand demand
	}
	// nominated are the pods that wait for a node on which others were ended for them.
	nominated []nomination
	// round: the pods that wait for room are to be tried one after the other. woken: so are some for a change of a node.
	round, woken bool
	// scheduled is the condition of all pods that are bound in this second.
	scheduled []pod.Condition
	// failed are the pods whose latest attempt to bind them has failed; nil: none.
	failed map[*podRow]failedBinding
}

func startScheduler(c *Cluster) controller {
	c.scheduler = scheduler{cluster: c, nodes: newNodes(c.cfg.Nodes, c.nowWhole())}
	c.scheduler.measure()
	c.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) { c.scheduler.podChanged(n) })
	return &c.scheduler
}

// busy is false: pods that wait for room have not ended, which keeps a run
// going by itself.
func (*scheduler) busy() bool { return false }

func (s *scheduler) podChanged(n notice[pod.Pod, podDerived]) {
	r := n.row
	p := r.get()
	if s.nominationOf(r) != nil && (n.kind == Deleted || p.Spec.NodeName != "") {
		s.nominate(r, nil, applicant{})
	}
	switch {
	case p.Spec.NodeName == "" && (n.kind == Deleted || p.IsTerminal()):
		s.waiting.Remove(r)
	case s.isFreed(n):
		s.later(r, s.cluster.latency(r.get()).Schedule)
	case n.kind == Added, n.kind == Modified && n.old.Spec.NodeName != p.Spec.NodeName:
		if node := s.node(p.Spec.NodeName); node != nil {
			s.enter(node, r)
		}
	case r.derived.node != nil && (n.kind == Deleted || p.IsTerminal()):
		left := r.derived.node
		s.leave(r)
		s.offer(left)
	case r.derived.node == nil && p.Spec.NodeName != "" && hasLeft(n):
		s.offer(nil)
	}
}

// hasLeft reports whether the pod has just ended, or is gone without that.
func hasLeft(n notice[pod.Pod, podDerived]) bool {
	return (n.kind == Deleted || n.row.get().IsTerminal()) && (n.old == nil || !n.old.IsTerminal())
}

// isFreed reports whether a pod is to be scheduled from now on: it is new, or has
// lost the last of its scheduling gates.
func (s *scheduler) isFreed(n notice[pod.Pod, podDerived]) bool {
	spec := &n.row.get().Spec
	if spec.NodeName != "" || len(spec.SchedulingGates) > 0 {
		return false
	}
	return n.kind == Added || n.kind == Modified && len(n.old.Spec.SchedulingGates) > 0
}

// offer gives the pods another turn that may have room on a node, which a pod has left; nil: the node is
// gone. The scheduler tries them also then (upstream: isSchedulableAfterAssignedPodDelete).
func (s *scheduler) offer(n *node) {
	c := s.cluster
	switch {
	case !s.measures && !s.woken:
		s.tryAgain(s.waiting.Room(func(r *podRow) bool { return n != nil && n.refuses(s.applicant(r.get())) == 0 }))
	case c.cfg.PodLatency != nil, s.woken: // each has a turn of its own; all are in one queue
		s.tryAgain(s.waiting.Again(func(_ *podRow, reasons unschedulable.Reasons) bool { return reasons&unschedulable.Full != 0 }))
	case !s.round:
		s.round = true
		c.after(c.cfg.Latency.Schedule, taskFunc((*Cluster).retryPods), 0)
	}
}

// retryPods tries the pods that wait for room. One that is refused in the same words as before says
// nothing.
func (c *Cluster) retryPods() {
	s := &c.scheduler
	s.round = false
	s.waiting.Retry(func(r *podRow, before unschedulable.Refusal) (again unschedulable.Refusal, refused bool) {
		a := s.applicant(r.get())
		if r.get().DeletionTimestamp != nil || s.choose(r, a) != nil {
			s.schedule(r)
			return again, false
		}
		again = s.refusal(r, a)
		if again.Words != before.Words {
			s.refuse(r, again)
		}
		return again, true
	})
}

// turn is a pod as the task of its turn with the scheduler.
type turn podRow

func (t *turn) fire(c *Cluster, _ uint32) { c.scheduler.schedule((*podRow)(t)) }

// later gives the pod a turn after d.
func (s *scheduler) later(r *podRow, d time.Duration) { s.cluster.after(d, (*turn)(r), 0) }

func (s *scheduler) schedule(r *podRow) {
	a := s.applicant(r.get())
	n := s.choose(r, a)
	switch {
	case r.get().Spec.NodeName != "": // a lost answer was that it is bound
		s.passOn(n)
	case r.removed || r.get().IsTerminal() || r.get().DeletionTimestamp != nil:
		s.skip(r)
		s.passOn(n)
	case n == nil:
		refusal := s.refusal(r, a)
		s.waiting.Add(r, refusal)
		s.refuse(r, refusal)
	default:
		if err := s.bind(r, n); err != nil {
			s.bindAgain(r, err)
			return
		}
	}
	delete(s.failed, r)
}

// passOn offers the room that was meant for a pod which has no use for it. Where pods take more than a place
// all have been tried that may want it.
func (s *scheduler) passOn(n *node) {
	if n != nil && !s.measures {
		s.offer(n)
	}
}

// skip reports that a pod which is being deleted is not scheduled (upstream: skipPodSchedule). One
// that has ended is not seen by the scheduler (upstream: NewInformerFactory).
func (s *scheduler) skip(r *podRow) {
	if r.removed || r.get().IsTerminal() {
		return
	}
	s.cluster.record(r, ComponentScheduler, jobsim.EventNote{
		Type: jobsim.EventWarning, Reason: "FailedScheduling", Message: "skip schedule deleting pod: " + r.get().Namespace + "/" + r.get().Name,
	})
}

// How long a pod waits for a change in the cluster before it is tried again
// without one, and how often the scheduler looks for such pods (upstream:
// DefaultPodMaxInUnschedulablePodsDuration, flushUnschedulablePodsLeftover).
// Here that is only done for one whose refusal could not be stored: the others
// have nothing that is to be said anew.
const (
	unschedulableFor = 5 * time.Minute
	flushPeriod      = 30 * time.Second
)

// leftover is a pod as the task of being tried again without a change.
type leftover podRow

func (l *leftover) fire(c *Cluster, _ uint32) {
	if r := (*podRow)(l); c.scheduler.waiting.Remove(r) {
		c.scheduler.schedule(r)
	}
}

// choose returns the best node of those that take the pod; nil: none does. The one for which the pod waits
// is the best (upstream: evaluateNominatedNode).
func (s *scheduler) choose(r *podRow, a applicant) *node {
	if n := s.nominationOf(r); n != nil && s.reserved(n, a).refuses(a) == 0 {
		return n
	}
	var best *node
	for _, n := range s.nodes {
		if s.reserved(n, a).refuses(a) == 0 && (best == nil || n.isBetter(best, a.Pod)) {
			best = n
		}
	}
	return best
}

// isBetter reports whether a node is to be chosen before another one: if it has fewer taints that the pod
// should avoid, and else if it has fewer pods.
func (n *node) isBetter(than *node, p *pod.Pod) bool {
	return cmp.Or(cmp.Compare(n.dislikes(p), than.dislikes(p)), cmp.Compare(n.pods, than.pods)) < 0
}

func (s *scheduler) bind(r *podRow, n *node) error {
	c := s.cluster
	if now := c.nowWhole(); len(s.scheduled) == 0 || !s.scheduled[0].LastTransitionTime.Equal(now) {
		s.scheduled = c.memory.conditions.Copy([]pod.Condition{{
			Type: pod.Scheduled, Status: jobsim.ConditionTrue, LastTransitionTime: now,
		}})
	}
	if err := ask(c, ComponentScheduler, VerbBind, r, bound{n.Name, s.scheduled}); err != nil {
		return err
	}
	c.recordShared(r, ComponentScheduler, &n.scheduled)
	return nil
}

// refuse notes on the pod that no node takes it.
func (s *scheduler) refuse(r *podRow, refusal unschedulable.Refusal) {
	s.explain(r, "Unschedulable", refusal.Words)
}

// refusal is why no node takes a pod, with the scheduler's sentence (upstream: framework.FitError). It may end
// other pods for this one.
func (s *scheduler) refusal(r *podRow, a applicant) unschedulable.Refusal {
	all := len(s.nodes)
	if all == 0 {
		return unschedulable.Refusal{Words: "no nodes available to schedule pods"}
	}
	refusal, words := unschedulable.Refusal{Priority: a.priority}, map[string]int{}
	for _, n := range s.nodes {
		n = s.reserved(n, a)
		reason := n.refuses(a)
		refusal.Reasons |= reason
		short := []string{refusalWords[reason]}
		if reason == unschedulable.Full {
			short, _ = n.shortages(a)
		}
		for _, one := range short {
			words[one]++
		}
	}
	refusal.Words = fmt.Sprintf("0/%d nodes are available: %s preemption: %s", all, histogram(words), s.preempt(r, a))
	if s.measures {
		refusal.Of = a.asksFor()
	}
	return refusal
}

// histogram lists the reasons with their numbers, in the order of the text.
func histogram(reasons map[string]int) string {
	var terms []string
	for reason, n := range reasons {
		terms = append(terms, fmt.Sprintf("%d %s", n, reason))
	}
	slices.SortFunc(terms, cmp.Compare[string])
	return strings.Join(terms, ", ") + "."
}

// refusalWords are those of the scheduler's plugins; see also node.shortages.
var refusalWords = map[unschedulable.Reasons]string{
	unschedulable.Cordoned:   "node(s) were unschedulable",
	unschedulable.Tainted:    "node(s) had untolerated taint(s)",
	unschedulable.Unselected: "node(s) didn't match Pod's node affinity/selector",
}

// tryAgain gives pods that waited another turn.
func (s *scheduler) tryAgain(rows []*podRow) {
	for _, r := range rows {
		s.later(r, s.cluster.latency(r.get()).Schedule)
	}
}

// nodeChanged gives the pods another turn that were refused for a reason which a change of a node has
// ended, or a new node does not have (upstream: isSchedulableAfterNodeChange of the plugins). Before is
// the node as it was; nil: it is new. Whom no node has refused, since there was none, is
// tried at each change (upstream: isPodWorthRequeuing).
func (s *scheduler) nodeChanged(before, n *node) {
	concerns := func(r *podRow, reasons unschedulable.Reasons) bool {
		a := s.applicant(r.get())
		ended := func(reason unschedulable.Reasons, holds func(*node) bool) bool {
			return reasons&reason != 0 && !holds(n) && (before == nil || holds(before))
		}
		return reasons == 0 ||
			ended(unschedulable.Cordoned, func(n *node) bool { return n.Unschedulable }) ||
			ended(unschedulable.Tainted, func(n *node) bool { return !n.isTolerated(a.Pod) }) ||
			ended(unschedulable.Unselected, func(n *node) bool { return !n.isSelected(a.Pod) }) ||
			reasons&unschedulable.Full != 0 && n.hasGrown(before, a)
	}
	switch c := s.cluster; {
	case c.cfg.PodLatency != nil:
		s.tryAgain(s.waiting.Again(concerns))
	case s.waiting.Wake(concerns):
		s.woken = true
		c.after(0, taskFunc((*Cluster).tryWoken), 0)
	}
	s.waiting.Outdate()
}

// tryWoken gives the pods a turn that a change of a node has woken. It is left to a task of the same moment, since the
// change may bring room, too: a node that is back reports which of its pods have ended.
func (c *Cluster) tryWoken() {
	s := &c.scheduler
	s.woken = false
	s.tryAgain(s.waiting.Again(func(_ *podRow, reasons unschedulable.Reasons) bool { return reasons&unschedulable.Woken != 0 }))
}
