package diagnosis

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
)

// This file finds why an exported pod had to wait for a node.

// maxRepeats limits how many occurrences of one event are considered.
const maxRepeats = 100

// mainRejection returns the FailedScheduling event that best explains a pod's wait for a node, or nil if there
// is none. bound is when the pod got a node, or zero if it got none.
//
// The scheduler's message changes with the cluster. If the pod got no node, the latest message says why.
// Otherwise the result has the message that held for the longest time.
func mainRejection(events eventList, bound time.Time) *jobsim.Event {
	rejections := events.ofKind(Unschedulable)
	if len(rejections) == 0 {
		return nil
	}
	main := rejections[len(rejections)-1]
	if bound.IsZero() || len(rejections) == 1 {
		return main
	}
	keys := map[*jobsim.Event]string{} // equal for messages that differ only in their counts of nodes
	for _, e := range rejections {
		keys[e] = Finding{Cause: Cause{Kind: Unschedulable, Message: schedulerVerdict(e.Message)}}.MessageKey()
	}
	held, until := map[string]time.Duration{}, bound
	for _, o := range slices.Backward(occurrencesOf(rejections)) {
		held[keys[o.event]] += max(0, until.Sub(o.at))
		until = o.at
	}
	for _, e := range slices.Backward(rejections) {
		if held[keys[e]] > held[keys[main]] {
			main = e
		}
	}
	return main
}

// An occurrence is one time at which an event was reported.
type occurrence struct {
	event *jobsim.Event
	at    time.Time
}

// occurrencesOf returns the occurrences of the events, in order. An event has only the times of its first
// and last occurrence, so the others are spread evenly between them.
func occurrencesOf(events eventList) (list []occurrence) {
	for _, e := range events {
		repeats := time.Duration(min(e.Count-1, maxRepeats))
		interval := e.LastTimestamp.Sub(e.FirstTimestamp) / max(1, repeats)
		for i := range repeats + 1 {
			list = append(list, occurrence{event: e, at: e.FirstTimestamp.Add(i * interval)})
		}
	}
	slices.SortStableFunc(list, func(a, b occurrence) int { return a.at.Compare(b.at) })
	return list
}
