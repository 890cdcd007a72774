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
	"github.com/jobsim/jobsim/internal/k8s/uuid"
	"github.com/jobsim/jobsim/pod"
)

// Record is what one pod does not have in common with its model. Its size is that of a
// class of Go's allocator.
type Record struct {
	model *model
	times *moments // pods that went the same way at the same time share them
	name  string
	uid   [16]byte
}

// moments are different times, in seconds since the creation of the model.
type moments [maxTimes]int32

// maxTimes is how many different times a pod of a Record has at most.
const maxTimes = 6

// model is a pod to which others are alike. The pod and the positions are never changed.
type model struct {
	pod pod.Pod
	// others is for a pod with a completion index; nil: it has none.
	others *others
	// positions are those in Record.times of each time of the pod, in the order of timesOf.
	positions []uint8
	// latest has the times of the last pod matched. A pod that was created at the same time and has
	// the same lists has them too, and most pods go the same way at the same time as the one before.
	latest struct {
		created time.Time
		status  pod.Status
		times   *moments
	}
}

// Records makes Records. The zero value is ready for use.
type Records struct {
	models map[origin]*models
	times  []*time.Time
}

// origin is what pods that are alike have in common for certain.
type origin struct {
	template *pod.Container // the first one
	node     string
}

// models are the latest ones of an origin that were of use, the newest first.
type models [8]*model

// Limit forgets all models if they are of more origins than that.
func (s *Records) Limit(origins int) {
	if len(s.models) > origins {
		s.models = nil
	}
}

// of returns the models for a pod.
func (s *Records) of(p *pod.Pod) *models {
	from := origin{node: p.Spec.NodeName}
	if len(p.Spec.Containers) > 0 {
		from.template = &p.Spec.Containers[0]
	}
	known := s.models[from]
	if known == nil {
		if s.models == nil {
			s.models = map[origin]*models{}
		}
		known = new(models)
		s.models[from] = known
	}
	return known
}

// Of returns the record of a pod, whose maps, lists and pointers must not be written to
// from then on; nil: it is like none of the pods that were given before it, and may
// itself become a model.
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
		if times := s.timesBy(m, p); times != nil {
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

// timesBy returns the times of a pod as a Record of the model has them; nil: the pod is not like it.
func (s *Records) timesBy(m *model, p *pod.Pod) *moments {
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

// newModel returns the pod as a model; nil: it has too many times.
func newModel(p *pod.Pod, times []*time.Time) *model {
	m := &model{pod: *p, others: othersOf(p), positions: make([]uint8, len(times))}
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

// take returns the times of a pod as a Record has them; false: those that are equal in the
// model are not, or one of them is none of the API.
func (m *model) take(times []*time.Time) (taken moments, ok bool) {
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

// noTime stands for the zero time.
const noTime = math.MinInt32

// secondsTo returns the time as a Record has it. Where that cannot be, it returns another one.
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

// Name and UID return those of the pod.
func (r *Record) Name() string { return r.name }

// UID returns that of the pod; see Name.
func (r *Record) UID() jobsim.UID { return jobsim.UID(uuid.Text(r.uid)) }

// Created returns the creation time of the pod, the first one of timesOf.
func (r *Record) Created() time.Time { return r.model.time(r.times[r.model.positions[0]]) }

// Model returns a pod that differs from that of the record in its name, UID, index and times alone. It
// must not be changed.
func (r *Record) Model() *pod.Pod { return &r.model.pod }

// Read makes p the pod of the record.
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

// timesOf appends the times of a pod that a Record keeps, in the order of its fields.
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
