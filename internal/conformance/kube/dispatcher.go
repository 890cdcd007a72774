package kube

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// dispatcher decides which controller runs next, and when. In a real cluster, a sync may start before, between or
// after the pod changes, user actions and garbage collection of the same instant. Here a controller starts a sync only
// when the dispatcher releases a key from the controller's work queue, and the dispatcher does so only while all other
// goroutines are blocked. That makes runs deterministic.
//
// By default, controllers run after the tasks scheduled for an instant and before the consequences of those
// tasks, such as garbage collection after a Job is deleted. After a call of follow, they run in jobsim's
// order.
type dispatcher struct {
	cluster *cluster
	// jobs and orphans are the queues of the current Job controller. cronJobs is the CronJob controller's queue,
	// or nil if that controller never ran. expired is the TTL controller's queue.
	jobs     *manualQueue[string]
	orphans  orphanQueue
	cronJobs *manualQueue[string]
	expired  *manualQueue[string]

	// work lists, in order, the syncs and orphaned pod cleanups in jobsim's trace that Kubernetes' controllers have
	// not repeated yet. syncs is the set of all syncs in that trace. Both are nil unless follow was called.
	work  []scenario.Work
	syncs map[syncing]bool
	// actionsSync is Plan.ActionsSync: a sync at the time of a user action is assumed to be caused by that action alone.
	actionsSync bool
	// listed holds the pods that jobsim's Job controller saw in the sync that Kubernetes' controller is now repeating.
	// It is nil if the current sync does not repeat one of jobsim's.
	listed []scenario.Identity
}

// orphanKey is a key in the Job controller's orphan queue. It mirrors upstream's orphanPodKey.
type orphanKey struct {
	kind             int // 0 if value is a pod name, 1 if it is a selector
	namespace, value string
}

func (k orphanKey) isSelector() bool { return k.kind != 0 }

// orphanQueue is the test's handle on the Job controller's work queue of orphaned pods. waiting lists the queued keys.
// next hands the given key to the controller, and serve hands it the oldest key. Both report whether the controller
// took a key.
type orphanQueue interface {
	waiting() []orphanKey
	next(orphanKey) bool
	serve() bool
}

// syncing identifies one sync by its time, the kind of object and the object's key.
type syncing struct {
	at  time.Duration
	of  scenario.Sort
	key string
}

// follow makes Kubernetes' controllers sync objects and clean up orphaned pods in the order given by work, which comes
// from jobsim's trace. Each item waits for the changes that preceded it in jobsim, but not for later pod changes.
// Queued keys that jobsim did not process at that instant are processed last.
func (t *dispatcher) follow(work []scenario.Work) {
	t.work, t.syncs = work, map[syncing]bool{}
	for _, w := range work {
		t.syncs[syncing{w.At, w.Sort, w.Key}] = true
	}
}

// isBefore returns the function that decides whether a work queue drops a requeue delay that is requested just as an
// earlier delay expires (see delays.isBefore). The delay is dropped if jobsim evidently had none: either jobsim did
// not sync key at the time end, or a user action caused that sync. isBefore returns nil if follow was not called.
func (t *dispatcher) isBefore(of scenario.Sort) func(string, time.Time) bool {
	if t.syncs == nil {
		return nil
	}
	return func(key string, end time.Time) bool {
		at := end.Sub(t.cluster.start)
		isActed := t.actionsSync && slices.ContainsFunc(t.cluster.scenario.Actions, func(a scenario.Action) bool { return a.At == at })
		return !t.syncs[syncing{at, of, key}] || isActed
	}
}

// next lets one controller process one key from its work queue, and reports whether it did. It returns false if no key
// is queued, or if a scheduled task, such as a kubelet sync, must run first.
func (t *dispatcher) next() bool {
	if t.syncs != nil && t.isWaiting() {
		return t.nextRecorded()
	}
	if t.cluster.taskQueue.goesFirst() {
		return false
	}
	if waiting := t.jobs.waiting(); len(waiting) > 0 {
		return t.sync(t.cluster.choices.firstJob(waiting), nil)
	}
	return t.orphans.serve() || t.cronJobs.serve() || t.expired.serve()
}

