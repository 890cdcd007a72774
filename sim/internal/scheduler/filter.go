package scheduler

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// podInfo is a pod with its requests and priority. Those are zero unless pods can differ.
type podInfo struct {
	*pod.Pod
	demand        nodes.Demand
	priority      int32
	neverPreempts bool
}

func (s *Scheduler) podInfo(r *store.Pod) podInfo {
	p := r.Get()
	if !s.opts.Nodes.PodsDiffer() {
		return podInfo{Pod: p}
	}
	class, _ := s.opts.Classes.Of(p) // an unknown class counts as the zero Class
	return podInfo{p, s.opts.Nodes.Demand(p), class.Value, class.PreemptionPolicy == pod.PreemptNever}
}

// signature encodes everything about the pod that determines which nodes accept it.
func (p podInfo) signature() string {
	spec := pod.Spec{PriorityClassName: p.Spec.PriorityClassName, NodeSelector: p.Spec.NodeSelector, Affinity: p.Spec.Affinity, Tolerations: p.Spec.Tolerations}
	text, _ := json.Marshal(&spec) // these fields always encode
	return fmt.Sprint(p.demand) + string(text)
}

// filter returns the first reason why the node rejects the pod, or 0 if it accepts the pod. Every
// pod field that filter reads must be part of podInfo.signature.
func filter(n *nodes.Node, p podInfo) unschedulable.Reasons {
	switch {
	case n.IsCordonedFor(p.Pod):
		return unschedulable.Cordoned
	case n.Repels(p.Pod):
		return unschedulable.Tainted
	case !n.Matches(p.Pod):
		return unschedulable.Unselected
	case !n.Fits(p.demand):
		return unschedulable.Full
	}
	return 0
}

// filterMessages are the messages of the filter plugins. Node.Shortages has those for a full node.
var filterMessages = map[unschedulable.Reasons]string{
	unschedulable.Cordoned:   "node(s) were unschedulable",
	unschedulable.Tainted:    "node(s) had untolerated taint(s)",
	unschedulable.Unselected: "node(s) didn't match Pod's node affinity/selector",
}

// selectNode returns the best node that accepts the pod, or nil if there is none. The pod's
// nominated node comes first (upstream: evaluateNominatedNode).
func (s *Scheduler) selectNode(r *store.Pod, p podInfo) *nodes.Node {
	if n := s.nominatedNode(r); n != nil && filter(s.withNominated(n, p), p) == 0 {
		return n
	}
	var best *nodes.Node
	for _, n := range s.opts.Nodes.All() {
		if filter(s.withNominated(n, p), p) == 0 && (best == nil || isBetter(n, best, p.Pod)) {
			best = n
		}
	}
	return best
}

// isBetter reports whether a has fewer untolerated PreferNoSchedule taints than b, or as many and
// fewer pods.
func isBetter(a, b *nodes.Node, p *pod.Pod) bool {
	return cmp.Or(cmp.Compare(a.SoftTaints(p), b.SoftTaints(p)), cmp.Compare(a.PodCount(), b.PodCount())) < 0
}

// diagnose returns why no node accepts the pod (upstream: framework.FitError). It also attempts
// preemption, whose outcome is part of the message.
func (s *Scheduler) diagnose(r *store.Pod, p podInfo) unschedulable.Refusal {
	all := s.opts.Nodes.All()
	if len(all) == 0 {
		return unschedulable.Refusal{Words: "no nodes available to schedule pods"}
	}
	refusal, counts := unschedulable.Refusal{Priority: p.priority}, map[string]int{}
	for _, n := range all {
		n = s.withNominated(n, p)
		reason := filter(n, p)
		refusal.Reasons |= reason
		messages := []string{filterMessages[reason]}
		if reason == unschedulable.Full {
			messages = n.Shortages(p.demand)
		}
		for _, m := range messages {
			counts[m]++
		}
	}
	refusal.Words = fmt.Sprintf("0/%d nodes are available: %s preemption: %s", len(all), histogram(counts), s.preempt(r, p))
	if s.opts.Nodes.PodsDiffer() {
		refusal.Of = p.signature()
	}
	return refusal
}

// histogram lists the messages with their counts, sorted as text.
func histogram(counts map[string]int) string {
	var terms []string
	for message, n := range counts {
		terms = append(terms, fmt.Sprintf("%d %s", n, message))
	}
	slices.Sort(terms)
	return strings.Join(terms, ", ") + "."
}
