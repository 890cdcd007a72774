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
	"github.com/jobsim/jobsim/internal/conditions"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/internal/k8s/outage"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// nodes simulates the parts of the cluster that are not under test: the scheduler, the kubelets and the node
// controllers. The kubelets use jobsim's kubelet.Kubelet, so that the two runs differ only in the Job
// controller. Containers behave as the scenario's Behaviors specify.
type nodes struct {
	server   *Server
	agenda   *agenda
	scenario *scenario.Scenario
	kubelet  kubelet.Kubelet
	all      []*node
	zones    outage.Zones
	waiting  unschedulable.Pods[*worker]
	swept    []*worker // pods that the next run of the pod garbage collector will fail
	workers  map[types.UID]*worker
	start    time.Time
}

// worker holds the scheduler and kubelet state of one pod.
type worker struct {
	nodes     *nodes
	node      *node // nil until the pod is bound to a node
	isRoom    bool  // the pod has not ended and counts against its node's capacity
	queued    bool  // the pod's first scheduling attempt has been queued
	key       key
	label     string // the pod's label in traces
	uid       types.UID
	spec      *corev1.PodSpec
	seen      *pod.Pod // the pod's latest revision
	latency   scenario.Latency
	behaviors []scenario.Behavior // one per container, in the same order as runs
	runs      []kubelet.Run
	tries     []tries // one per container, in the same order as runs
	planned   int     // number of container creation retries scheduled so far
	// asked is the deletion grace period that the kubelet last saw, or nil if it has seen no deletion.
	asked *int64
	// eviction is the kubelet's eviction of the pod, or nil if the pod was not evicted.
	eviction *kubelet.Eviction
	// admitted is true once kubelet admission has run. rejection is the failure, or nil if the pod passed.
	admitted  bool
	rejection *kubelet.Rejection
	restarts  int  // number of kubelet restarts
	rebooted  bool // the node rebooted and the kubelet has not synced the pod since
	swept     bool // the pod is queued for the pod garbage collector
	unseen    bool // a container has changed since the last sync
	alarm     int  // incremented by each sync to cancel earlier requeues

	// offline is true while the node is cut off from the API server. held is true while a status update is
	// waiting to be sent. In both cases, copy is the kubelet's local version of the pod.
	offline, held bool
	copy          pod.Pod
}

// mayWaitFor reports whether the pod's sync can be postponed until the given trace entries have occurred. It
// can if the pod is admitted and no entry is about it, because a kubelet syncs admitted pods in any order.
func (w *worker) mayWaitFor(entries []scenario.Entry) bool {
	return w.admitted && !slices.ContainsFunc(entries, func(e scenario.Entry) bool { return e.Pod == w.label })
}

// observe handles each pod revision. The server's lock is held, so it schedules API calls for later.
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
	case w != nil && !w.offline && p.DeletionTimestamp != nil && p.Spec.NodeName != "" && (w.asked == nil || *w.asked != *p.DeletionGracePeriodSeconds):
		w.asked = p.DeletionGracePeriodSeconds
		n.agenda.then(w, w.sync)
	case w != nil && unscheduledTerminating(p) && len(p.Finalizers) > 0 && !w.swept:
		w.swept = true
		n.swept = append(n.swept, w)
		if len(n.swept) == 1 {
			// As in jobsim, a collector run also finds pods that are deleted at the same instant.
			n.agenda.after(podGCPeriod-time.Since(n.start)%podGCPeriod, func() { n.agenda.then(nil, n.sweep) })
		}
	}
}

// podGCPeriod is how often the pod garbage collector runs (upstream: podgc's gcCheckPeriod).
const podGCPeriod = 20 * time.Second

// unscheduledTerminating reports whether p is being deleted, has no node and has not ended. No kubelet will
// end such a pod, so the pod garbage collector does (upstream: gcUnscheduledTerminating).
func unscheduledTerminating(p *corev1.Pod) bool {
	return p.DeletionTimestamp != nil && p.Spec.NodeName == "" &&
		p.Status.Phase != corev1.PodFailed && p.Status.Phase != corev1.PodSucceeded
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

// arrival records when an image was pulled to a node, and for which pod. Other pods that start at the same
// instant do not see the image yet.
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

// call runs request with the server's lock held, unless the pod no longer exists.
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
	case w.held:
		p.Status = w.copy.Status
	}
	return p
}

