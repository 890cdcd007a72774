// Package podrecord stores a terminated pod in 48 bytes, plus its name and timestamps. Pods that
// have the same template, node and history differ only in their names, UIDs and timestamps. A
// [Record] holds those fields, and a shared model holds the rest. The completion index is derived
// from the name. The package uses no other part of the cluster.
package podrecord

import (
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/uuid"
	"github.com/jobsim/jobsim/pod"
)

// A Record holds the fields in which one pod differs from its model. Its size matches a size class
// of Go's allocator.
type Record struct {
	model *model
	times *timestamps // may be shared by pods with identical timestamps
	name  string
	uid   [16]byte
}

// timestamps holds a pod's distinct timestamps, in seconds since its model pod was created.
type timestamps [maxTimes]int32

// maxTimes is the maximum number of distinct timestamps that a Record can hold.
const maxTimes = 6

// A model is a pod that supplies the shared fields for the Records of similar pods. Its pod and
// positions fields are immutable.
type model struct {
	pod pod.Pod
	// others holds the pod's labels and annotations without the completion index, or is nil if the
	// pod has no index.
	others *others
	// positions maps each of the pod's timestamps, in field order, to its index in Record.times.
	positions []uint8
	// latest caches the timestamps of the most recently matched pod. The next pod reuses them if it
	// has the same creation time and shares the same status lists, as most pods do.
	latest struct {
		created time.Time
		status  pod.Status
		times   *timestamps
	}
}

// Records creates a [Record] for each pod and keeps the models that they share. The zero value is
// ready for use.
type Records struct {
	models map[origin]*models
	times  []*time.Time
}

// An origin identifies a pod's template and node. Only pods with the same origin can share a model.
type origin struct {
	template *pod.Container // the first container, whose address identifies the template
	node     string
}

// models holds the recently used model pods for one template and node, most recent first.
type models [8]*model

// Limit forgets all models if the number of origins (pairs of template and node) exceeds origins.
func (s *Records) Limit(origins int) {
	if len(s.models) > origins {
		s.models = nil
	}
}

// of returns the model pods for p's template and node. It adds an empty list if there is none.
func (s *Records) of(p *pod.Pod) *models {
	from := origin{node: p.Spec.NodeName}
	if len(p.Spec.Containers) > 0 {
		from.template = &p.Spec.Containers[0]
	}
	known := s.models[from]
	if known == nil {
		known = new(models)
		field.Put(&s.models, from, known)
	}
	return known
}

// Of returns the record of a pod. The pod's maps, slices and pointers must not be modified
// afterwards. Of returns nil if the pod matches no model, in which case the pod may become a model
// itself.
func (s *Records) Of(p *pod.Pod) *Record {
	id, ok := uuid.Parse(string(p.UID))
	if !ok {
		return nil
	}
	known := s.of(p)
	for i, m := range known {
		if m == nil {
			break
		}
		if times := s.encodeIfMatches(m, p); times != nil {
			copy(known[1:], known[:i])
			known[0] = m
			return &Record{model: m, name: p.Name, uid: id, times: times}
		}
	}
	if m := newModel(p, timesOf(nil, p)); m != nil {
		copy(known[1:], known[:])
		known[0] = m
	}
	return nil
}

// encodeIfMatches returns the pod's timestamps encoded for a Record of the model m, or nil if the pod does
// not match m.
func (s *Records) encodeIfMatches(m *model, p *pod.Pod) *timestamps {
	latest := &m.latest
	switch {
	case !m.isLike(p):
		return nil
	case latest.times != nil && latest.created == p.CreationTimestamp && areSameLists(&latest.status, &p.Status):
		return latest.times
	case !areListsLike(&p.Status, &m.pod.Status):
		return nil
	}
	s.times = timesOf(s.times[:0], p)
	times, ok := m.take(s.times)
	if !ok {
		return nil
	}
	latest.created, latest.status, latest.times = p.CreationTimestamp, p.Status, new(times)
	return latest.times
}

