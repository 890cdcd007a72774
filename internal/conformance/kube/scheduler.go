package kube

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	"k8s.io/kubernetes/pkg/apis/core"

	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
)

// queue gives a pod its first turn with the scheduler, once it has no scheduling
// gates.
func (n *nodes) queue(w *worker, p *corev1.Pod) {
	if !w.queued && p.Spec.NodeName == "" && len(p.Spec.SchedulingGates) == 0 {
		w.queued = true
		n.agenda.after(w.latency.Schedule, w.schedule)
	}
}

// schedule gives the pod to the node with the fewest pods among those that have
// room, unless it is being deleted. One for which there is no room waits.
func (w *worker) schedule() {
	n := w.nodes
	chosen, taken := n.choose(), false
	w.call(func(s *Server, p *corev1.Pod) error {
		switch {
		case p.DeletionTimestamp != nil:
			return nil
		case chosen == nil:
			n.waiting.Add(w, unschedulable.Refusal{Reasons: n.reasons()})
			return w.refuse(p)
		}
		taken = true
		return s.bindPod(p, chosen.name)
	})
	switch {
	case taken && chosen.lost: // the kubelet sees it when the node is back
		w.goOffline()
	case taken: // the kubelet, another component, sees it after the Job controller may have
		n.agenda.then(w, w.sync)
	case chosen != nil: // the room was meant for this one
		n.offer(chosen)
	}
}

// choose returns the node with room that has the fewest pods; nil: none has room.
func (n *nodes) choose() (best *node) {
	for _, one := range n.all {
		if one.hasRoom() && (best == nil || one.pods < best.pods) {
			best = one
		}
	}
	return best
}

func (n *node) hasRoom() bool { return !n.keepsAway() && (n.room == 0 || n.pods < n.room) }

// reasons are those of the nodes for not taking a pod.
func (n *nodes) reasons() unschedulable.Reasons {
	var all unschedulable.Reasons
	for _, one := range n.all {
		if one.keepsAway() {
			all |= unschedulable.Tainted
		} else {
			all |= unschedulable.Full
		}
	}
	return all
}

// refuse notes on the pod that there is no room for it, unless it says so already.
func (w *worker) refuse(p *corev1.Pod) error {
	message := w.nodes.noRoom()
	isSaid := func(c corev1.PodCondition) bool { return c.Type == corev1.PodScheduled && c.Message == message }
	if slices.ContainsFunc(p.Status.Conditions, isSaid) {
		return nil
	}
	return w.nodes.server.updatePodStatus(w.key, func(p *core.Pod) {
		podutil.UpdatePodCondition(&p.Status, &core.PodCondition{
			Type: core.PodScheduled, Status: core.ConditionFalse, ObservedGeneration: p.Generation,
			Reason: corev1.PodReasonUnschedulable, Message: message, LastTransitionTime: w.second(),
		})
	})
}

// noRoom is the scheduler's sentence for a pod that fits nowhere.
func (n *nodes) noRoom() string {
	tainted := 0
	for _, one := range n.all {
		if one.keepsAway() {
			tainted++
		}
	}
	full := len(n.all) - tainted
	return fmt.Sprintf("0/%d nodes are available: %s preemption: 0/%d nodes are available: %s", len(n.all),
		sentence(term{full, "Too many pods"}, term{tainted, "node(s) had untolerated taint(s)"}), len(n.all),
		sentence(term{full, "No preemption victims found for incoming pod"}, term{tainted, "Preemption is not helpful for scheduling"}))
}

// term is a reason and how many nodes have it.
type term struct {
	n      int
	reason string
}

// sentence lists those reasons that some node has, in the order of the text.
func sentence(terms ...term) string {
	var texts []string
	for _, t := range terms {
		if t.n > 0 {
			texts = append(texts, fmt.Sprint(t.n, " ", t.reason))
		}
	}
	slices.Sort(texts)
	return strings.Join(texts, ", ") + "."
}

// offer gives the pods another turn that may have room on a node for one more. Which these are is
// said by jobsim's own rule, which package cluster judges.
func (n *nodes) offer(one *node) {
	n.tryAgain(n.waiting.Room(func(*worker) bool { return one.hasRoom() }))
}

// changed gives the pods another turn that a node has refused for a reason which is gone.
func (n *nodes) changed(gone unschedulable.Reasons) {
	n.tryAgain(n.waiting.Again(func(_ *worker, reasons unschedulable.Reasons) bool { return reasons&gone != 0 }))
	n.waiting.Outdate()
}

func (n *nodes) tryAgain(workers []*worker) {
	for _, w := range workers {
		n.agenda.after(w.latency.Schedule, w.schedule)
	}
}
