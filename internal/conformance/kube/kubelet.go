package kube

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/kubernetes/pkg/apis/core"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/internal/k8s/outage"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// nodes simulates the parts of the cluster that are not under test: the scheduler, the kubelets and the node
// controllers. The kubelets run jobsim's own kubelet code, so that a Kubernetes run and a jobsim run differ only in the
// Job controller. The test scenario specifies how each container behaves.
type nodes struct {
	server    *Server
	taskQueue *taskQueue
	scenario  *scenario.Scenario
	kubelet   kubelet.Kubelet
	all       []*node
	zones     outage.Zones
	waiting   unschedulable.Pods[*worker]
	swept     []*worker // pods that the next run of the pod garbage collector will fail
	workers   map[types.UID]*worker
	start     time.Time
}

// worker holds the scheduler and kubelet state of one pod.
type worker struct {
	nodes        *nodes
	node         *node // nil until the pod is bound to a node
	usesCapacity bool  // the pod has not ended and counts against its node's capacity
	queued       bool  // the pod's first scheduling attempt has been queued
	key          key
	label        string // the name that identifies the pod in traces, which does not depend on its random name
	uid          types.UID
	spec         *corev1.PodSpec
	seen         *pod.Pod // the pod's latest revision
	latency      scenario.Latency
	behaviors    []scenario.Behavior // how each container behaves; indexed like runs
	runs         []kubelet.Run
	tries        []tries // the attempts to start each container; indexed like runs
	planned      int     // number of container creation retries scheduled so far
	// seenGrace is the deletion grace period that the kubelet last saw, or nil if it has seen no deletion.
	seenGrace *int64
	// eviction is the kubelet's eviction of the pod, or nil if the pod was not evicted.
	eviction *kubelet.Eviction
	// admitted is true once kubelet admission has run. rejection is the failure, or nil if the pod passed.
	admitted  bool
	rejection *kubelet.Rejection
	restarts  int  // number of kubelet restarts
	rebooted  bool // the node rebooted and the kubelet has not synced the pod since
	swept     bool // the pod is queued for the pod garbage collector
	unseen    bool // a container has changed since the last sync
	alarm     int  // counts kubelet syncs; a scheduled sync is skipped if another sync ran in the meantime

	// offline is true while the node is cut off from the API server. statusPending is true while the kubelet has a new
	// status that it has not sent yet. In both cases, copy is the kubelet's local version of the pod.
	offline, statusPending bool
	copy                   pod.Pod
}

// mayWaitFor reports whether the kubelet's sync of this pod may be postponed until the given changes from jobsim's run
// have also happened in this run. It may if the pod is admitted and none of the changes concerns it, because a kubelet
// syncs admitted pods in any order.
func (w *worker) mayWaitFor(entries []scenario.Entry) bool {
	return w.admitted && !slices.ContainsFunc(entries, func(e scenario.Entry) bool { return e.Pod == w.label })
}

// observe lets the simulated scheduler, kubelets and pod garbage collector react to a watch event for p. The argument
// seen is p as a jobsim pod. Any API calls are scheduled for later, because the caller holds the server's lock.
func (n *nodes) observe(kind watch.EventType, p *corev1.Pod, seen *pod.Pod, id scenario.Identity) {
	w := n.workers[p.UID]
	n.server.usage.observe(kind, p)
	if w != nil {
		w.seen = seen
		n.count(w, kind, p)
		n.queue(w, p)
	}
	switch {
	case kind == watch.Deleted:
		n.waiting.Remove(w)
		delete(n.workers, p.UID)
	case kind == watch.Added:
		containers := len(p.Spec.InitContainers) + len(p.Spec.Containers)
		w = &worker{
			nodes: n, key: keyOf(p), label: id.String(), uid: p.UID, spec: &p.Spec, seen: seen, latency: n.scenario.LatencyOf(id),
			runs: make([]kubelet.Run, containers), tries: make([]tries, containers),
		}
		for i := range w.runs {
			w.behaviors = append(w.behaviors, n.scenario.Behavior(id, i))
		}
		n.workers[p.UID] = w
		n.queue(w, p)
	case w != nil && w.seesNewDeletion(p):
		w.seenGrace = p.DeletionGracePeriodSeconds
		n.taskQueue.then(w, w.sync)
	case w != nil && unscheduledTerminating(p) && len(p.Finalizers) > 0 && !w.swept:
		w.swept = true
		n.swept = append(n.swept, w)
		if len(n.swept) == 1 {
			// The inner task runs after the other tasks of that instant, so that, as in jobsim, the pod garbage
			// collector also finds pods that are deleted at the instant when it runs.
			untilNextSweep := podGCPeriod - time.Since(n.start)%podGCPeriod
			n.taskQueue.after(untilNextSweep, func() { n.taskQueue.then(nil, n.sweep) })
		}
	}
}

