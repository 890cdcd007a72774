package controller

import (
	"cmp"
	"maps"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	batchinformers "k8s.io/client-go/informers/batch/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	batchlisters "k8s.io/client-go/listers/batch/v1"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// jobs holds the state of a running Job controller. This file decides when each Job is synced, and
// sync.go implements the sync.
type jobs struct {
	Controller
	events
	rules     job.Reconciler
	lister    batchlisters.JobLister
	jobStore  cache.Store
	pods      cache.Indexer
	podsBy    corelisters.PodLister // lists the pods in the cache by label
	jobs      *loop
	orphans   *loop // removes the tracking finalizer from pods that no Job tracks
	jobStates jobStates
	writes    writes
}

func (c Controller) newJobs(pods coreinformers.PodInformer, of batchinformers.JobInformer) (*jobs, error) {
	r := &jobs{Controller: c, rules: c.Jobs, lister: of.Lister(), jobStore: of.Informer().GetStore(), podsBy: pods.Lister()}
	if c.JobReconciler != nil {
		r.rules = c.JobReconciler
	}
	r.jobs = c.newLoop("job", c.Jobs.RetryAfter, r.sync)
	r.orphans = c.newLoop("job_orphan_pod", c.Jobs.RetryAfter, r.syncOrphan)
	var err error
	r.pods, err = indexed(pods.Informer())
	return r, err
}

// jobChanged queues a Job. It does so without delay if the Job is new or deleted, or if its spec
// has changed (upstream: addJob, updateJob, deleteJob).
func (r *jobs) jobChanged(was, is *batchv1.Job) {
	switch {
	case was == nil:
		r.jobs.queue.Add(keyOf(is))
	case is == nil:
		r.writes.forget(keyOf(was), was.UID)
		r.jobs.queue.Add(keyOf(was))
		r.enqueueOrphans(was)
	case isFinished(is):
		r.jobStates.forget(keyOf(is))
		r.enqueueOrphans(is)
	case was.Generation != is.Generation:
		r.jobs.queue.Add(keyOf(is))
		r.syncAtDeadline(was, is)
	default:
		r.syncLater(is)
	}
}

func (r *jobs) syncLater(j *batchv1.Job) { r.jobs.queue.AddAfter(keyOf(j), r.Jobs.SyncDelay()) }

// syncAtDeadline schedules a sync at the Job's deadline if activeDeadlineSeconds has changed.
func (r *jobs) syncAtDeadline(was, is *batchv1.Job) {
	before, seconds, start := was.Spec.ActiveDeadlineSeconds, is.Spec.ActiveDeadlineSeconds, is.Status.StartTime
	if start == nil || seconds == nil || before != nil && *before == *seconds {
		return
	}
	r.jobs.queue.AddAfter(keyOf(is), time.Until(start.Add(time.Duration(*seconds)*time.Second)))
}

// podChanged queues the Jobs that a pod's change affects. It also queues the pod as an orphan if it
// has lost its Job (upstream: addPod, updatePod).
func (r *jobs) podChanged(was, is *corev1.Pod) {
	r.updateExpectations(was, is)
	if is == nil || is.DeletionTimestamp != nil {
		r.podDeleted(cmp.Or(is, was))
		return
	}
	isMoved := was != nil && !sameController(was, is)
	if isMoved {
		r.syncOwner(was)
	}
	if metav1.GetControllerOfNoCopy(is) != nil {
		r.syncOwner(is)
		return
	}
	if hasFinalizer(is) {
		r.orphans.queue.Add(keyOf(is))
	}
	if was == nil || isMoved || !maps.Equal(was.Labels, is.Labels) {
		matching, _ := r.lister.GetPodJobs(is) // an error means that no Job matches
		for i := range matching {
			r.syncLater(&matching[i])
		}
	}
}

// updateExpectations records that the informer has observed the creation or deletion of a pod, or the removal of its
// finalizer, so that the pod's Job no longer waits for that change. old is nil for a new pod, and current is nil for a
// deleted pod.
func (r *jobs) updateExpectations(old, current *corev1.Pod) {
	p := cmp.Or(current, old)
	owner := metav1.GetControllerOfNoCopy(p)
	if owner == nil && old != nil { // the update may have removed the owner reference
		owner = metav1.GetControllerOfNoCopy(old)
	}
	if owner == nil {
		return
	}
	key := p.Namespace + "/" + owner.Name
	state := r.jobStates.find(key, owner.UID)
	switch {
	case state == nil:
		// The Job may never be synced again, so drop the record of its writes here, once the caches show them.
		_ = r.writes.ensureReady(key, r.jobStore, r.pods)
		return
	case current == nil || current.DeletionTimestamp != nil:
		state.expect(0, -1) // one deletion fewer to wait for
	case old == nil:
		state.expect(-1, 0) // one creation fewer to wait for
	}
	if current == nil || !hasFinalizer(current) {
		state.released(jobsim.UID(p.UID))
	}
}

func sameController(a, b metav1.Object) bool {
	x, y := metav1.GetControllerOfNoCopy(a), metav1.GetControllerOfNoCopy(b)
	return x == nil && y == nil || x != nil && y != nil && x.UID == y.UID
}

func (r *jobs) syncOwner(p *corev1.Pod) {
	if owner := r.owner(p.Namespace, metav1.GetControllerOfNoCopy(p)); owner != nil {
		r.syncLater(owner)
	}
}

// podDeleted handles a pod that has been deleted or is terminating (upstream: deletePod). If the pod's Job is unfinished,
// podDeleted queues the Job. Otherwise no Job will count the pod, so it queues the removal of the pod's finalizer.
func (r *jobs) podDeleted(p *corev1.Pod) {
	owner := r.owner(p.Namespace, metav1.GetControllerOfNoCopy(p))
	switch {
	case owner != nil && !isFinished(owner):
		r.syncLater(owner)
	case hasFinalizer(p):
		r.orphans.queue.Add(keyOf(p))
	}
}

// owner returns the Job that ref refers to, or nil if there is none (upstream: resolveControllerRef).
func (r *jobs) owner(namespace string, ref *metav1.OwnerReference) *batchv1.Job {
	if ref == nil || ref.Kind != job.Kind {
		return nil
	}
	j, err := r.lister.Jobs(namespace).Get(ref.Name)
	if err != nil || j.UID != ref.UID {
		return nil
	}
	return j
}

// isOurs reports whether this controller manages j, according to spec.managedBy.
func (r *jobs) isOurs(j *batchv1.Job) bool {
	by := ""
	if j.Spec.ManagedBy != nil && *j.Spec.ManagedBy != job.ControllerName {
		by = *j.Spec.ManagedBy
	}
	return by == r.ManagedBy || r.IgnoreManagedBy
}

func isFinished(j *batchv1.Job) bool {
	return slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
		return (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue
	})
}

func hasFinalizer(p *corev1.Pod) bool { return slices.Contains(p.Finalizers, job.TrackingFinalizer) }

// podsAt returns the pods that controllerIndex lists under the given values, in no particular order.
func podsAt(pods cache.Indexer, values ...string) []*corev1.Pod {
	var list []*corev1.Pod
	for _, value := range values {
		found, _ := pods.ByIndex(controllerIndex, value) // fails only if the index does not exist
		for _, o := range found {
			list = append(list, o.(*corev1.Pod))
		}
	}
	return list
}
