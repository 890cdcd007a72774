package events

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A Source reports the events of one component.
type Source struct {
	rec    *Recorder
	client *apiserver.Client
	style  Style
}

// A Style describes how a component's events differ from the usual ones.
type Style uint8

// These are the styles of event sources.
const (
	// Plain is the style of most controllers.
	Plain Style = iota
	// PerNode is the kubelet's style. Each node has its own sender, and events name their host.
	PerNode
	// Series is the scheduler's style. The count of a repeated warning is written with a delay.
	Series
	// WithoutUID is the taint eviction controller's style. It knows only the name of a pod
	// (upstream: emitPodDeletionEvent).
	WithoutUID
)

// Source returns a source that writes its events with the given client.
func (rec *Recorder) Source(client *apiserver.Client, style Style) *Source {
	return &Source{rec, client, style}
}

// Record records an event about an object.
func (s *Source) Record(r store.AnyRow, note jobsim.EventNote) {
	s.begin(r, nil)
	s.rec.current.own = note
	s.rec.submit()
}

// RecordShared is like Record for a note that many events share. The caller must not modify the
// note afterwards.
func (s *Source) RecordShared(r store.AnyRow, note *jobsim.EventNote) {
	s.begin(r, note)
	s.rec.submit()
}

func (s *Source) begin(r store.AnyRow, note *jobsim.EventNote) {
	w := &s.rec.current
	w.record, w.entry, w.id = record{about: s.rec.historyOf(r), source: s, note: note, first: s.rec.opts.Loop.Elapsed()}, nil, 0
}

// DropBacklog discards the events that a stopped controller has not been able to write.
func (s *Source) DropBacklog() { delete(s.rec.backlogs, sender{source: s}) }

// Forget keeps the source's later events about an object from counting as repeats of its earlier
// ones, as after a restart of the component.
func (s *Source) Forget(r store.AnyRow) {
	h := s.rec.historyOf(r)
	s.rec.trackRepeats(h)
	h.repeats.Forget(s.client.Name())
}

// ForgetAll is a cheaper form of Forget for an object about which only this source reports events.
func (s *Source) ForgetAll(r store.AnyRow) {
	h := s.rec.historyOf(r)
	*h = history{object: h.object}
}
