// Package share lets pods share the equal parts of their statuses and events instead of each
// holding a copy. This saves memory, because in a Job with many pods most parts are equal.
package share

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// Pool interns the parts of pod statuses and events by caching the most recent values. Its
// interning methods return a value equal to their argument. The result may be shared and must not
// be modified. The argument may be on the stack, or in a scratch buffer from one of the Room
// methods. A nil *Pool shares nothing, and the zero Pool is ready for use. A Pool is not safe for
// concurrent use.
type Pool struct {
	conditions recent[[]pod.Condition]
	containers recent[[]pod.ContainerStatus]
	events     recent[[]jobsim.EventNote]
	reasons    recent[[]jobsim.Reason]
	ends       recent[*pod.ContainerStateTerminated]
	runs       recent[*pod.ContainerStateRunning]
	times      recent[*time.Time]
	texts      recent[string]

	containerRoom []pod.ContainerStatus
	eventRoom     [8]jobsim.EventNote
	reasonRoom    [2]jobsim.Reason
}

// recent is a small cache of the latest values, newest first. A few entries are enough, because
// pods that start or end together are processed consecutively.
type recent[T any] struct {
	values [8]T
	size   int // how many of the values are set
}

// add inserts v at the front and returns it. If the cache is full, the oldest value is dropped.
func (r *recent[T]) add(v T) T {
	copy(r.values[1:], r.values[:])
	r.values[0] = v
	r.size = min(r.size+1, len(r.values))
	return v
}

func (r *recent[T]) known() []T { return r.values[:r.size] }

// ContainerRoom returns a scratch buffer for the statuses of the containers with indexes in [from,
// to). The buffer is valid until the next call with an overlapping range.
func (p *Pool) ContainerRoom(from, to int) []pod.ContainerStatus {
	if p == nil {
		return make([]pod.ContainerStatus, to-from)
	}
	if len(p.containerRoom) < to {
		p.containerRoom = make([]pod.ContainerStatus, to)
	}
	return p.containerRoom[from:to:to]
}

// EventRoom returns an empty scratch buffer for events. It is valid until the next call.
func (p *Pool) EventRoom() []jobsim.EventNote {
	if p == nil {
		return nil
	}
	return p.eventRoom[:0]
}

// ReasonRoom returns an empty scratch buffer for reasons. It is valid until the next call.
func (p *Pool) ReasonRoom() []jobsim.Reason {
	if p == nil {
		return nil
	}
	return p.reasonRoom[:0]
}

// Events returns a shared slice equal to fresh. The result may be nil if fresh is empty.
func (p *Pool) Events(fresh []jobsim.EventNote) []jobsim.EventNote {
	if p == nil {
		return fresh
	}
	return sharedSlice(&p.events, fresh)
}

// Reasons returns a shared slice equal to fresh. The result may be nil if fresh is empty.
func (p *Pool) Reasons(fresh []jobsim.Reason) []jobsim.Reason {
	if p == nil {
		return fresh
	}
	return sharedSlice(&p.reasons, fresh)
}

func sharedSlice[T comparable](r *recent[[]T], fresh []T) []T {
	if len(fresh) == 0 {
		return nil
	}
	for _, known := range r.known() {
		if slices.Equal(known, fresh) {
			return known
		}
	}
	return r.add(clone(fresh))
}

// Containers returns a shared slice of container statuses equal to fresh.
func (p *Pool) Containers(fresh []pod.ContainerStatus) []pod.ContainerStatus {
	if p == nil {
		return fresh
	}
	for _, known := range p.containers.known() {
		if SameContainers(known, fresh) {
			return known
		}
	}
	return p.containers.add(clone(fresh))
}

// Conditions returns a shared slice of pod conditions equal to fresh.
func (p *Pool) Conditions(fresh []pod.Condition) []pod.Condition {
	if p == nil {
		return clone(fresh)
	}
	for _, known := range p.conditions.known() {
		if SameConditions(known, fresh) {
			return known
		}
	}
	return p.conditions.add(clone(fresh))
}

// Terminated returns a shared copy of a container's terminated state.
func (p *Pool) Terminated(end *pod.ContainerStateTerminated) *pod.ContainerStateTerminated {
	if p == nil {
		return new(*end)
	}
	for _, known := range p.ends.known() {
		if SameTerminated(known, end) {
			return known
		}
	}
	return p.ends.add(new(*end))
}

// RunningSince returns a shared running state for a container that started at t.
func (p *Pool) RunningSince(t time.Time) *pod.ContainerStateRunning {
	if p == nil {
		return &pod.ContainerStateRunning{StartedAt: t}
	}
	for _, known := range p.runs.known() {
		if SameTime(known.StartedAt, t) {
			return known
		}
	}
	return p.runs.add(new(pod.ContainerStateRunning{StartedAt: t}))
}

// Time returns a shared pointer to a time equal to t.
func (p *Pool) Time(t time.Time) *time.Time {
	if p == nil {
		return new(t)
	}
	for _, known := range p.times.known() {
		if SameTime(*known, t) {
			return known
		}
	}
	return p.times.add(new(t))
}

// Text returns b as a shared string.
func (p *Pool) Text(b []byte) string {
	if p == nil {
		return string(b)
	}
	for _, known := range p.texts.known() {
		if known == string(b) {
			return known
		}
	}
	return p.texts.add(string(b))
}

// clone returns a copy of the slice with no spare capacity.
func clone[T any](from []T) []T {
	to := make([]T, len(from))
	copy(to, from)
	return to
}
