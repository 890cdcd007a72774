package kube

import (
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/kubernetes/pkg/apis/core"
)

// garbageCollector deletes or orphans the pods of a deleted Job. In a real cluster it races with the Job
// controller. Here it runs at the instant of the deletion, after the Job controller has seen the deletion.
type garbageCollector struct {
	server    *Server
	taskQueue *taskQueue
	// isFirst makes the garbage collector check a Job as soon as its foreground deletion begins, before the Job
	// controller syncs it. The check does nothing if all pods are already terminating. Plan.CollectorFirst sets it.
	isFirst bool
	// owners holds the Jobs that have a deletionTimestamp but still exist because they have finalizers.
	owners map[types.UID]deletingJob
	// gone holds the objects that no longer exist. The garbage collector needs them to recognize and delete a pod or
	// Job that a controller with a stale cache creates for an owner that was already deleted.
	gone map[types.UID]object
	// owned holds each pod's owner references.
	owned map[types.UID][]metav1.OwnerReference
	// waiting is the CronJob whose foreground deletion is waiting for its Jobs, or nil if there is none.
	waiting *batchv1.CronJob
}

// deletingJob identifies a Job that is being deleted, and lists its remaining finalizers.
type deletingJob struct {
	key        key
	finalizers string
}

// observe schedules any garbage collection that a new revision of o requires.
func (g *garbageCollector) observe(kind watch.EventType, o object) {
	if kind == watch.Deleted {
		g.gone[o.GetUID()] = o
	}
	if by := metav1.GetControllerOf(o); by != nil && kind == watch.Added && g.gone[by.UID] != nil {
		g.observe(watch.Deleted, g.gone[by.UID])
	}
	switch o := o.(type) {
	case *batchv1.Job:
		now := deletingJob{key: keyOf(o), finalizers: strings.Join(o.Finalizers, ",")}
		switch {
		case kind == watch.Deleted:
			delete(g.owners, o.UID)
			g.taskQueue.after(0, func() { g.deleteDependents(o.UID) })
			g.jobGone()
		case o.DeletionTimestamp != nil && g.owners[o.UID] != now:
			g.owners[o.UID] = now
			if g.isFirst && slices.Contains(o.Finalizers, metav1.FinalizerDeleteDependents) && !g.hasWork(o.UID) {
				return
			}
			g.taskQueue.after(0, func() { g.finalize(o.UID) })
		}
	case *batchv1.CronJob:
		g.observeCronJob(kind == watch.Deleted, o)
	case *corev1.Pod:
		before := g.owned[o.UID]
		g.owned[o.UID] = o.OwnerReferences
		if kind == watch.Deleted {
			delete(g.owned, o.UID)
		}
		for _, ref := range before {
			stillOwned := slices.ContainsFunc(g.owned[o.UID], func(r metav1.OwnerReference) bool { return r.UID == ref.UID })
			ownerIsDeleted := g.owners[ref.UID].key.Name != ""
			if ownerIsDeleted && !stillOwned && g.hasWork(ref.UID) {
				g.taskQueue.after(0, func() { g.finalize(ref.UID) })
			}
		}
	}
}

// hasWork reports whether the collector can advance the deletion of a Job. It can if the Job has no pods left, or if
// one of its pods is not yet being deleted. Call it as soon as the Job loses a pod, because the Job controller's
// current sync may create another pod and change the answer.
func (g *garbageCollector) hasWork(owner types.UID) bool {
	left := g.dependents(owner)
	return len(left) == 0 || slices.ContainsFunc(left, func(p *corev1.Pod) bool { return p.DeletionTimestamp == nil })
}

// ownedBy returns the objects in t, which must have the type T, that have an owner reference to owner.
func ownedBy[T object](t *table, owner types.UID) (found []T) {
	for o := range t.all() {
		if slices.ContainsFunc(o.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return r.UID == owner }) {
			found = append(found, o.(T))
		}
	}
	return found
}

// dependents returns the pods that have an owner reference to owner.
func (g *garbageCollector) dependents(owner types.UID) []*corev1.Pod {
	return ownedBy[*corev1.Pod](g.server.pods, owner)
}

// deleteDependents deletes the owner's pods that are not already being deleted.
func (g *garbageCollector) deleteDependents(owner types.UID) {
	g.server.mu.Lock()
	defer g.server.mu.Unlock()
	for _, p := range g.dependents(owner) {
		if p.DeletionTimestamp == nil {
			must(g.server.deletePod(keyOf(p), nil, &p.UID))
		}
	}
}

// finalize orphans or deletes the Job's pods, as its finalizer requires, and then removes the finalizer.
func (g *garbageCollector) finalize(owner types.UID) {
	g.server.mu.Lock()
	stored, err := g.server.jobs.get(g.owners[owner].key)
	g.server.mu.Unlock()
	if err != nil {
		return
	}
	j := stored.(*batchv1.Job)
	switch {
	case slices.Contains(j.Finalizers, metav1.FinalizerOrphanDependents):
		g.orphanDependents(owner)
		// Jobs and pods have separate informers. Remove the finalizer in a later task, so that the Job controller sees
		// the pods lose their owner before it sees the Job disappear.
		g.taskQueue.after(0, func() { g.release(g.server.jobs, j, metav1.FinalizerOrphanDependents) })
	case slices.Contains(j.Finalizers, metav1.FinalizerDeleteDependents):
		g.deleteDependents(owner)
		g.server.mu.Lock()
		left := len(g.dependents(owner))
		g.server.mu.Unlock()
		if left == 0 { // otherwise finalize runs again when the pods are gone
			// Jobs and pods have separate informers. Remove the finalizer in a later task, so that controllers see the
			// pods disappear before the Job does.
			g.taskQueue.ahead(func() { g.release(g.server.jobs, j, metav1.FinalizerDeleteDependents) })
		}
	}
}

func (g *garbageCollector) orphanDependents(owner types.UID) {
	g.server.mu.Lock()
	defer g.server.mu.Unlock()
	for _, p := range g.dependents(owner) {
		_, err := g.server.updatePod(keyOf(p), func(p *core.Pod) {
			p.OwnerReferences = slices.DeleteFunc(p.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == owner })
		})
		must(err)
	}
}

// release removes a finalizer from owner, a Job or CronJob in t. Removing the last finalizer also removes the owner.
func (g *garbageCollector) release(t *table, owner object, finalizer string) {
	g.server.mu.Lock()
	defer g.server.mu.Unlock()
	stored, err := t.get(keyOf(owner))
	if err != nil || stored.GetUID() != owner.GetUID() || !slices.Contains(stored.GetFinalizers(), finalizer) {
		return // an earlier task already removed the owner or the finalizer
	}
	must(t.removeFinalizer(keyOf(owner), finalizer))
}
