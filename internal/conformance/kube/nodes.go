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

// node is a machine.
type node struct {
	name   string
	room   int                // for how many pods that have not ended; 0: for any number
	pods   int                // that have not ended
	images map[string]arrival // that are on it
	events record.EventRecorder
	stop   func() // ends the recorder
	lost   bool   // it is cut off
	losses int    // how often it was lost: what was planned for an earlier loss is void
	// unreachable: the control plane has noticed that, and the node takes no new pods.
	// tainted: those that are there are to be evicted.
	unreachable, tainted bool
	short                time.Time // until when its kubelet says that memory has run out
	pressed              bool      // the API server knows that: the node takes no new pods
	taints               int       // how often it was tainted: what was planned for an earlier taint is void
}

// startAll makes the nodes of the scenario and starts their recorders of events.
func (n *nodes) startAll() (stop func()) {
	for i, room := range n.scenario.Rooms() {
		one := &node{name: scenario.NodeName(i), room: room, images: map[string]arrival{}}
		one.events, one.stop = startRecorder(n.server, one.name)
		n.all = append(n.all, one)
	}
	return func() {
		for _, one := range n.all {
			one.stop()
		}
	}
}

// named is the node of that name.
func (n *nodes) named(name string) *node {
	return n.all[slices.IndexFunc(n.all, func(one *node) bool { return one.name == name })]
}

// count notes on which node a pod is, and whether it takes room there. One that is gone or has ended
// waits for no node (upstream: deletePodFromSchedulingQueue).
func (n *nodes) count(w *worker, kind watch.EventType, p *corev1.Pod) {
	switch {
	case p.Spec.NodeName == "" && (kind == watch.Deleted || isTerminal(p)):
		n.waiting.Remove(w)
	case w.node == nil && p.Spec.NodeName != "":
		w.node = n.named(p.Spec.NodeName)
		w.isRoom = true
		w.node.pods++
	case w.isRoom && (kind == watch.Deleted || isTerminal(p)):
		w.isRoom = false
		w.node.pods--
		n.offer(w.node)
	}
}

func isTerminal(p *corev1.Pod) bool {
	return p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded
}

// on lists the pods on a node, oldest first, with those that have ended.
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

// How the control plane treats a node that does not answer: when its pods count as
// not ready (kube-controller-manager: --node-monitor-grace-period), and how long
// they are left alone then (admission plugin DefaultTolerationSeconds).
const (
	nodeMonitorGrace   = 50 * time.Second
	notReadyToleration = 300 * time.Second
)

