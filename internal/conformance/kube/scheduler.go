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

// queue arranges the scheduler's first attempt to place the pod, as soon as the pod has no spec.schedulingGates.
func (n *nodes) queue(w *worker, p *corev1.Pod) {
	if !w.queued && p.Spec.NodeName == "" && len(p.Spec.SchedulingGates) == 0 {
		w.queued = true
		n.taskQueue.after(w.latency.Schedule, w.schedule)
	}
}

// schedule binds the pod to the available node with the fewest pods, unless the pod is being deleted. If no
// node is available, the pod waits as unschedulable.
func (w *worker) schedule() {
	n := w.nodes
	chosen := n.choose()
	taken := false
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
	case taken && chosen.lost: // the kubelet sees the pod only when the node recovers
		w.goOffline()
	case taken: // the kubelet is a separate component, so the Job controller may see the binding first
		n.taskQueue.then(w, w.sync)
	case chosen != nil: // this pod no longer needs the free capacity, so offer it to others
		n.offer(chosen)
	}
}

// choose returns the node with the fewest pods among those that can take a pod, or nil if none can.
func (n *nodes) choose() (best *node) {
	for _, one := range n.all {
		if one.canTakePod() && (best == nil || one.pods < best.pods) {
			best = one
		}
	}
	return best
}

func (n *node) canTakePod() bool {
	return !n.rejectsNewPods() && (n.capacity == 0 || n.pods < n.capacity)
}

// reasons returns why no node can take a pod: some are tainted, some are full, or both. Call it only if no node can.
func (n *nodes) reasons() unschedulable.Reasons {
	var all unschedulable.Reasons
	for _, one := range n.all {
		if one.rejectsNewPods() {
			all |= unschedulable.Tainted
		} else {
			all |= unschedulable.Full
		}
	}
	return all
}

// refuse marks the pod as Unschedulable, unless its condition already has the same message.
func (w *worker) refuse(p *corev1.Pod) error {
	message := w.nodes.noFitMessage()
	isSet := func(c corev1.PodCondition) bool { return c.Type == corev1.PodScheduled && c.Message == message }
	if slices.ContainsFunc(p.Status.Conditions, isSet) {
		return nil
	}
	return w.nodes.server.updatePodStatus(w.key, func(p *core.Pod) {
		podutil.UpdatePodCondition(&p.Status, &core.PodCondition{
			Type: core.PodScheduled, Status: core.ConditionFalse, ObservedGeneration: p.Generation,
			Reason: corev1.PodReasonUnschedulable, Message: message, LastTransitionTime: w.second(),
		})
	})
}

// noFitMessage returns the scheduler's message for a pod that fits on no node.
func (n *nodes) noFitMessage() string {
	tainted := 0
	for _, one := range n.all {
		if one.rejectsNewPods() {
			tainted++
		}
	}
	full := len(n.all) - tainted
	return fmt.Sprintf("0/%d nodes are available: %s preemption: 0/%d nodes are available: %s", len(n.all),
		sentence(term{n: full, reason: "Too many pods"}, term{n: tainted, reason: "node(s) had untolerated taint(s)"}), len(n.all),
		sentence(term{n: full, reason: "No preemption victims found for incoming pod"}, term{n: tainted, reason: "Preemption is not helpful for scheduling"}))
}

// term is one part of the scheduler's FailedScheduling message: a reason, and the number of nodes that it applies to.
type term struct {
	n      int
	reason string
}

// sentence formats per-reason node counts for a FailedScheduling message as a sorted list. It omits zero counts.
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

// offer retries the unschedulable pods that may fit now that the node has free capacity. jobsim's own code selects the
// pods; a separate test compares that code with Kubernetes' scheduler.
func (n *nodes) offer(one *node) {
	n.tryAgain(n.waiting.Room(func(*worker) bool { return one.canTakePod() }))
}

// changed retries unschedulable pods after a node has changed. The argument is the set of scheduling obstacles that the
// change removed, such as a taint. A pod is retried if it was rejected for one of them.
func (n *nodes) changed(gone unschedulable.Reasons) {
	n.tryAgain(n.waiting.Again(func(_ *worker, reasons unschedulable.Reasons) bool { return reasons&gone != 0 }))
	n.waiting.Outdate()
}

func (n *nodes) tryAgain(workers []*worker) {
	for _, w := range workers {
		n.taskQueue.after(w.latency.Schedule, w.schedule)
	}
}
