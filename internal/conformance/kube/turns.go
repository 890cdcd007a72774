package kube

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// turns decides which controller runs next, and when. In a real cluster, a sync may start before, between or
// after the pod changes, user actions and garbage collection of the same instant. Here a controller starts
// work only when its queue's gate hands out a key, which happens only while all other goroutines are blocked.
// That makes runs deterministic.
//
// By default, controllers run after the tasks scheduled for an instant and before the consequences of those
// tasks, such as garbage collection after a Job is deleted. After a call of follow, they run in jobsim's
// order.
type turns struct {
	agenda *agenda
	start  time.Time
	// jobs and orphans are the queues of the current Job controller. cronJobs is the CronJob controller's queue,
	// or nil if that controller never ran. expired is the TTL controller's queue.
	jobs     *gate[string]
	orphans  orphanQueue
	cronJobs *gate[string]
	expired  *gate[string]
	// first picks the Job to sync next from a non-empty list of queued keys.
	first func([]string) string

	// work is the part of jobsim's recorded work that has not been replayed yet. syncs is the set of all syncs
	// in the recording. Both are nil unless follow was called.
	work  []scenario.Work
	syncs map[syncing]bool
	// isActed reports whether the syncs at the given time are assumed to be caused by a scenario action.
	isActed func(time.Duration) bool
	// missing reports what must still happen before a piece of work may start. See cluster.missing.
	missing func(scenario.Work) (entries []scenario.Entry, isEarly bool)
	// listed holds the pods that jobsim listed for the current sync, or nil if the sync is not a replay.
	listed []scenario.Identity
	// pod returns the namespace and name of the pod with the given identity.
	pod func(scenario.Identity) key
}

// orphanKey is a key in the Job controller's orphan queue. It mirrors upstream's orphanPodKey.
type orphanKey struct {
	kind             int // 0 if value is a pod name, 1 if it is a selector
	namespace, value string
}

func (k orphanKey) isSelector() bool { return k.kind != 0 }

// orphanQueue is the Job controller's work queue of orphaned pods, as the test drives it. waiting lists the queued
// keys. next hands the given key to the controller and serve the oldest; both report whether they did.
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

// follow makes the controllers work in the order that jobsim recorded. Each piece of work waits for the
// changes that preceded it in jobsim, but not for later pod changes. Work that jobsim did not do at that
// instant runs last.
func (t *turns) follow(work []scenario.Work) {
	t.work, t.syncs = work, map[syncing]bool{}
	for _, w := range work {
		t.syncs[syncing{w.At, w.Sort, w.Key}] = true
	}
}

// isBefore returns the delays.isBefore function for a queue, or nil if follow was not called. The function
// reports whether jobsim had no requeue delay for key that expired at end: either jobsim did not sync key at
// that time, or a scenario action caused the sync.
func (t *turns) isBefore(of scenario.Sort) func(string, time.Time) bool {
	if t.syncs == nil {
		return nil
	}
	return func(key string, end time.Time) bool {
		at := end.Sub(t.start)
		return !t.syncs[syncing{at, of, key}] || t.isActed(at)
	}
}

// next lets one controller process one queued key, and reports whether it did. It returns false if no key is queued
// or if a task on the agenda must run first.
func (t *turns) next() bool {
	if t.syncs != nil && t.isWaiting() {
		return t.nextOfWork()
	}
	if t.agenda.goesFirst() {
		return false
	}
	if waiting := t.jobs.waiting(); len(waiting) > 0 {
		return t.sync(t.first(waiting), nil)
	}
	return t.orphans.serve() || t.cronJobs.serve() || t.expired.serve()
}

// isWaiting reports whether the Job controller or the CronJob controller has a queued key.
func (t *turns) isWaiting() bool {
	return len(t.jobs.waiting())+len(t.orphans.waiting())+len(t.cronJobs.waiting()) > 0
}

// nextOfWork is like next, but picks the key by the order in which jobsim's controllers worked (t.work).
func (t *turns) nextOfWork() bool {
	now, isMore := time.Since(t.start), t.agenda.hasDue() || len(t.expired.waiting()) > 0
	for ; len(t.work) > 0 && t.work[0].At <= now; t.work = t.work[1:] {
		w := t.work[0]
		if w.At < now {
			continue
		}
		missing, isEarly := t.missing(w)
		switch {
		case isMore && isEarly:
			t.agenda.postpone(func(of *worker) bool { return of.mayWaitFor(missing) })
			return t.expire()
		case w.Sort == scenario.ReleaseOrphan && t.syncWhatIsGone(now):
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
// jobsim listed for the same sync, or nil if the sync is not a replay.
func (t *turns) sync(key string, listed []scenario.Identity) bool {
	t.listed = listed
	return t.jobs.next(key)
}

// syncWhatIsGone syncs a deleted Job before its pods are released by selector, and reports whether it did.
// jobsim uses the same order, but does not record a sync that finds no Job, so this picks a queued key that
// has no recorded sync. After the releases the sync would fail, because the cache does not show them yet.
func (t *turns) syncWhatIsGone(now time.Duration) bool {
	if !slices.ContainsFunc(t.orphans.waiting(), orphanKey.isSelector) {
		return false
	}
	waiting := t.jobs.waiting()
	i := slices.IndexFunc(waiting, func(key string) bool { return !t.syncs[syncing{now, scenario.SyncJob, key}] })
	return i >= 0 && t.sync(waiting[i], nil)
}

// expire lets the TTL controller process its oldest key unless another scheduled task must run first, and
// reports whether it did. Unlike syncs, this work is not forced into the order that jobsim took.
func (t *turns) expire() bool { return !t.agenda.goesFirst() && t.expired.serve() }

// begin starts w, a sync or orphan release that jobsim recorded, if its key is queued. It reports whether it did.
func (t *turns) begin(w scenario.Work) bool {
	switch w.Sort {
	case scenario.SyncJob:
		return slices.Contains(t.jobs.waiting(), w.Key) && t.sync(w.Key, w.Listed)
	case scenario.SyncCronJob:
		return slices.Contains(t.cronJobs.waiting(), w.Key) && t.cronJobs.next(w.Key)
	}
	pod, waiting := t.pod(w.Pod), t.orphans.waiting()
	if k := (orphanKey{0, pod.Namespace, pod.Name}); !w.Several && slices.Contains(waiting, k) {
		return t.orphans.next(k)
	}
	bySelector := slices.IndexFunc(waiting, orphanKey.isSelector)
	return bySelector >= 0 && t.orphans.next(waiting[bySelector])
}
