package diagnosis

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file finds how many pods of an exported Job fit at once.

// A Limit says that a quota or the nodes have room for fewer pods than a Job wants, but for at least one.
type Limit struct {
	// Finding is the latest sign of the shortage. Its Kind is FailedCreate for a quota, and Unschedulable for the nodes.
	Finding
	// Pods is how many of the Job's pods fit at once.
	Pods int
}

// IsShortage reports whether the cause is a full quota or a lack of room on the nodes. Such a wait ends when
// another pod does.
func (c Cause) IsShortage() bool {
	switch c.Kind {
	case FailedCreate:
		return quotaIsFull(c.Message)
	case Unschedulable:
		return c.Message != "" && nodesAreFull(c.Message)
	}
	return false
}

// Limits returns the limits that the export shows. A limit is the largest number of pods that the Job has had
// at once since the latest sign of the shortage. The sign may be old, because repeated events are dropped.
func (s *Snapshot) Limits(now time.Time) []Limit {
	if Decision(&s.Job) != nil {
		return nil
	}
	return legible.Where([]Limit{s.quotaLimit(), s.nodeLimit(now)}, func(l Limit) bool { return 0 < l.Pods && l.Pods < s.wanted })
}

// quotaLimit returns the limit of the quota that last refused a pod, or zero if there is none.
func (s *Snapshot) quotaLimit() Limit {
	for _, e := range slices.Backward(s.events) {
		if e.Reason != "FailedCreate" {
			continue
		}
		cause := refusalIn(e)
		if !cause.IsShortage() {
			continue
		}
		spans := legible.Each(s.Pods, func(p SavedPod) span { return span{from: p.History.Created, until: p.History.Ended} })
		pods := max(mostAtOnce(spans, e.LastTimestamp), s.activePods())
		return Limit{Finding: Finding{Cause: cause}, Pods: pods}
	}
	return Limit{}
}

// nodeLimit returns the limit of the nodes, or zero if no pod has had to wait for room.
func (s *Snapshot) nodeLimit(now time.Time) Limit {
	sign, seen := s.latestLackOfRoom(now)
	if sign.Kind == "" {
		return Limit{}
	}
	var spans []span
	for _, p := range s.Pods {
		leavesNoRoom := p.NodeLost || p.Disruption.Kind == Preempted || p.Disruption.Kind != "" && mentionsCordon(sign.Message)
		if p.Spec.NodeName != "" && !leavesNoRoom {
			spans = append(spans, span{from: p.History.Bound, until: p.History.Ended})
		}
	}
	unexported := s.Missing.Active // the active pods that have a node, but are not in the export
	for _, g := range s.Gone {
		if g.Kind == Unschedulable && g.Deleted.IsZero() {
			unexported--
		}
	}
	return Limit{Finding: sign, Pods: mostAtOnce(spans, seen) + max(0, unexported)}
}

// latestLackOfRoom returns the latest sign that the nodes had no room for a pod of the Job, and the time of that sign.
func (s *Snapshot) latestLackOfRoom(now time.Time) (sign Finding, seen time.Time) {
	if s.Unexported.IsShortage() {
		return s.Unexported, now
	}
	for _, p := range s.Pods {
		if p.State.IsShortage() {
			return p.State, now
		}
		lastRejection := Cause{Kind: Unschedulable, Message: schedulerVerdict(p.events.ofKind(Unschedulable).latest().Message)}
		if bound := p.events.withReason("Scheduled").last(); lastRejection.IsShortage() && bound.After(seen) {
			sign = Finding{Cause: lastRejection, Pod: p.Name}
			seen = bound
		}
	}
	return sign, seen
}

// A span is the time in which a pod takes up room. until is zero if the pod has not ended.
type span struct{ from, until time.Time }

// mostAtOnce returns the largest number of spans that overlap at or after the given time. It looks back a
// little further, because a pod frees its room some seconds after its containers have exited.
func mostAtOnce(spans []span, since time.Time) (most int) {
	since = since.Add(-eventLag)
	var starts, ends []time.Time
	for _, s := range spans {
		if s.until.IsZero() || s.until.After(since) {
			starts = append(starts, history.Later(s.from, since))
			ends = append(ends, s.until)
		}
	}
	ends = slices.DeleteFunc(ends, time.Time.IsZero)
	slices.SortFunc(starts, time.Time.Compare)
	slices.SortFunc(ends, time.Time.Compare)
	ended := 0
	for i, start := range starts {
		for ended < len(ends) && !ends[ended].After(start) {
			ended++
		}
		most = max(most, i+1-ended)
	}
	return most
}