// lose cuts a node off: its containers run on, and nothing of them reaches the API
// server.
func (n *nodes) lose(one *node) {
	if one.lost {
		return
	}
	one.lost = true
	one.losses++
	for _, w := range n.on(one) {
		if w.isRoom {
			w.goOffline()
		}
	}
	loss := one.losses
	n.agenda.after(nodeMonitorGrace, func() {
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

// taint gives the taint that evicts pods to the nodes that are to have it, and takes it off
// the others. Which these are is said by jobsim's own rule, which package cluster judges.
func (n *nodes) taint() {
	now, nodes := time.Since(n.start), make([]outage.Node, len(n.all))
	for i, one := range n.all {
		nodes[i] = outage.Node{Silent: one.unreachable, Tainted: one.tainted}
	}
	if again := n.zones.Look(now, nodes); again != outage.Never {
		n.agenda.after(again-now, n.taint)
	}
	for i, one := range n.all {
		if one.tainted == nodes[i].Tainted {
			continue
		}
		n.change(one, func() { one.tainted = nodes[i].Tainted })
		one.taints++
		if taint := one.taints; one.tainted {
			// After the garbage collector, which may have something to do at the same moment.
			n.agenda.after(notReadyToleration, func() {
				if one.taints == taint {
					n.agenda.after(0, func() { n.evictAll(one) })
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

// recover brings a node back: its kubelet reports what has happened, and stops what
// was to be deleted.
func (n *nodes) recover(one *node) {
	for _, w := range n.on(one) {
		if w.isRoom {
			w.offline = false
			n.agenda.then(w, w.sync)
		}
	}
	n.agenda.after(0, n.taint) // a pod that is to be evicted at this moment is
	n.change(one, func() { one.lost, one.unreachable = false, false })
}

// pressureTransition is how long a node shows that it has run out of memory (KubeletConfiguration:
// evictionPressureTransitionPeriod).
const pressureTransition = 5 * time.Minute

// runOut has a node show that it has run out of memory.
func (n *nodes) runOut(one *node) {
	until := time.Now().Add(pressureTransition)
	n.change(one, func() { one.short = until })
	n.agenda.after(pressureTransition, func() {
		if one.short.Equal(until) {
			n.change(one, func() { one.short = time.Time{} })
		}
	})
}

// keepsAway reports whether the node has a taint that keeps new pods away.
func (n *node) keepsAway() bool { return n.unreachable || n.pressed }

// change changes a node. If that takes off the last such taint, the pods have another turn which a taint has kept away.
func (n *nodes) change(one *node, do func()) {
	keptAway := one.keepsAway()
	if do(); !one.lost {
		one.pressed = !one.short.IsZero()
	}
	if keptAway && !one.keepsAway() {
		n.changed(unschedulable.Tainted)
	} else {
		n.changed(0)
	}
}

// reboot reboots the machine of a node that is not lost: its containers have ended, and the kubelet
// has forgotten how often they failed, which events there were, and that memory has run out. It tries again at once, if it still
// runs the pod.
func (n *nodes) reboot(one *node) {
	before := one.stop // its last events may be on their way
	events, stop := startRecorder(n.server, one.name)
	one.events, one.stop = events, func() { before(); stop() }
	for _, w := range n.on(one) {
		if !w.isRoom {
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
		w.rebooted, w.admitted = true, false
		w.eviction, w.restarts = nil, w.restarts+1
		n.agenda.then(w, func() {
			if w.rebooted { // otherwise it has looked, because a container could be created
				w.sync()
			}
		})
	}
	if !one.short.IsZero() {
		n.change(one, func() { one.short = time.Time{} })
	}
}

// resize changes for how many pods a node has room. Those that are there stay. Pods that it had no
// room for have another turn if it has grown (upstream: haveAnyRequestedResourcesIncreased).
func (n *nodes) resize(one *node, room int) {
	var gone unschedulable.Reasons
	if one.room > 0 && (room == 0 || room > one.room) {
		gone = unschedulable.Full
	}
	one.room = room
	n.changed(gone)
}

// goOffline is the moment at which the pod's node is cut off.
func (w *worker) goOffline() {
	status := w.copy.Status
	w.copy = *w.seen
	if w.held {
		w.copy.Status = status
	}
	w.offline = true
}

// markNotReady makes a pod of a silent node count as not ready (upstream: the node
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

// evictedByTaint is the reason of the condition of a pod that is evicted by a taint.
const evictedByTaint = "DeletionByTaintManager"

// evictByTaint marks a pod as disrupted and deletes it (upstream: the taint
// eviction controller's addConditionAndDeletePod).
func (w *worker) evictByTaint() {
	w.call(func(s *Server, p *corev1.Pod) error {
		isSaid := func(c corev1.PodCondition) bool {
			return c.Type == corev1.DisruptionTarget && c.Reason == evictedByTaint
		}
		if slices.ContainsFunc(p.Status.Conditions, isSaid) {
			return s.deletePod(w.key, nil, &w.uid)
		}
		err := s.updatePodStatus(w.key, func(p *core.Pod) {
			podutil.UpdatePodCondition(&p.Status, &core.PodCondition{
				Type: core.DisruptionTarget, Status: core.ConditionTrue, ObservedGeneration: p.Generation,
				Reason: evictedByTaint, Message: "Taint manager: deleting due to NoExecute taint",
				LastTransitionTime: w.second(),
			})
		})
		if err != nil {
			return err
		}
		return s.deletePod(w.key, nil, &w.uid)
	})
}

// second is the present moment as conditions show it.
func (w *worker) second() metav1.Time { return metav1.NewTime(time.Now()).Rfc3339Copy() }