// seesNewDeletion reports whether p shows the pod's kubelet a deletion or a grace period that it has not seen yet.
func (w *worker) seesNewDeletion(p *corev1.Pod) bool {
	hasKubelet := p.Spec.NodeName != "" && !w.offline
	if !hasKubelet || p.DeletionTimestamp == nil {
		return false
	}
	return w.seenGrace == nil || *w.seenGrace != *p.DeletionGracePeriodSeconds
}

// podGCPeriod is how often the pod garbage collector runs (upstream: podgc's gcCheckPeriod).
const podGCPeriod = 20 * time.Second

// unscheduledTerminating reports whether p is being deleted, has no node and has not ended. No kubelet will
// end such a pod, so the pod garbage collector does (upstream: gcUnscheduledTerminating).
func unscheduledTerminating(p *corev1.Pod) bool {
	return p.DeletionTimestamp != nil && p.Spec.NodeName == "" && !isTerminal(p)
}

// sweep runs the pod garbage collector once.
func (n *nodes) sweep() {
	n.server.mu.Lock()
	found := n.swept
	n.swept = nil
	n.server.mu.Unlock()
	for _, w := range found {
		w.fail()
	}
}

// fail sets the pod's phase to Failed if the pod is being deleted and has no node.
func (w *worker) fail() {
	w.call(func(s *Server, p *corev1.Pod) error {
		if !unscheduledTerminating(p) {
			return nil
		}
		return s.updatePodStatus(w.key, func(p *core.Pod) {
			p.Status.Phase = core.PodFailed
			p.Status.ObservedGeneration = p.Generation
		})
	})
}

// findImages marks a container's image as present if the node has it and the pull policy is not Always.
func (w *worker) findImages() {
	for i := range w.runs {
		c := w.container(i)
		came, ok := w.node.images[c.Image]
		if ok && w.runs[i].Image == kubelet.ImageUnknown && c.ImagePullPolicy != corev1.PullAlways && (came.at.Before(time.Now()) || came.by == w) {
			w.runs[i].Image = kubelet.ImagePresent
		}
	}
}

// arrival records when an image was pulled to a node, and for which pod. That pod can use the image immediately. Other
// pods can use it only once the clock has advanced.
type arrival struct {
	at time.Time
	by *worker
}

// container returns the pod's i-th container. Init containers are counted first.
func (w *worker) container(i int) *corev1.Container {
	if n := len(w.spec.InitContainers); i >= n {
		return &w.spec.Containers[i-n]
	}
	return &w.spec.InitContainers[i]
}

// call locks the API server and passes the stored version of w's pod to the function request. It panics if that
// function fails. If the pod no longer exists, the function is not called.
func (w *worker) call(request func(*Server, *corev1.Pod) error) {
	s := w.nodes.server
	s.mu.Lock()
	defer s.mu.Unlock()
	if p, err := s.pods.get(w.key); err == nil && p.GetUID() == w.uid {
		must(request(s, p.(*corev1.Pod)))
	}
}

// view returns the pod as the kubelet sees it, or nil if the pod is gone or has no node.
func (w *worker) view() *pod.Pod {
	var p *pod.Pod
	w.call(func(_ *Server, stored *corev1.Pod) error {
		if stored.Spec.NodeName != "" {
			seen := *w.seen
			p = &seen
		}
		return nil
	})
	switch {
	case p == nil:
		return nil
	case w.offline:
		*p = w.copy
	case w.statusPending:
		p.Status = w.copy.Status
	}
	return p
}

// sync runs one kubelet sync of the pod, including admission if the pod is new to the kubelet.
func (w *worker) sync() {
	w.unseen = false
	if p := w.view(); p != nil {
		if p.DeletionTimestamp != nil {
			w.seenGrace = p.DeletionGracePeriodSeconds
		}
		if !w.admitted && !w.offline {
			w.admit(p)
		}
		w.decide(p)
	}
}

// admit runs kubelet admission for the pod, and records an event if the pod is rejected.
func (w *worker) admit(p *pod.Pod) {
	w.admitted = true
	if p.IsTerminal() {
		return
	}
	w.rejection = w.admissionFailure(p)
	if w.rejection != nil {
		w.report([]jobsim.EventNote{{Type: jobsim.EventWarning, Reason: w.rejection.Reason, Message: w.rejection.Message}})
	}
}

