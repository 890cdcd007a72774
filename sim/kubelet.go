package sim

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// kubelets are the kubelets of all nodes: they do what package kubelet decides.
type kubelets struct {
	finite
	cluster *Cluster
	working int // pods on nodes that have not ended
}

func startKubelets(c *Cluster) controller {
	c.kubelets.cluster = c
	c.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) { c.kubelets.podChanged(n) })
	return &c.kubelets
}

func (k *kubelets) busy() bool { return k.working > 0 }

// podChanged gives a pod that was bound to a node to its kubelet, and lets the
// kubelet look at one that is to be deleted, sooner than before or at last.
func (k *kubelets) podChanged(n notice[pod.Pod, podDerived]) {
	r, p := n.row, n.row.get()
	w := r.derived.worker
	switch {
	case n.kind == Deleted:
		k.forget(k.cluster, r)
	case w == nil && r.derived.node != nil && !r.derived.node.lost && (n.kind == Added || n.old.Spec.NodeName != p.Spec.NodeName):
		k.begin(k.cluster, r)
	case w != nil && !w.view.offline && n.kind == Modified && isToGoSooner(n.old, p):
		k.resync(k.cluster, w)
	}
}

// isToGoSooner reports whether a revision of a pod brings its deletion, or shortens
// its grace period.
func isToGoSooner(old, p *pod.Pod) bool {
	return p.DeletionTimestamp != nil &&
		(old.DeletionTimestamp == nil || *old.DeletionGracePeriodSeconds != *p.DeletionGracePeriodSeconds)
}

// podWorker is the part of a kubelet for one pod that has not ended. Workers are
// used again for other pods.
type podWorker struct {
	pod *podRow
	// runs and containers have an element for each container: first the init
	// containers, then the others.
	runs       []kubelet.Run
	containers []container
	// token marks the pending look at the pod that counts; earlier ones are
	// void. queued: it is due at this moment.
	token  uint32
	queued bool
	// unseen: a container has changed since the latest look, and another is about to.
	unseen bool
	// expectsNews: the next look finds something new, since the pod stops, or a container has ended before a relist.
	expectsNews bool
	// looked are the moments of the latest look and of the one before, where there is a cadence.
	looked [2]time.Time
	looks  uint32 // of the kubelet so far, also at earlier pods of the worker
	view   podView
	// eviction is that of the pod; nil: it was not evicted.
	eviction *kubelet.Eviction
	// admitted: the kubelet has looked whether it runs the pod. rejection is why it does not; nil: it does.
	admitted  bool
	rejection *kubelet.Rejection
	host      *node     // whose kubelet has admitted the pod; nil: none
	place     int       // of the pod among those that run there
	restarts  uint32    // of the kubelet, since it has seen the pod
	rebooted  bool      // and the kubelet has not looked since
	probers   []*prober // nil: no container has a probe
}

// begin gives a pod that was bound to a node to its kubelet.
func (k *kubelets) begin(c *Cluster, r *podRow) {
	k.working++
	c.weight.added += containerWeight(r.get())
	n := len(r.get().Spec.InitContainers) + len(r.get().Spec.Containers)
	w := k.worker(n)
	w.pod, r.derived.worker = r, w
	for i := range w.containers {
		w.containers[i].worker, w.containers[i].index = w, i
	}
	w.startProbers(c)
	k.resync(c, w)
}

// findImages lets the containers know of the images that are on the node by now.
func (w *podWorker) findImages(c *Cluster) {
	n := w.pod.derived.node
	if n == nil {
		return
	}
	for i := range w.runs {
		if w.runs[i].Image != kubelet.ImageUnknown {
			continue
		}
		spec := w.containers[i].spec()
		if came, ok := n.images.Get(spec.Image); ok && spec.ImagePullPolicy != pod.PullAlways && (came.at < c.now || came.by == w.pod) {
			w.runs[i].Image = kubelet.ImagePresent
		}
	}
}

// arrival is when an image came to a node, and for which pod. Another pod that starts at the
// same moment does not find it yet: in a cluster a pull takes time.
type arrival struct {
	at time.Duration
	by *podRow
}

// reconnect lets the kubelet of a node that was cut off see what has become of a pod
// since.
func (k *kubelets) reconnect(c *Cluster, r *podRow) {
	switch w := r.derived.worker; {
	case w != nil:
		w.view.goOnline(c.memory)
		k.resync(c, w)
	case r.derived.node != nil: // it was bound meanwhile
		k.begin(c, r)
	}
}

// worker returns an unused worker for n containers.
func (k *kubelets) worker(n int) *podWorker {
	idle := &k.cluster.memory.workers
	if last := len(*idle) - 1; last >= 0 && cap((*idle)[last].containers) >= n {
		w := (*idle)[last]
		*idle = (*idle)[:last]
		w.runs, w.containers = w.runs[:n], w.containers[:n]
		return w
	}
	if n > 1 {
		return &podWorker{runs: make([]kubelet.Run, n), containers: make([]container, n)}
	}
	w := new(struct { // in one piece, as most pods have one container
		podWorker
		runs       [1]kubelet.Run
		containers [1]container
	})
	w.podWorker.runs, w.podWorker.containers = w.runs[:n], w.containers[:n]
	return &w.podWorker
}

// end takes the worker from its pod: the pod has ended, or is gone.
func (k *kubelets) end(w *podWorker) {
	k.working--
	k.release(w)
}

