package kube

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/record"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	"k8s.io/kubernetes/pkg/apis/core"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/k8s/outage"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// node is the state of one simulated node.
type node struct {
	name     string
	capacity int                // pod capacity; 0 means unlimited
	pods     int                // number of pods on the node that have not ended
	images   map[string]arrival // pulled images, by name
	events   record.EventRecorder
	stop     func() // stops the event recorder
	lost     bool   // the node is cut off from the API server
	losses   int    // number of times the node was lost; used to ignore stale timers
	// unreachable is true once the control plane has noticed that the node is cut off; the node then gets no new pods.
	// tainted is true while the node has the NoExecute taint that evicts its pods.
	unreachable, tainted bool
	pressureUntil        time.Time // when the kubelet stops reporting memory pressure; zero if there is none
	hasPressureTaint     bool      // the API server knows of the memory pressure, so the node gets no new pods
	taints               int       // number of changes to tainted; used to ignore stale timers
}

// startAll creates the scenario's nodes and starts their event recorders.
func (n *nodes) startAll() (stop func()) {
	for i, capacity := range n.scenario.Rooms() {
		one := &node{name: scenario.NodeName(i), capacity: capacity, images: map[string]arrival{}}
		one.events, one.stop = startRecorder(n.server, one.name)
		n.all = append(n.all, one)
	}
	return func() {
		for _, one := range n.all {
			one.stop()
		}
	}
}

// named returns the node with the given name.
func (n *nodes) named(name string) *node {
	return n.all[slices.IndexFunc(n.all, func(one *node) bool { return one.name == name })]
}

// count updates the scheduler's state after a watch event for p. A newly bound pod is added to its node's pod count. A
// pod that has ended or is gone is subtracted from the count or, if it was never bound, leaves the scheduling queue
// (upstream: deletePodFromSchedulingQueue).
func (n *nodes) count(w *worker, kind watch.EventType, p *corev1.Pod) {
	isOver := kind == watch.Deleted || isTerminal(p)
	switch {
	case p.Spec.NodeName == "" && isOver:
		n.waiting.Remove(w)
	case w.node == nil && p.Spec.NodeName != "":
		w.node = n.named(p.Spec.NodeName)
		w.usesCapacity = true
		w.node.pods++
	case w.usesCapacity && isOver:
		w.usesCapacity = false
		w.node.pods--
		n.offer(w.node)
	}
}

func isTerminal(p *corev1.Pod) bool {
	return p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded
}

// on returns the kubelet state of each pod on the node, oldest pod first, including pods that have ended.
func (n *nodes) on(one *node) []*worker {
	n.server.mu.Lock()
	defer n.server.mu.Unlock()
	var workers []*worker
	for o := range n.server.pods.all() {
		if w := n.workers[o.GetUID()]; w != nil && w.node == one {
			workers = append(workers, w)
		}
	}
	return workers
}

// nodeMonitorGrace is how long a node may be silent before its pods become not ready
// (--node-monitor-grace-period). notReadyToleration is how long pods then tolerate the taint (admission
// plugin DefaultTolerationSeconds).
const (
	nodeMonitorGrace   = 50 * time.Second
	notReadyToleration = 300 * time.Second
)

// lose cuts a node off. Its containers keep running, but no updates reach the API server.
func (n *nodes) lose(one *node) {
	if one.lost {
		return
	}
	one.lost = true
	one.losses++
	for _, w := range n.on(one) {
		if w.usesCapacity {
			w.goOffline()
		}
	}
	loss := one.losses
	n.taskQueue.after(nodeMonitorGrace, func() {
		if !one.lost || one.losses != loss {
			return
		}
		n.change(one, func() { one.unreachable = true })
		for _, w := range n.on(one) {
			w.markNotReady()
		}
		n.taint()
	})
}

// taint adds or removes the NoExecute taint for unreachable nodes, and schedules the evictions. jobsim's own code
// (outage.Zones) decides which nodes to taint; a separate test compares that code with Kubernetes.
func (n *nodes) taint() {
	now := time.Since(n.start)
	nodes := make([]outage.Node, len(n.all))
	for i, one := range n.all {
		nodes[i] = outage.Node{Silent: one.unreachable, Tainted: one.tainted}
	}
	if again := n.zones.Look(now, nodes); again != outage.Never {
		n.taskQueue.after(again-now, n.taint)
	}
	for i, one := range n.all {
		if one.tainted == nodes[i].Tainted {
			continue
		}
		n.change(one, func() { one.tainted = nodes[i].Tainted })
		one.taints++
		if taint := one.taints; one.tainted {
			// Evict the pods in a separate task, so that garbage collection that is due at the same instant runs
			// first.
			n.taskQueue.after(notReadyToleration, func() {
				if one.taints == taint {
					n.taskQueue.after(0, func() { n.evictAll(one) })
				}
			})
		}
	}
}

func (n *nodes) evictAll(one *node) {
	for _, w := range n.on(one) {
		w.evictByTaint()
	}
}

// recover reconnects a node. Its kubelet reports the pods' statuses and stops pods deleted in the meantime.
func (n *nodes) recover(one *node) {
	for _, w := range n.on(one) {
		if w.usesCapacity {
			w.offline = false
			n.taskQueue.then(w, w.sync)
		}
	}
	n.taskQueue.after(0, n.taint) // deferred, so that an eviction due at this instant still happens
	n.change(one, func() { one.lost, one.unreachable = false, false })
}