// isWaiting reports whether the Job controller or the CronJob controller has a queued key.
func (t *dispatcher) isWaiting() bool {
	return len(t.jobs.waiting())+len(t.orphans.waiting())+len(t.cronJobs.waiting()) > 0
}

// nextRecorded lets a controller process the queued key that comes next in jobsim's trace (t.work), and reports
// whether a key was processed. It returns false if scheduled tasks must first catch up with jobsim's run.
func (t *dispatcher) nextRecorded() bool {
	now, isMore := t.cluster.now(), t.cluster.taskQueue.hasDue() || len(t.expired.waiting()) > 0
	for ; len(t.work) > 0 && t.work[0].At <= now; t.work = t.work[1:] {
		w := t.work[0]
		if w.At < now {
			continue
		}
		missing, isEarly := t.cluster.missing(w)
		switch {
		case isMore && isEarly:
			t.cluster.taskQueue.postpone(func(of *worker) bool { return of.mayWaitFor(missing) })
			return t.expire()
		case w.Sort == scenario.ReleaseOrphan && t.syncDeletedJob(now):
			return true
		case t.begin(w):
			t.work = t.work[1:]
			return true
		case isMore: // a remaining task may still queue the key for w
			return t.expire()
		}
	}
	if isMore {
		return t.expire()
	}
	if waiting := t.jobs.waiting(); len(waiting) > 0 && t.sync(waiting[0], nil) {
		return true
	}
	return t.orphans.serve() || t.cronJobs.serve()
}

// sync lets the Job controller sync key, and reports whether the controller took the key. listed holds the pods that
// jobsim's controller saw in the corresponding sync, or nil if jobsim's trace has no such sync.
func (t *dispatcher) sync(key string, listed []scenario.Identity) bool {
	t.listed = listed
	return t.jobs.next(key)
}

// syncDeletedJob lets the Job controller sync a deleted Job before it removes the finalizers of that Job's orphaned
// pods, and reports whether it did. In the opposite order the sync would fail, because the cache would not show the
// removals yet. jobsim also syncs first, but its trace omits a sync that finds no Job, so this function picks a queued
// key for which the trace has no sync.
func (t *dispatcher) syncDeletedJob(now time.Duration) bool {
	if !slices.ContainsFunc(t.orphans.waiting(), orphanKey.isSelector) {
		return false
	}
	waiting := t.jobs.waiting()
	i := slices.IndexFunc(waiting, func(key string) bool { return !t.syncs[syncing{now, scenario.SyncJob, key}] })
	return i >= 0 && t.sync(waiting[i], nil)
}

// expire lets the TTL-after-finished controller process its oldest key unless a scheduled task must run first, and
// reports whether it did. Unlike the other controllers, this controller is not forced to follow jobsim's order.
func (t *dispatcher) expire() bool { return !t.cluster.taskQueue.goesFirst() && t.expired.serve() }

// begin makes Kubernetes' controller repeat w, a sync or a cleanup of orphaned pods from jobsim's trace. It returns
// false if the matching key is not in the controller's work queue.
func (t *dispatcher) begin(w scenario.Work) bool {
	switch w.Sort {
	case scenario.SyncJob:
		return slices.Contains(t.jobs.waiting(), w.Key) && t.sync(w.Key, w.Listed)
	case scenario.SyncCronJob:
		return slices.Contains(t.cronJobs.waiting(), w.Key) && t.cronJobs.next(w.Key)
	}
	pod, waiting := t.cluster.keys[w.Pod], t.orphans.waiting()
	if k := (orphanKey{0, pod.Namespace, pod.Name}); !w.Several && slices.Contains(waiting, k) {
		return t.orphans.next(k)
	}
	bySelector := slices.IndexFunc(waiting, orphanKey.isSelector)
	return bySelector >= 0 && t.orphans.next(waiting[bySelector])
}
