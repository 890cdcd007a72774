package jobcontroller

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// orphans queues pods that have the tracking finalizer although no Job may count them (upstream:
// orphanQueue). A pod is queued by name if it has no controller or is being deleted. It is queued
// by selector when a matching Job is deleted, or changes and is finished. A pod that no longer
// matches its Job's selector therefore keeps the finalizer until the pod is deleted.
type orphans struct {
	queue loop.WorkQueue[orphanKey]
	// candidates indexes the pods that a queued selector may release.
	candidates podIndex
	// selectors holds the selectors of the queued keys.
	selectors map[orphanKey]*jobsim.LabelSelector
}

// orphanKey names one pod, or all pods that a selector matches (upstream: orphanPodKey).
type orphanKey struct{ namespace, pod, selector string }

func (p *podState) orphanKey() orphanKey {
	return orphanKey{namespace: p.get().Namespace, pod: p.get().Name}
}

func newOrphans(queue loop.WorkQueue[orphanKey]) orphans {
	return orphans{queue: queue, candidates: newPodIndex(func(p *podState) *uint32 { return &p.inOrphans })}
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
	if o.selectors == nil {
		o.selectors = map[orphanKey]*jobsim.LabelSelector{}
	}
	o.selectors[key] = selector
	o.queue.Add(key)
}

// addCandidate indexes a pod that may have no Job to count it.
func (o *orphans) addCandidate(p *podState) {
	if isTracked(p.row) && p.inOrphans == 0 {
		o.candidates.add(p)
	}
}

// podChanged keeps the index of candidates up to date.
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

// releaseFailsAgain reports whether every retry of a key of the orphan queue will fail.
func (c *Controller) releaseFailsAgain(key orphanKey) bool {
	r := c.opts.View.Pods.Find(key.namespace, key.pod)
	return r != nil && isTracked(r) && !c.willBeCounted(r) && c.opts.Client.AlwaysFails(apiserver.VerbPatch, store.PodKind)
}

// releaseMatching releases the pods that a selector matches, and retries failures by pod name
// (upstream: syncOrphanPodsBySelector).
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
