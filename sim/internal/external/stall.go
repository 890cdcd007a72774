package external

import (
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/loop"
)

// progress tracks when something other than polling last happened.
type progress struct {
	at time.Duration
	// polled is true if the current step is an alarm or a round.
	polled bool
	// idle is true if no other task was pending at the latest round. A task that follows such a round,
	// such as the Job sync after SetReason, is an effect of the polling.
	idle bool
}

// noteProgress records that a scheduler has bound a pod or is told of a change.
func (h *Hub) noteProgress() {
	h.progress.at = h.opts.Loop.Elapsed()
	h.progress.idle = false
}

// StepDone must be called after each step of the loop. Any task besides polling counts as progress,
// because a scheduler may read its effect in the next round without being told of it.
func (h *Hub) StepDone() {
	if h == nil {
		return
	}
	isPolling := h.progress.polled || h.progress.idle
	if !isPolling {
		h.noteProgress()
	}
	h.progress.polled = false
}

// Stalled reports whether nothing but the polling of schedulers is left to happen. If so, since is
// the latest time at which something else happened.
func (h *Hub) Stalled() (since time.Duration, stalled bool) {
	if h == nil || !h.onlyPolling() {
		return 0, false
	}
	_, willPoll := h.NextRound()
	return h.progress.at, willPoll
}

// onlyPolling reports whether pods wait and no pending task besides the rounds can change anything.
func (h *Hub) onlyPolling() bool {
	if len(h.waiting) == 0 {
		return false
	}
	for e := range h.opts.Loop.Pending {
		if h.leadsToRound(e) {
			continue
		}
		if e.Prospect() == loop.Unknown { // the task may change something
			return false
		}
	}
	return true
}

// NextRound returns the time of the next round, and whether one has been requested.
func (h *Hub) NextRound() (at time.Duration, ok bool) {
	if h.due {
		return h.opts.Loop.Elapsed(), true
	}
	for _, r := range h.rounds {
		for alarm := range r.alarms {
			if !ok || alarm < at {
				at = alarm
				ok = true
			}
		}
	}
	return at, ok
}

// leadsToRound reports whether the entry is a round, or an alarm that requests a round.
func (h *Hub) leadsToRound(e *loop.Entry) bool {
	_, isAlarm := e.Task.(*Round)
	isRound := e.Task == loop.Task(h)
	return isAlarm || isRound
}

// Unplaced returns the oldest waiting pod for which a scheduler in Go has given a reason, or else the
// oldest pod that waits for such a scheduler. It returns nil if there is none.
func (h *Hub) Unplaced() (oldest *pod.Pod) {
	for row := range h.opts.Pods.All("") { // all namespaces, oldest first
		if !h.waiting[row] {
			continue
		}
		p := row.Get()
		if h.roundOf(p) == nil {
			continue
		}
		scheduled := p.Status.Condition(pod.Scheduled)
		if scheduled != nil && scheduled.Reason == reasonUnschedulable {
			return p
		}
		if oldest == nil {
			oldest = p
		}
	}
	return oldest
}