// pressureTransition is how long a node keeps reporting memory pressure (KubeletConfiguration:
// evictionPressureTransitionPeriod).
const pressureTransition = 5 * time.Minute

// startMemoryPressure puts a node under memory pressure for pressureTransition.
func (n *nodes) startMemoryPressure(one *node) {
	until := time.Now().Add(pressureTransition)
	n.change(one, func() { one.pressureUntil = until })
	n.taskQueue.after(pressureTransition, func() {
		if one.pressureUntil.Equal(until) {
			n.change(one, func() { one.pressureUntil = time.Time{} })
		}
	})
}

// rejectsNewPods reports whether the node has a taint that keeps new pods away.
func (n *node) rejectsNewPods() bool { return n.unreachable || n.hasPressureTaint }

// change modifies a node by calling do(), and then informs the scheduler. If the node accepts new pods again, the
// scheduler retries the pods that were unschedulable because of a taint.
func (n *nodes) change(one *node, do func()) {
	keptAway := one.rejectsNewPods()
	do()
	if !one.lost {
		one.hasPressureTaint = !one.pressureUntil.IsZero()
	}
	if keptAway && !one.rejectsNewPods() {
		n.changed(unschedulable.Tainted)
	} else {
		n.changed(0)
	}
}

// reboot reboots a node, which must not be cut off. Its containers exit, and the kubelet forgets their back-off, its
// event history and any memory pressure. The kubelet then repeats admission and syncs each pod at once.
func (n *nodes) reboot(one *node) {
	before := one.stop // keep the old recorder running: it may still have events to send
	events, stop := startRecorder(n.server, one.name)
	one.events = events
	one.stop = func() { before(); stop() }
	for _, w := range n.on(one) {
		if !w.usesCapacity {
			continue
		}
		for i := range w.runs {
			r := &w.runs[i]
			if r.State == kubelet.Starting || r.State == kubelet.Running {
				w.exit(r, 255)
				r.Reason = "Unknown"
			}
			r.Former = true
			r.Restart()
			if r.ConfigError != "" {
				w.tryConfigAfter(0, i)
			}
		}
		w.rebooted = true
		w.admitted = false
		w.eviction = nil
		w.restarts++
		n.taskQueue.then(w, func() {
			if w.rebooted { // false if a container creation retry has already synced the pod
				w.sync()
			}
		})
	}
	if !one.pressureUntil.IsZero() {
		n.change(one, func() { one.pressureUntil = time.Time{} })
	}
}

// resize changes a node's pod capacity without removing pods. If the capacity grows, pods that did not fit
// are retried (upstream: haveAnyRequestedResourcesIncreased).
func (n *nodes) resize(one *node, capacity int) {
	var gone unschedulable.Reasons
	grows := one.capacity > 0 && (capacity == 0 || capacity > one.capacity) // 0 means no limit
	if grows {
		gone = unschedulable.Full
	}
	one.capacity = capacity
	n.changed(gone)
}

// goOffline saves the kubelet's local copy of the pod when the node is cut off.
func (w *worker) goOffline() {
	status := w.copy.Status
	w.copy = *w.seen
	if w.statusPending {
		w.copy.Status = status
	}
	w.offline = true
}

// markNotReady sets the pod's Ready condition to False because its node is unreachable (upstream: the node
// lifecycle controller's MarkPodsNotReady).
func (w *worker) markNotReady() {
	w.call(func(s *Server, p *corev1.Pod) error {
		isReady := func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status != corev1.ConditionFalse
		}
		if !slices.ContainsFunc(p.Status.Conditions, isReady) {
			return nil
		}
		return s.updatePodStatus(w.key, func(p *core.Pod) {
			i, _ := podutil.GetPodCondition(&p.Status, core.PodReady)
			c := &p.Status.Conditions[i]
			c.Status, c.LastTransitionTime = core.ConditionFalse, w.second()
		})
	})
}

// evictedByTaint is the DisruptionTarget reason for a pod that a taint evicts.
const evictedByTaint = "DeletionByTaintManager"

// evictByTaint marks a pod as disrupted and deletes it (upstream: the taint
// eviction controller's addConditionAndDeletePod).
func (w *worker) evictByTaint() {
	w.call(func(s *Server, p *corev1.Pod) error {
		isSet := func(c corev1.PodCondition) bool {
			return c.Type == corev1.DisruptionTarget && c.Reason == evictedByTaint
		}
		if !slices.ContainsFunc(p.Status.Conditions, isSet) {
			must(s.updatePodStatus(w.key, func(p *core.Pod) {
				podutil.UpdatePodCondition(&p.Status, &core.PodCondition{
					Type: core.DisruptionTarget, Status: core.ConditionTrue, ObservedGeneration: p.Generation,
					Reason: evictedByTaint, Message: "Taint manager: deleting due to NoExecute taint",
					LastTransitionTime: w.second(),
				})
			}))
		}
		return s.deletePod(w.key, nil, &w.uid)
	})
}

// second returns the current time truncated to seconds, the precision of condition timestamps.
func (w *worker) second() metav1.Time { return metav1.NewTime(time.Now()).Rfc3339Copy() }
