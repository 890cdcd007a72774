package events

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/correlate"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Select yields the events in a namespace for which filter returns true, ordered by first occurrence. An empty
// namespace means all namespaces, and a nil filter accepts every event. The filter receives a partial event;
// see sim.Cluster.EventsWhere.
func (rec *Recorder) Select(namespace string, filter func(*jobsim.Event) bool, yield func(jobsim.Event) bool) {
	var partial jobsim.Event
	for n, c := range rec.chunks {
		for i := 0; c != nil && i < len(c.events); i++ {
			e := c.at(i)
			partial = e.partial()
			visible := (namespace == "" || namespace == partial.Namespace) && !rec.expired(e.last, rec.opts.Loop.Elapsed())
			if visible && (filter == nil || filter(&partial)) && !yield(rec.event(&e, ID(n*chunkSize+i+1))) {
				return
			}
		}
	}
}

// An index lists the events about the objects of one kind, up to the event latest.
type index struct {
	byObject map[store.Key][]ID
	latest   ID
}

// On returns the events about all objects that have had the kind and key, ordered by first occurrence. It first
// brings the kind's index up to date, so a run in which nobody asks pays nothing for an index.
func (rec *Recorder) On(kind string, key store.Key) (list []jobsim.Event) {
	x := rec.indexes[kind]
	for x.latest+1 < rec.nextID() {
		x.latest++
		if c, i := rec.locate(x.latest); c != nil {
			if o := c.objects[c.events[i].object].object; o.Kind().Name == kind {
				field.Put(&x.byObject, o.Key(), append(x.byObject[o.Key()], x.latest))
			}
		}
	}
	field.Put(&rec.indexes, kind, x)
	for _, id := range x.byObject[key] {
		if rec.exists(id) {
			list = append(list, rec.Get(id))
		}
	}
	return list
}

// Get returns the event that was passed to [Options.OnWrite].
func (rec *Recorder) Get(id ID) jobsim.Event {
	e := rec.at(id)
	return rec.event(&e, id)
}

// partial converts e to a jobsim.Event, but sets only the fields that are cheap to compute.
func (e *record) partial() jobsim.Event {
	event := jobsim.Event{TypeMeta: Kind.TypeMeta()}
	kind, key := e.about.object.Kind(), e.about.object.Key()
	event.Namespace, event.Type, event.Reason, event.Count = key.Namespace, e.note.Type, e.note.Reason, e.count
	event.InvolvedObject = jobsim.ObjectReference{
		APIVersion: kind.APIVersion, Kind: kind.Name, Namespace: key.Namespace, Name: key.Name, FieldPath: e.note.FieldPath,
	}
	event.Source = jobsim.EventSource{Component: e.source.client.Name(), Host: e.sender().node}
	if !strings.HasPrefix(e.note.Message, correlate.CombinedPrefix) { // client-go's EventAggregator omits these
		event.ReportingController, event.ReportingInstance = event.Source.Component, event.Source.Host
	}
	return event
}

func (rec *Recorder) event(e *record, id ID) jobsim.Event {
	event, start := e.partial(), rec.opts.Loop.Start
	event.Name = rec.name(e, id)
	event.Message = strings.Replace(e.note.Message, ObjectName, event.Namespace+"/"+event.InvolvedObject.Name, 1)
	event.FirstTimestamp, event.LastTimestamp = apitime.Whole(start.Add(e.first)), apitime.Whole(start.Add(e.last))
	event.CreationTimestamp = event.FirstTimestamp
	if e.source.style != WithoutUID {
		event.InvolvedObject.UID = e.about.object.UID()
	}
	return event
}

func (rec *Recorder) name(e *record, id ID) string {
	return fmt.Sprintf("%s.%x", e.about.object.Key().Name, rec.opts.Loop.Start.Add(e.first).UnixNano()+int64(id))
}
