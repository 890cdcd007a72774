package scheduler

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// podInfo is a pod with its resource requests and priority. These fields are zero unless the
// cluster treats pods differently (see nodes.Registry.PodsDiffer).
type podInfo struct {
	*pod.Pod
	demand        nodes.Demand
	priority      int32
	neverPreempts bool
	// neighbors holds the pod affinity counts while nodes are checked, or is nil if unneeded.
	neighbors *neighbors
}

func (s *Scheduler) podInfo(r *store.Pod) podInfo {
	p := r.Get()
	if !s.opts.Nodes.PodsDiffer() {
		return podInfo{Pod: p}
	}
	state := s.stateOf(r)
	return podInfo{Pod: p, demand: state.demand, priority: state.class.Value, neverPreempts: state.class.PreemptionPolicy == pod.PreemptNever}
}

// withNeighbors returns p with its pod affinity counts, which check needs.
func (s *Scheduler) withNeighbors(p podInfo) podInfo {
	p.neighbors = s.neighborsOf(p.Pod)
	return p
}

// signature returns a string that is equal for pods that the same nodes accept.
func (s *Scheduler) signature(r *store.Pod, p podInfo) string {
	return s.describe(r, p).signature + s.affinitySignature(p.Pod)
}

// describe returns the pod's state, with two cache keys filled in. state.signature encodes the pod's
// scheduling requirements. state.shape is the same without pod affinity, anti-affinity and topology spread.
func (s *Scheduler) describe(r *store.Pod, p podInfo) *podState {
	state := s.states.Of(r)
	// p has requests and a priority only if PodsDiffer is true, so the keys expire when that changes.
	if state.signature != "" && state.podsDiffered == s.opts.Nodes.PodsDiffer() {
		return state
	}
	state.podsDiffered = s.opts.Nodes.PodsDiffer()
	placement := pod.Spec{NodeSelector: p.Spec.NodeSelector, Tolerations: p.Spec.Tolerations}
	if a := p.Spec.Affinity; a != nil && a.NodeAffinity != nil {
		placement.Affinity = &pod.Affinity{NodeAffinity: a.NodeAffinity}
	}
	state.shape = encode(p, placement)
	state.signature = state.shape
	if spread := podrules.RequiredSpread(&p.Spec); p.Spec.Affinity != nil || spread != nil {
		placement.Affinity = p.Spec.Affinity
		placement.Extra = &pod.ExtraSpec{TopologySpreadConstraints: spread}
		state.signature = encode(p, placement)
	}
	return state
}

// encode returns a string that identifies the pod's demand and priority, and the given placement rules.
func encode(p podInfo, placement pod.Spec) string {
	var text []byte
	if placement.NodeSelector != nil || placement.Affinity != nil || placement.Tolerations != nil || placement.Extra != nil {
		text, _ = json.Marshal(placement) // these fields always encode
	}
	return fmt.Sprint(p.demand, p.priority, p.neverPreempts, p.Spec.PriorityClassName, string(text))
}

// filter returns the first reason why the node rejects the pod, or 0 if it accepts the pod. Every
// pod field that filter reads must be part of the shape (see describe).
func filter(n *nodes.Node, p podInfo) unschedulable.Reasons {
	switch {
	case n.IsCordonedFor(p.Pod):
		return unschedulable.Cordoned
	case n.Repels(p.Pod):
		return unschedulable.Tainted
	case !n.Matches(p.Pod):
		return unschedulable.Unselected
	case !n.HasFreePorts(p.Pod, p.demand):
		return unschedulable.PortInUse
	case !n.Fits(p.demand):
		return unschedulable.Full
	}
	return 0
}

// check is like filter, but also applies pod affinity. seen is n with its nominated pods added. Pod
// affinity must hold both with and without those pods (upstream:
// RunFilterPluginsWithNominatedPods).
func (s *Scheduler) check(n, seen *nodes.Node, p podInfo) unschedulable.Reasons {
	reason := filter(seen, p)
	if reason != 0 || p.neighbors == nil {
		return reason
	}
	s.countNominated(n, p, 1)
	reason = p.neighbors.filter(n)
	s.countNominated(n, p, -1)
	if reason != 0 {
		return reason
	}
	return p.neighbors.filter(n)
}