// newModel returns a model made from the pod, or nil if the pod has more than maxTimes distinct
// timestamps.
func newModel(p *pod.Pod, times []*time.Time) *model {
	m := &model{pod: *p, others: sharedMetadataOf(p), positions: make([]uint8, len(times))}
	var different []time.Time
	for i, t := range times {
		position := slices.Index(different, *t)
		if position < 0 {
			position = len(different)
			different = append(different, *t)
		}
		m.positions[i] = uint8(position)
	}
	if len(different) > maxTimes {
		return nil
	}
	return m
}

// take encodes a pod's timestamps for a Record. ok is false if two timestamps are equal in the
// model but differ in the pod, or if a timestamp cannot be encoded exactly, as whole seconds in
// UTC.
func (m *model) take(times []*time.Time) (taken timestamps, ok bool) {
	known := 0
	for i, t := range times {
		position := int(m.positions[i])
		if position == known {
			taken[position] = m.secondsTo(*t)
			known++
		}
		if m.time(taken[position]) != *t {
			return taken, false
		}
	}
	return taken, true
}

// noTime is the encoding of the zero time.Time.
const noTime = math.MinInt32

// secondsTo returns the whole seconds from the creation of the model's pod to t, or noTime if t is
// zero. The conversion can lose information, so the caller must check the result.
func (m *model) secondsTo(t time.Time) int32 {
	if t.IsZero() {
		return noTime
	}
	return int32(t.Unix() - m.pod.CreationTimestamp.Unix())
}

func (m *model) time(seconds int32) time.Time {
	if seconds == noTime {
		return time.Time{}
	}
	return time.Unix(m.pod.CreationTimestamp.Unix()+int64(seconds), 0).UTC()
}

// Name returns the pod's name.
func (r *Record) Name() string { return r.name }

// UID returns the pod's UID.
func (r *Record) UID() jobsim.UID { return jobsim.UID(uuid.Text(r.uid)) }

// Created returns the pod's creation time, which is the first timestamp that timesOf lists.
func (r *Record) Created() time.Time { return r.model.time(r.times[r.model.positions[0]]) }

// Model returns a pod that equals the recorded pod except for its name, UID, completion index and
// timestamps. The caller must not modify it.
func (r *Record) Model() *pod.Pod { return &r.model.pod }

// Read reconstructs the recorded pod in p.
func (r *Record) Read(p *pod.Pod) {
	*p = r.model.pod
	p.Name, p.UID = r.name, r.UID()
	if r.model.others != nil {
		setIndex(p)
	}
	p.Status.StartTime = copied(p.Status.StartTime)
	p.Status.Conditions = slices.Clone(p.Status.Conditions)
	p.Status.InitContainerStatuses = slices.Clone(p.Status.InitContainerStatuses)
	p.Status.ContainerStatuses = slices.Clone(p.Status.ContainerStatuses)
	for c := range p.Status.AllContainers() {
		for _, s := range [...]*pod.ContainerState{&c.State, &c.LastTerminationState} {
			s.Running, s.Terminated = copied(s.Running), copied(s.Terminated)
		}
	}
	var room [16]*time.Time
	for i, t := range timesOf(room[:0], p) {
		*t = r.model.time(r.times[r.model.positions[i]])
	}
}

func copied[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

// timesOf appends pointers to the pod's timestamps that a Record stores, in field order.
func timesOf(list []*time.Time, p *pod.Pod) []*time.Time {
	list = append(list, &p.CreationTimestamp)
	if p.Status.StartTime != nil {
		list = append(list, p.Status.StartTime)
	}
	for i := range p.Status.Conditions {
		list = append(list, &p.Status.Conditions[i].LastTransitionTime)
	}
	for _, containers := range [...][]pod.ContainerStatus{p.Status.InitContainerStatuses, p.Status.ContainerStatuses} {
		for i := range containers {
			list = timesOfState(list, &containers[i].State)
			list = timesOfState(list, &containers[i].LastTerminationState)
		}
	}
	return list
}

func timesOfState(list []*time.Time, s *pod.ContainerState) []*time.Time {
	if s.Running != nil {
		list = append(list, &s.Running.StartedAt)
	}
	if s.Terminated != nil {
		list = append(list, &s.Terminated.StartedAt, &s.Terminated.FinishedAt)
	}
	return list
}