// sync runs one kubelet sync of the pod, including admission if the pod is new to the kubelet.
func (w *worker) sync() {
	w.unseen = false
	if p := w.view(); p != nil {
		if p.DeletionTimestamp != nil {
			w.asked = p.DeletionGracePeriodSeconds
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
	w.rejection = w.objection(p)
	if w.rejection != nil {
		w.report([]jobsim.EventNote{{Type: jobsim.EventWarning, Reason: w.rejection.Reason, Message: w.rejection.Message}})
	}
}

// objection returns the reason to reject p, or nil. The kubelet rejects a BestEffort pod under memory
// pressure, and any pod if the node is full. The scheduler checks both too, but the node may have changed
// since. No scenario pod tolerates the memory-pressure taint.
func (w *worker) objection(p *pod.Pod) *kubelet.Rejection {
	if !w.node.short.IsZero() && p.Spec.QOSClass() == pod.QOSBestEffort {
		return &kubelet.Rejection{Reason: "Evicted", Message: "The node had condition: [MemoryPressure]. "}
	}
	if w.node.room == 0 || w.node.pods <= w.node.room {
		return nil
	}
	others := 0
	for _, other := range w.nodes.on(w.node) {
		if other != w && other.isRoom && other.admitted && other.rejection == nil {
			others++
		}
	}
	if others < w.node.room {
		return nil
	}
	return &kubelet.Rejection{
		Reason: "OutOfpods", Message: fmt.Sprintf("Node didn't have enough resource: pods, requested: 1, used: %d, capacity: %d", others, w.node.room),
	}
}

// hold sets s as the status of the kubelet's copy of the pod. The next call of w.inform sends it to the API server.
func (w *worker) hold(s *pod.Status) { w.copy.Status, w.held = *s, true }

// decide calls Kubelet.Sync and carries out its actions until none takes effect immediately. It then reports
// the status and schedules the next sync.
func (w *worker) decide(p *pod.Pod) {
	for {
		now := time.Now()
		w.findImages()
		d := w.nodes.kubelet.Sync(kubelet.Observation{Now: now, Pod: p, Runs: w.runs, Eviction: w.eviction, Rejection: w.rejection, Rebooted: w.rebooted})
		w.rebooted = false
		w.report(d.Events)
		p.Status = d.Status
		if d.StatusChanged {
			w.hold(&p.Status)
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
			w.nodes.agenda.requeue(d.RequeueAfter, w, func() {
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
	if w.held {
		w.held = false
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
	w.nodes.agenda.after(evictionTimeout, func() {
		if w.restarts == restarts {
			w.exceed()
		}
	})
	w.nodes.runOut(w.node)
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
		merged.Conditions = conditions.Merge(w.seen.Status.Conditions, status.Conditions)
		reported := given(&corev1.Pod{Status: *wire.Over[pod.Status, corev1.PodStatus](&merged)}).(*core.Pod)
		return s.updatePodStatus(w.key, func(p *core.Pod) {
			p.Status = reported.Status
		})
	})
}

// remove deletes a terminating pod from the API server once its containers have ended. It sets w.asked first,
// so that the deletion does not trigger another sync.
func (w *worker) remove() {
	w.asked = new(int64)
	w.call(func(s *Server, p *corev1.Pod) error { return s.deletePod(w.key, new(int64), &p.UID) })
}

// carryOut performs the kubelet's actions and reports whether any of them took effect immediately.
func (w *worker) carryOut(actions []kubelet.Action, now time.Time) (again bool) {
	for _, a := range actions {
		r, behavior := &w.runs[a.Container], w.behaviors[a.Container]
		if a.Kind == kubelet.Start && w.lacksConfig(a.Container) {
			again = true
			continue
		}
		r.Apply(a, now)
		switch a.Kind {
		case kubelet.Pull:
			w.pull(a.Container)
			again = true
		case kubelet.Start:
			w.tries[a.Container] = tries{}
			again = w.later(w.latency.Start, r, func(r *kubelet.Run) { w.started(r, behavior) }) || again
		case kubelet.Reset:
			again = true
		case kubelet.Stop:
			if r.State == kubelet.Starting { // there is no process to signal yet
				w.exit(r, 128+9)
				again = true
				continue
			}
			again = w.later(min(a.Grace, behavior.Stop), r, func(r *kubelet.Run) { w.killed(r, behavior, a.Grace) }) || again
		}
	}
	return again
}

// tries tracks the attempts to start a container's next run.
type tries struct {
	n    int  // attempts so far
	made bool // the n-th attempt has its image and proceeds to create the container
	next int  // ID of the scheduled creation retry, taken from worker.planned
}

// next counts a new attempt to start the container. It returns the image pull error and the config error that the
// scenario specifies for the attempt, each "" if there is none.
func (w *worker) next(container int) (pull, config string) {
	w.tries[container].n++
	return w.behaviors[container].Run(int(w.runs[container].Number) + 1).Try(w.tries[container].n)
}

// pull simulates one attempt to pull the container's image.
func (w *worker) pull(container int) {
	r := &w.runs[container]
	failure, _ := w.next(container)
	w.tries[container].made = failure == ""
	if failure != "" {
		r.Image, r.PullError, r.PullFailed = kubelet.ImageFailed, failure, time.Now()
		return
	}
	r.Image, r.PullError = kubelet.ImagePresent, ""
	w.node.images[w.container(container).Image] = arrival{time.Now(), w}
}

// configRetry is how long the kubelet waits before it retries creating a container.
const configRetry = 10 * time.Second

// lacksConfig reports whether a config error prevents creating the container. If so, it schedules a retry.
func (w *worker) lacksConfig(container int) bool {
	t, r := &w.tries[container], &w.runs[container]
	if !t.made {
		w.next(container)
	}
	_, r.ConfigError = w.behaviors[container].Run(int(r.Number) + 1).Try(t.n)
	t.made = r.ConfigError == ""
	if t.made {
		return false
	}
	w.tryConfigAfter(configRetry, container)
	return true
}

// tryConfigAfter schedules a retry of the container's creation after d, replacing any earlier retry.
func (w *worker) tryConfigAfter(d time.Duration, container int) {
	w.planned++
	number := w.planned
	w.tries[container].next = number
	w.nodes.agenda.change(d, w, func() {
		if w.tries[container].next == number {
			w.tryConfig(container)
		}
		w.look()
	})
}

// tryConfig tries again to create a container.
func (w *worker) tryConfig(container int) {
	if p := w.view(); p == nil || p.IsTerminal() {
		return
	}
	r := &w.runs[container]
	before := r.ConfigError
	_, r.ConfigError = w.next(container)
	w.tries[container].made = r.ConfigError == ""
	if r.ConfigError != "" {
		w.tryConfigAfter(configRetry, container)
	}
	if r.ConfigError != before { // sync only if the error changed, so that a stopping pod gets no extra sync
		w.unseen = true
	}
}

// later calls happen(r) after d and then syncs the pod. It skips the call if the container run r has ended or was
// told to stop in the meantime. If d is 0, later only calls happen(r), immediately. It reports whether d is 0.
func (w *worker) later(d time.Duration, r *kubelet.Run, happen func(*kubelet.Run)) bool {
	if d == 0 {
		happen(r)
		return true
	}
	number, stopping := r.Number, r.Stopping
	w.nodes.agenda.change(d, w, func() {
		if r.Number == number && r.Stopping == stopping && r.State != kubelet.Exited {
			happen(r)
			w.unseen = true
		}
		w.look()
	})
	return false
}

// look syncs the pod if a container has changed since the last sync. If another of the pod's containers changes next
// at this instant, look does nothing, so that the changes share one sync.
func (w *worker) look() {
	if w.unseen && !w.nodes.agenda.changesNext(w) {
		w.sync()
	}
}

func (w *worker) started(r *kubelet.Run, behavior scenario.Behavior) {
	r.State, r.StartedAt = kubelet.Running, time.Now()
	run := behavior.Run(int(r.Number))
	if run.Hang {
		return
	}
	w.later(max(run.After, 1), r, func(r *kubelet.Run) { w.exit(r, run.ExitCode) })
}

// killed ends a run that was told to stop. The run dies of SIGKILL if it needs longer than grace to stop, and
// of SIGTERM otherwise.
func (w *worker) killed(r *kubelet.Run, behavior scenario.Behavior, grace time.Duration) {
	if behavior.Stop > grace {
		w.exit(r, 128+9)
		return
	}
	w.exit(r, behavior.Stopped())
}

func (w *worker) exit(r *kubelet.Run, code int32) {
	r.State, r.FinishedAt, r.ExitCode = kubelet.Exited, time.Now(), code
}