// rejection returns the FailedScheduling messages for a node that rejects the pod for a reason.
func rejection(reason unschedulable.Reasons, n *nodes.Node, p podInfo) []string {
	if reason == unschedulable.Full {
		return n.Shortages(p.demand)
	}
	return []string{filterMessages[reason]}
}

// filterMessages holds the messages of the filter plugins. The messages for a full node come from
// Node.Shortages.
var filterMessages = map[unschedulable.Reasons]string{
	unschedulable.Cordoned:   "node(s) were unschedulable",
	unschedulable.Tainted:    "node(s) had untolerated taint(s)",
	unschedulable.Unselected: "node(s) didn't match Pod's node affinity/selector",
	unschedulable.PortInUse:  "node(s) didn't have free ports for the requested pod ports",

	unschedulable.NoTopologyKey:        "node(s) didn't match pod topology spread constraints (missing required label)",
	unschedulable.Skewed:               "node(s) didn't match pod topology spread constraints",
	unschedulable.Affinity:             "node(s) didn't match pod affinity rules",
	unschedulable.AntiAffinity:         "node(s) didn't match pod anti-affinity rules",
	unschedulable.ExistingAntiAffinity: "node(s) didn't satisfy existing pods anti-affinity rules",
}

// selectNode returns the best node that accepts the pod, or nil if there is none. The pod's
// nominated node comes first (upstream: evaluateNominatedNode). Otherwise the best node is the
// emptiest of the nodes with the fewest untolerated PreferNoSchedule taints.
func (s *Scheduler) selectNode(r *store.Pod, p podInfo) *nodes.Node {
	if n := s.nominatedNode(r); n != nil && s.check(n, s.withNominated(n, p), s.withNeighbors(p)) == 0 {
		return n
	}
	isCached := s.shapes.byKey != nil && s.shapes.byKey[s.describe(r, p).shape] != nil
	if isCached {
		if i := s.bestFit(r, p); i >= 0 {
			return s.opts.Nodes.All()[i]
		}
		return nil
	}
	return s.searchNodes(s.withNeighbors(p))
}

// searchNodes returns the best node that accepts the pod, or nil if there is none. The best node has the
// fewest untolerated PreferNoSchedule taints, and then the fewest pods. searchNodes does not use the cache.
func (s *Scheduler) searchNodes(p podInfo) *nodes.Node {
	var best *nodes.Node
	bestTaints := 0
	s.opts.Nodes.Search(func(n *nodes.Node) bool {
		if best != nil && bestTaints == 0 && best.IsEmptierThan(n) {
			return false // neither n nor a fuller node can win
		}
		if s.check(n, s.withNominated(n, p), p) != 0 {
			return true
		}
		taints := n.SoftTaints(p.Pod)
		winsTie := best != nil && taints == bestTaints && n.IsEmptierThan(best)
		if best == nil || taints < bestTaints || winsTie {
			best = n
			bestTaints = taints
		}
		return true
	})
	return best
}

// diagnose returns why no node accepts the pod. It also attempts preemption, whose
// outcome is part of the message.
func (s *Scheduler) diagnose(r *store.Pod, p podInfo) unschedulable.Refusal {
	all := s.opts.Nodes.All()
	if len(all) == 0 {
		return unschedulable.Refusal{Words: "no nodes available to schedule pods"}
	}
	refusal := unschedulable.Refusal{Priority: p.priority}
	if claim := s.missingClaim(p.Pod); claim != "" {
		s.watchClaims()
		refusal.Reasons = unschedulable.NoClaim
		// The final "not found" comes from the DynamicResources plugin, whose failure prevents preemption.
		refusal.Words = fmt.Sprintf("0/%d nodes are available: persistentvolumeclaim %q not found. not found", len(all), claim)
		return refusal
	}
	o := s.outlookOf(r, p)
	refusal.Reasons = o.allReasons()
	refusal.Of = s.retryGroupOf(r, p, o)
	refusal.Words = s.preempt(r, p, o)
	return refusal
}

// histogram formats each message as "COUNT MESSAGE", and joins the results in sorted order.
func histogram(counts map[string]int) string {
	var terms []string
	for message, n := range counts {
		terms = append(terms, strconv.Itoa(n)+" "+message)
	}
	slices.Sort(terms)
	return strings.Join(terms, ", ") + "."
}
