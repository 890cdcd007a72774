package kube

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// dispatcher decides which controller runs next, and when. In a real cluster, a sync races with pod changes, user
// actions and garbage collection. Here a sync starts only when the dispatcher releases a key from the controller's work
// queue. The dispatcher does so only while all other goroutines are blocked, which makes runs deterministic.
//
// By default, each instant runs its scheduled tasks, then the controllers, then the reactions to those tasks, such as
// garbage collection after a Job is deleted. If follow was called, the controllers run in jobsim's order.
type dispatcher struct {
	cluster *cluster
	// jobs and orphans are the Job controller's work queues of Jobs and of orphaned pods. cronJobs is the CronJob
	// controller's queue, or nil if that controller never ran. expired is the TTL-after-finished controller's queue.
	jobs     *manualQueue[string]
	orphans  orphanQueue
	cronJobs *manualQueue[string]
	expired  *manualQueue[string]

	// work lists, in order, the syncs and orphaned pod cleanups from jobsim's run that Kubernetes' controllers have yet
	// to repeat. syncs is the set of all syncs in that run. Both are nil if the test does not force jobsim's order.
	work  []scenario.Work
	syncs map[syncing]bool
	// actionsSync means that a jobsim sync at the time of a user action is attributed to the action, not to a requeue.
	actionsSync bool
	// listed holds the pods that jobsim's Job controller saw, in order, in the sync that Kubernetes is now repeating.
	// It is nil if jobsim had no matching sync.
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

// follow makes Kubernetes' controllers repeat the given syncs and orphaned pod cleanups from jobsim's run, in order.
// Each starts as soon as the changes that preceded it in jobsim's run have also happened in this run, without waiting
// for later pod changes. Queued keys that jobsim did not process at that time are processed last.
func (t *dispatcher) follow(work []scenario.Work) {
	t.work = work
	t.syncs = map[syncing]bool{}
	for _, w := range work {
		t.syncs[syncing{at: w.At, of: w.Sort, key: w.Key}] = true
	}
}

// isBefore returns a function that resolves a work queue race the way jobsim did, or nil if jobsim's syncs are unknown.
// The race is an AddAfter call just as the key's earlier delay expires. The function drops the new delay (returns true)
// if jobsim had no sync at the delay's end, or if t.actionsSync is set and a user action explains that sync.
func (t *dispatcher) isBefore(of scenario.Sort) func(string, time.Time) bool {
	if t.syncs == nil {
		return nil
	}
	return func(key string, end time.Time) bool {
		at := end.Sub(t.cluster.start)
		isActed := t.actionsSync && slices.ContainsFunc(t.cluster.scenario.Actions, func(a scenario.Action) bool { return a.At == at })
		return !t.syncs[syncing{at: at, of: of, key: key}] || isActed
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

// nextRecorded lets a controller process the queued key that jobsim processed next in its own run, and reports whether
// a key was processed. It returns false if a change that came first in jobsim, such as a pod update, is still to run.
func (t *dispatcher) nextRecorded() bool {
	now := t.cluster.now()
	isMore := t.cluster.taskQueue.hasDue() || len(t.expired.waiting()) > 0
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

// sync lets Kubernetes' Job controller sync the Job with the given key, and reports whether the controller took it. The
// slice listed holds the pods that jobsim's controller saw in the matching sync, or is nil if there was none.
func (t *dispatcher) sync(key string, listed []scenario.Identity) bool {
	t.listed = listed
	return t.jobs.next(key)
}

// syncDeletedJob lets the Job controller sync a deleted Job, and reports whether it did. It picks a queued key that
// jobsim logged no sync for at this time, because jobsim does not log syncs of deleted Jobs. As in jobsim, the sync
// must run before the finalizers of the Job's orphaned pods are removed. A later sync would fail, because the informer
// cache would not show the removals yet.
func (t *dispatcher) syncDeletedJob(now time.Duration) bool {
	if !slices.ContainsFunc(t.orphans.waiting(), orphanKey.isSelector) {
		return false
	}
	waiting := t.jobs.waiting()
	i := slices.IndexFunc(waiting, func(key string) bool { return !t.syncs[syncing{at: now, of: scenario.SyncJob, key: key}] })
	return i >= 0 && t.sync(waiting[i], nil)
}

// expire lets the TTL-after-finished controller process its oldest key, and reports whether it did. It returns false if
// a task such as a kubelet sync must run first. Unlike the others, this controller need not follow jobsim's sync order.
func (t *dispatcher) expire() bool { return !t.cluster.taskQueue.goesFirst() && t.expired.serve() }

// begin makes a Kubernetes controller repeat w, a sync or a cleanup of orphaned pods from jobsim's run of the same
// test. It returns false if the matching key is not in the controller's work queue.
func (t *dispatcher) begin(w scenario.Work) bool {
	switch w.Sort {
	case scenario.SyncJob:
		return slices.Contains(t.jobs.waiting(), w.Key) && t.sync(w.Key, w.Listed)
	case scenario.SyncCronJob:
		return slices.Contains(t.cronJobs.waiting(), w.Key) && t.cronJobs.next(w.Key)
	}
	pod := t.cluster.keys[w.Pod]
	waiting := t.orphans.waiting()
	if k := (orphanKey{kind: 0, namespace: pod.Namespace, value: pod.Name}); !w.Several && slices.Contains(waiting, k) {
		return t.orphans.next(k)
	}
	bySelector := slices.IndexFunc(waiting, func(k orphanKey) bool { return k.isSelector() && t.maySelect(k, pod) })
	return bySelector >= 0 && t.orphans.next(waiting[bySelector])
}

// maySelect reports whether the selector in k matches the pod. It also returns true if the pod is gone, because the
// controller's cache may still hold it.
func (t *dispatcher) maySelect(k orphanKey, pod key) bool {
	selector, err := labels.Parse(k.value)
	must(err)
	server := t.cluster.server
	server.mu.Lock()
	defer server.mu.Unlock()
	stored, err := server.pods.get(pod)
	return err != nil || k.namespace == pod.Namespace && selector.Matches(labels.Set(stored.GetLabels()))
}
