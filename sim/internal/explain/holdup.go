package explain

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file counts and describes holdups. A holdup kept a container from starting for a while.

// minHoldup is the shortest wait that counts as a holdup.
const minHoldup = time.Second

// addHoldups counts what kept the pod's containers from starting between two times. It reports whether anything did.
func (t *tally) addHoldups(h *history.Pod, from, to time.Time) (found bool) {
	if to.Sub(from) < minHoldup { // this is true of most pods, and saves dividing their time
		return false
	}
	for _, share := range history.Divide(h.Phases(to), from, to) {
		if cause, ok := diagnosis.Holdup(h, share.Activity); ok && share.Time >= minHoldup {
			e := t.add(worded(holdup, cause), h, 1)
			e.longest = max(e.longest, share.Time)
			found = true
		}
	}
	return found
}

func (w *writer) sayHoldup(e *entry) {
	subject := e.subject()
	if w.Cut && !w.knowsAllWaits && e.count > 1 { // the waits of later pods are not recorded
		subject = "at least " + subject
	}
	w.say("%s waited %s%s %s", subject, pick(e.count, "", "up to "), duration(e.longest), e)
}

// sayLaterHoldups adds a sentence about a holdup that lasted after another container of the pod had started.
func (w *writer) sayLaterHoldups() {
	if w.omitsRules || w.Cut {
		return
	}
	var holdups tally
	for _, h := range w.Pods {
		firstStart := h.FirstStart()
		for i, c := range h.Containers {
			startedLater := len(c.Runs) > 0 && c.Runs[0].Started.After(firstStart)
			if startedLater && holdups.addHoldups(h.Only(i), firstStart, c.Runs[0].Started) {
				break // count each pod once
			}
		}
	}
	w.each(slices.DeleteFunc(holdups, w.isSaidElsewhere), 1, w.sayHoldup)
}

// isSaidElsewhere reports whether another sentence names the cause of a later holdup.
func (w *writer) isSaidElsewhere(later entry) bool {
	others, _ := w.counted.holdups.top(1)
	if c := w.decision(); c != nil && c.Reason == job.ReasonDeadlineExceeded {
		others = append(others, w.endedPods()...)
	}
	return slices.ContainsFunc(slices.Concat(others, w.states, w.deletedWithJob), func(e entry) bool {
		isSameWait := e.cause.Kind == later.cause.Kind && e.cause.Container == later.cause.Container
		return isSameWait || e.text == later.text
	})
}
