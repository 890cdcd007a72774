package jobcontroller

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// orphans queues pods whose tracking finalizer may have to be removed because no Job will count
// them (upstream: orphanQueue). A pod is queued by name if it has no controller or is being
// deleted. A Job's selector is queued when the Job is deleted, or is updated after finishing. A pod
// that no longer matches that selector therefore keeps the finalizer until the pod is deleted.
type orphans struct {
	queue loop.WorkQueue[orphanKey]
	// candidates indexes, by label, the pods whose tracking finalizer may have to be removed.
	candidates podIndex
	// selectors maps each queued selector key to its parsed selector.
	selectors map[orphanKey]*jobsim.LabelSelector
}

// orphanKey names one pod, or all pods that a selector matches (upstream: orphanPodKey).
type orphanKey struct{ namespace, pod, selector string }

func (p *podState) orphanKey() orphanKey {
	return orphanKey{namespace: p.get().Namespace, pod: p.get().Name}
}

func (o *orphans) clear() {
	o.queue.Clear()
	clear(o.selectors)
}

// add queues a pod if it has the tracking finalizer (upstream: enqueueOrphanPod).
func (o *orphans) add(p *podState) {
	if isTracked(p.row) {
		o.queue.Add(p.orphanKey())
	}
}

// addSelector queues the pods that a Job's selector matches (upstream: enqueueLabelSelector).
func (o *orphans) addSelector(j *jobState) {
	selector := j.get().Spec.Selector
	for _, e := range j.pods.inOrder() {
		o.addCandidate(e.item)
	}
	key := orphanKey{namespace: j.get().Namespace, selector: selector.String()}
	field.Put(&o.selectors, key, selector)
	o.queue.Add(key)
}

// addCandidate adds a pod that has the tracking finalizer to the index of possible orphans.
func (o *orphans) addCandidate(p *podState) {
	if isTracked(p.row) && p.inOrphans == 0 {
		o.candidates.add(p)
	}
}

// podChanged updates the index of possible orphans if a pod's labels or finalizer changed.
func (o *orphans) podChanged(p *podState, relabeled bool) {
	if p.inOrphans != 0 && (relabeled || !isTracked(p.row)) {
		p.inOrphans = 0
		o.addCandidate(p)
	}
}

// isTracked reports whether the pod exists and has the tracking finalizer.
func isTracked(r *store.Pod) bool {
	return !r.Removed() && r.Outline().HasFinalizer(job.TrackingFinalizer)
}

// syncOrphan processes one key of the orphan queue (upstream: syncOrphanPod).
func (c *Controller) syncOrphan(key orphanKey) error {
	if key.pod == "" {
		c.releaseMatching(key)
		return nil
	}
	if r := c.opts.View.Pods.Find(key.namespace, key.pod); r != nil {
		return c.releaseOrphan(r)
	}
	return nil
}

// releaseFailsAgain reports whether every retry to remove an orphan's tracking finalizer will fail.
func (c *Controller) releaseFailsAgain(key orphanKey) bool {
	r := c.opts.View.Pods.Find(key.namespace, key.pod)
	return r != nil && isTracked(r) && !c.willBeCounted(r) && c.opts.Client.AlwaysFails(apiserver.VerbPatch, store.PodKind)
}

// releaseMatching removes the tracking finalizer from the orphaned pods that a selector matches. It
// retries failures by pod name (upstream: syncOrphanPodsBySelector).
func (c *Controller) releaseMatching(key orphanKey) {
	o := &c.orphans
	selector := o.selectors[key]
	delete(o.selectors, key)
	for _, p := range o.candidates.appendMatching(nil, key.namespace, selector) {
		switch {
		case c.willBeCounted(p.row):
			p.inOrphans = 0
		case c.releaseOrphan(p.row) != nil:
			o.queue.AddRateLimited(p.orphanKey())
		}
	}
}

// releaseOrphan removes a pod's tracking finalizer if no Job will count the pod (upstream:
// handleSingleOrphanPod).
func (c *Controller) releaseOrphan(r *store.Pod) error {
	if !isTracked(r) || c.willBeCounted(r) {
		return nil
	}
	if ref := r.Get().ControllerOf(); ref != nil && (ref.APIVersion != job.APIVersion || ref.Kind != job.Kind) {
		return nil // the pod's controller is not a Job
	}
	return apiserver.IgnoreNotFound(c.patch(r, removeFinalizer))
}

// willBeCounted reports whether the pod's Job is unfinished or managed by another controller.
func (c *Controller) willBeCounted(r *store.Pod) bool {
	owner := store.ControllerOf(c.opts.View.Jobs, r.Get())
	return owner != nil && (!owner.Get().Status.Finished() || owner.Get().ManagedByExternalController())
}
