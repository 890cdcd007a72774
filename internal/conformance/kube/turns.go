package kube

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// turns says which controller begins something, and when. At one moment pods change,
// users act and the garbage collector deletes, and a sync may begin before, between or
// after: any of these may occur in a cluster. Controllers begin something when the gates
// of their queues give out a key, and only while all else rests. So a run goes the same
// way each time it is played.
//
// By default controllers wait for what was planned for the moment, and go before what
// follows from it, such as what the garbage collector does when a Job is deleted. Or
// they follow those of jobsim, see follow.
type turns struct {
	agenda *agenda
	start  time.Time
	// jobs and orphans are the queues of the Job controller that runs, cronJobs that of
	// the CronJob controller, nil: it never ran, and expired that of the TTL controller.
	jobs     *gate[string]
	orphans  orphanQueue
	cronJobs *gate[string]
	expired  *gate[string]
	// first chooses among Jobs that are due, at least one.
	first func([]string) string

	// work is what is still to be followed, and syncs when each object was synced there;
	// nil: nothing is followed.
	work  []scenario.Work
	syncs map[syncing]bool
	// isActed reports whether an action was the cause of what was synced at a moment.
	isActed func(time.Duration) bool
	// missing is cluster.missing.
	missing func(scenario.Work) (entries []scenario.Entry, isEarly bool)
	// listed are the pods that were listed there for the sync that runs; nil: it follows none.
	listed []scenario.Identity
	// pod is the key of a pod.
	pod func(scenario.Identity) key
}

// orphanKey is a key of the queue of orphans, with the fields of upstream's type
// orphanPodKey.
type orphanKey struct {
	kind             int // 0: value is the name of a pod; 1: a selector
	namespace, value string
}

func (k orphanKey) isSelector() bool { return k.kind != 0 }

// orphanQueue is a gate of the queue of orphans.
type orphanQueue interface {
	waiting() []orphanKey
	next(orphanKey) bool
	serve() bool
}

// syncing is the sync of an object at a moment.
type syncing struct {
	at  time.Duration
	of  scenario.Sort
	key string
}

// follow makes the controllers do their work in the order in which those of jobsim did
// it. Work waits for what had happened there when it began, and for no pod that changed only
// afterwards. What was not done there at that moment, they do last.
func (t *turns) follow(work []scenario.Work) {
	t.work, t.syncs = work, map[syncing]bool{}
	for _, w := range work {
		t.syncs[syncing{w.At, w.Sort, w.Key}] = true
	}
}

// isBefore returns a function that reports whether no delay of an object of the sort ended
// at a moment: it was not synced then, or for another reason; nil: nothing is followed.
func (t *turns) isBefore(of scenario.Sort) func(string, time.Time) bool {
	if t.syncs == nil {
		return nil
	}
	return func(key string, end time.Time) bool {
		at := end.Sub(t.start)
		return !t.syncs[syncing{at, of, key}] || t.isActed(at)
	}
}

// next lets a controller begin something, if it is its turn. It reports whether one did.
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

// isWaiting reports whether a controller that follows another has something to do.
func (t *turns) isWaiting() bool {
	return len(t.jobs.waiting())+len(t.orphans.waiting())+len(t.cronJobs.waiting()) > 0
}

// nextOfWork is next for controllers that follow others.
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
		case isMore: // it may be asked for yet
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

// sync lets the Job controller take up a key, for which the other side listed these pods.
func (t *turns) sync(key string, listed []scenario.Identity) bool {
	t.listed = listed
	return t.jobs.next(key)
}

// syncWhatIsGone lets the Job controller take up the key of a Job whose pods are about to be released by
// its selector, if the other side made no plan for it. There the key came first, too, but a sync that finds no Job
// is not noted. After the releases it would fail, since the cache does not show them yet.
func (t *turns) syncWhatIsGone(now time.Duration) bool {
	if !slices.ContainsFunc(t.orphans.waiting(), orphanKey.isSelector) {
		return false
	}
	waiting := t.jobs.waiting()
	i := slices.IndexFunc(waiting, func(key string) bool { return !t.syncs[syncing{now, scenario.SyncJob, key}] })
	return i >= 0 && t.sync(waiting[i], nil)
}

// expire lets the TTL controller go on, which follows no other.
func (t *turns) expire() bool { return !t.agenda.goesFirst() && t.expired.serve() }

// begin lets a controller begin a piece of work, if that waits.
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
