package external

import (
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/loop"
)

// progress tracks when something other than polling last happened.
type progress struct {
	at time.Duration
	// stepIsPoll is true if the loop's current step is Round.Fire or Hub.Fire.
	stepIsPoll bool
	// onlyPollingWasLeft is true if no other task was pending at the latest round. A task that follows
	// such a round, like the Job sync after SetReason, is an effect of the polling.
	onlyPollingWasLeft bool
}

// noteProgress records that the simulation has made progress now: a pod was bound, or something else
// happened besides the polling of schedulers. [Hub.Stalled] reports the time of the last progress.
func (h *Hub) noteProgress() {
	h.progress.at = h.opts.Loop.Elapsed()
	h.progress.onlyPollingWasLeft = false
}

// StepDone must be called after each step of the event loop, so that the Hub can detect schedulers that
// poll without making progress. Polling means waking up or calling a scheduler. Any other step counts as
// progress, because a scheduler may notice the step's effect in its next call.
func (h *Hub) StepDone() {
	if h == nil {
		return
	}
	// If only polling was left when the schedulers were last called, this step is just an effect of that call.
	isPolling := h.progress.stepIsPoll || h.progress.onlyPollingWasLeft
	if !isPolling {
		h.noteProgress()
	}
	h.progress.stepIsPoll = false
}

// Stalled reports whether the schedulers keep asking to be called again (with WakeAt) while pods wait and
// nothing else is left to happen. If so, since is the time of the last progress.
func (h *Hub) Stalled() (since time.Duration, stalled bool) {
	if h == nil || !h.isOnlyPollingLeft() {
		return 0, false
	}
	_, willPoll := h.NextRound()
	return h.progress.at, willPoll
}

// isOnlyPollingLeft reports whether pods wait for an external scheduler, and no pending task can change the
// cluster, apart from calls of schedulers. The schedulers then poll a cluster that stays the same.
func (h *Hub) isOnlyPollingLeft() bool {
	if len(h.waiting) == 0 {
		return false
	}
	for e := range h.opts.Loop.Pending {
		if h.leadsToSchedulerCall(e) {
			continue
		}
		if e.Prospect() == loop.Unknown { // the task may still change the cluster
			return false
		}
	}
	return true
}

// NextRound returns the time at which a scheduler is next called. It reports false if no call is
// pending.
func (h *Hub) NextRound() (at time.Duration, ok bool) {
	if h.isCallPending {
		return h.opts.Loop.Elapsed(), true
	}
	for _, r := range h.goSchedulers {
		for wakeTime := range r.wakeTimes {
			if !ok || wakeTime < at {
				at = wakeTime
				ok = true
			}
		}
	}
	return at, ok
}

// leadsToSchedulerCall reports whether the pending task e results in a call of a scheduler, either directly or
// as a wake-up that the scheduler has set with WakeAt.
func (h *Hub) leadsToSchedulerCall(e *loop.Entry) bool {
	_, isWakeAt := e.Task.(*Round)   // the task is Round.Fire
	isCall := e.Task == loop.Task(h) // the task is Hub.Fire
	return isWakeAt || isCall
}

// Unplaced returns a waiting pod to show to the user if a scheduler makes no progress. It considers only
// the pods of schedulers that were registered with Add. It returns the oldest pod that is marked as
// unschedulable, or else the oldest pod, or nil if no pod waits.
func (h *Hub) Unplaced() (oldest *pod.Pod) {
	for row := range h.opts.Pods.All("") { // all namespaces, oldest first
		if !h.waiting[row] {
			continue
		}
		p := row.Get()
		if h.goSchedulerOf(p) == nil {
			continue
		}
		scheduled := p.Status.Condition(pod.Scheduled)
		if scheduled != nil && scheduled.Reason == reasonUnschedulable {
			return p // the scheduler has called SetReason
		}
		if oldest == nil {
			oldest = p
		}
	}
	return oldest
}