// release makes the worker ready for another pod.
func (k *kubelets) release(w *podWorker) {
	w.pod.derived.worker = nil
	w.pod = nil
	w.voidLook()
	w.stopProbers()
	for i := range w.containers {
		w.containers[i].reset()
	}
	clear(w.runs)
	w.view.offline, w.unseen, w.eviction, w.rebooted = false, false, nil, false
	w.admitted, w.rejection, w.restarts, w.expectsNews = false, nil, 0, false
	clear(w.looked[:])
	w.leave()
	w.view.stored(k.cluster.memory)
	k.cluster.memory.workers = append(k.cluster.memory.workers, w)
}

// forget is called when a pod is gone from the store: whatever still runs is killed.
// On a node that is cut off it runs on until the node is back.
func (k *kubelets) forget(c *Cluster, r *podRow) {
	w := r.derived.worker
	switch {
	case w == nil:
	case w.view.offline:
		k.working--
		n := c.scheduler.node(r.get().Spec.NodeName)
		n.orphans = append(n.orphans, w)
	default:
		k.working--
		k.kill(c, w)
	}
}

// kill ends what still runs of a pod that is gone.
func (k *kubelets) kill(c *Cluster, w *podWorker) {
	for i := range w.containers {
		if w.runs[i].State == kubelet.Running {
			w.containers[i].interrupt(c)
		}
	}
	k.release(w)
}

// resync lets the kubelet look at the pod at this moment.
func (k *kubelets) resync(c *Cluster, w *podWorker) {
	if w.queued {
		return
	}
	w.voidLook()
	w.queued = true
	c.after(0, w, w.token)
}

// voidLook makes the pending look at the pod void: it was overtaken.
func (w *podWorker) voidLook() {
	w.token++
	w.queued = false
}

// fire is the moment for which a look at the pod was asked.
func (w *podWorker) fire(c *Cluster, token uint32) {
	if token != w.token {
		return
	}
	w.queued = false
	c.kubelets.sync(c, w)
}

// sync does what the kubelet's rules decide, until nothing more takes effect at
// this moment, and then stores the status.
func (k *kubelets) sync(c *Cluster, w *podWorker) {
	w.unseen = false
	w.looks++
	w.noteLook(c)
	if !w.admitted && !w.view.offline {
		k.admit(c, w)
		w.resume(c)
	}
	d := k.decide(c, w)
	w.expectsNews = d.IsStopping
	w.voidLook()
	if d.RequeueAfter > 0 {
		c.after(d.RequeueAfter, w, w.token)
	}
	if d.IsOver {
		w.stopProbers()
	}
	w.probe(c)
	if w.view.offline {
		return
	}
	r := w.pod
	if w.view.held {
		if err := ask(c, ComponentKubelet, VerbUpdateStatus, r, kubeletStatus{&w.view.copy.Status}); err != nil {
			c.after(statusRetry, w, w.token)
			return
		}
		w.view.stored(c.memory)
	}
	if d.Remove {
		if err := r.askDelete(c, ComponentKubelet, jobsim.DeleteOptions{GracePeriodSeconds: new(int64)}); err != nil {
			if w.pod == r { // otherwise the pod is gone, and only the answer was lost
				c.after(statusRetry, w, w.token)
			}
			return
		}
	}
	if w.pod != nil && r.get().IsTerminal() && !w.isAlive() {
		k.end(w)
	}
}

// decide asks for decisions and carries their actions out until none of these
// takes effect at once. The newest status is then held, if it is not as stored.
func (k *kubelets) decide(c *Cluster, w *podWorker) kubelet.Decision {
	for {
		w.findImages(c)
		d := c.memory.kubelet.Sync(c.cfg.Kubelet, kubelet.Observation{
			Now: c.Now(), Pod: w.view.of(w.pod), Runs: w.runs, Eviction: w.eviction, Rejection: w.rejection, Rebooted: w.rebooted,
			Cadence: w.cadence(c),
		})
		w.rebooted = false
		k.report(c, w, &d)
		if d.StatusChanged {
			w.view.hold(&d.Status, c.memory)
		}
		again := false
		for _, a := range d.Actions {
			again = w.containers[a.Container].act(c, a) || again
		}
		c.steps += 1 + int64(len(w.containers)/containersPerStep) // so that rules which never settle meet MaxSteps
		if !again || c.steps > c.cfg.MaxSteps {
			return d
		}
	}
}

// containersPerStep is for how many containers a look at a pod counts as one more step: it costs what its status has.
const containersPerStep = 16

// report records the events of a decision and its reasons. Those of a node that
// is cut off do not arrive.
func (k *kubelets) report(c *Cluster, w *podWorker, d *kubelet.Decision) {
	if w.view.offline {
		return
	}
	for i := range d.Events {
		c.recordShared(w.pod, ComponentKubelet, &d.Events[i])
	}
	if d.Why != nil {
		k.explain(&w.pod.derived, c.now, d.Why)
	}
}

// isAlive reports whether a container still runs or is about to.
func (w *podWorker) isAlive() bool {
	for i := range w.containers {
		if w.containers[i].isAlive() {
			return true
		}
	}
	return false
}

// statusRetry is how long the kubelet waits before it sends a status again that
// the API server did not take (upstream: the status manager's syncPeriod).
const statusRetry = 10 * time.Second