// admissionFailure returns the kubelet's reason to reject p, or nil. The kubelet rejects a BestEffort pod under memory
// pressure, and any pod if the node is full. The scheduler checks both too, but the node may have changed since.
// Tolerations are not checked, because no test pod tolerates the memory-pressure taint.
func (w *worker) admissionFailure(p *pod.Pod) *kubelet.Rejection {
	if !w.node.pressureUntil.IsZero() && p.Spec.QOSClass() == pod.QOSBestEffort {
		return &kubelet.Rejection{Reason: "Evicted", Message: "The node had condition: [MemoryPressure]. "}
	}
	if w.node.capacity == 0 || w.node.pods <= w.node.capacity {
		return nil
	}
	others := 0
	for _, other := range w.nodes.on(w.node) {
		wasAccepted := other.admitted && other.rejection == nil
		if other != w && other.usesCapacity && wasAccepted {
			others++
		}
	}
	if others < w.node.capacity {
		return nil
	}
	return &kubelet.Rejection{
		Reason: "OutOfpods", Message: fmt.Sprintf("Node didn't have enough resource: pods, requested: 1, used: %d, capacity: %d", others, w.node.capacity),
	}
}

// decide asks jobsim's kubelet (Kubelet.Sync) what to do with the pod and performs those actions. It repeats that as
// long as an action takes effect immediately. It then sends the status to the API server and schedules the next sync.
func (w *worker) decide(p *pod.Pod) {
	for {
		now := time.Now()
		w.findImages()
		d := w.nodes.kubelet.Sync(kubelet.Observation{Now: now, Pod: p, Runs: w.runs, Eviction: w.eviction, Rejection: w.rejection, Rebooted: w.rebooted})
		if i := slices.IndexFunc(d.Actions, w.lacksImage); i >= 0 {
			w.runs[d.Actions[i].Container].Image = kubelet.ImageUnknown
			continue // the next decision pulls the image
		}
		w.rebooted = false
		w.report(d.Events)
		p.Status = d.Status
		if d.StatusChanged {
			w.copy.Status = p.Status
			w.statusPending = true
		}
		if w.carryOut(d.Actions, now) {
			continue
		}
		if !w.offline {
			w.inform(d.Remove)
		}
		w.alarm++
		if d.RequeueAfter > 0 {
			alarm := w.alarm
			w.nodes.taskQueue.requeue(d.RequeueAfter, w, func() {
				if alarm == w.alarm {
					w.sync()
				}
			})
		}
		return
	}
}

// inform sends any pending status to the API server, and deletes the pod if remove is true.
func (w *worker) inform(remove bool) {
	if w.statusPending {
		w.statusPending = false
		w.store(&w.copy.Status)
	}
	if remove {
		w.remove()
	}
}

// evict stops a running pod's containers and fails the pod (upstream: the kubelet's eviction manager).
func (w *worker) evict() {
	p := w.view()
	if p == nil || p.IsTerminal() || w.node.lost {
		return
	}
	const message = "The node was low on resource: memory. "
	w.report([]jobsim.EventNote{{Type: jobsim.EventWarning, Reason: "Evicted", Message: message}})
	if p.DeletionTimestamp == nil && w.eviction == nil {
		w.eviction = &kubelet.Eviction{Message: message}
		w.decide(p)
	}
	restarts := w.restarts
	w.nodes.taskQueue.after(evictionTimeout, func() {
		if w.restarts == restarts {
			w.exceed()
		}
	})
	w.nodes.startMemoryPressure(w.node)
}

// evictionTimeout is how long an eviction may take (upstream: killPodNow).
const evictionTimeout = 10 * time.Second

// exceed records an ExceededGracePeriod event if an evicted pod has still not ended.
func (w *worker) exceed() {
	if p := w.view(); p != nil && !p.IsTerminal() {
		w.report([]jobsim.EventNote{{
			Type: jobsim.EventWarning, Reason: "ExceededGracePeriod", Message: "Container runtime did not kill the pod within specified grace period.",
		}})
	}
}

// report records events for the pod. The events are lost if the node is offline.
func (w *worker) report(events []jobsim.EventNote) {
	if w.offline {
		return
	}
	w.call(func(_ *Server, p *corev1.Pod) error {
		for _, e := range events {
			w.node.events.Event(reference(p, e.FieldPath), string(e.Type), e.Reason, e.Message)
		}
		return nil
	})
}

// store writes the pod's status, and keeps the conditions that other components have set.
func (w *worker) store(status *pod.Status) {
	w.call(func(s *Server, _ *corev1.Pod) error {
		merged := *status
		merged.Conditions = podrules.MergeConditions(w.seen.Status.Conditions, status.Conditions)
		reported := asRequest(&corev1.Pod{Status: *wire.Over[pod.Status, corev1.PodStatus](&merged)}).(*core.Pod)
		return s.updatePodStatus(w.key, func(p *core.Pod) {
			p.Status = reported.Status
		})
	})
}

// remove deletes a terminating pod from the API server once its containers have ended. It sets w.seenGrace first, so
// that the watch event for this deletion does not trigger another kubelet sync.
func (w *worker) remove() {
	w.seenGrace = new(int64)
	w.call(func(s *Server, p *corev1.Pod) error { return s.deletePod(w.key, new(int64), &p.UID) })
}
