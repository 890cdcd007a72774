package sim

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/correlate"
)

// Events returns the events in a namespace, ordered by first occurrence. An empty namespace means
// all namespaces. Unlike in Kubernetes, events do not expire unless [Config.EventTTL] is set.
func (c *Cluster) Events(namespace string) []jobsim.Event {
	return slices.Collect(c.EventsWhere(namespace, nil))
}

// EventsOn is like [Cluster.Events], but returns only the events about the named object. It
// includes events about earlier objects with the same kind and name. Its cost depends mainly on the
// number of events that it returns.
func (c *Cluster) EventsOn(kind, namespace, name string) []jobsim.Event {
	namespace = cmp.Or(namespace, DefaultNamespace)
	return slices.Collect(c.EventsWhere(namespace, func(e *jobsim.Event) bool {
		return e.InvolvedObject.Name == name && e.Namespace == namespace && e.InvolvedObject.Kind == kind
	}))
}

// EventsWhere is like [Cluster.Events], but yields only the events for which the filter function
// returns true. If the filter is nil, it yields all events.
//
// To keep filtering cheap, the function receives a partial event that has no name, message,
// timestamps or involved object UID. It must not modify or retain that event.
func (c *Cluster) EventsWhere(namespace string, wanted func(*jobsim.Event) bool) iter.Seq[jobsim.Event] {
	c = c.orZero()
	return func(yield func(jobsim.Event) bool) {
		var outline jobsim.Event
		for n, chunk := range c.recorder.chunks {
			for i := 0; chunk != nil && i < len(chunk.records); i++ {
				e := chunk.at(i)
				outline = e.outline()
				isThere := (namespace == "" || namespace == outline.Namespace) && !c.recorder.expired(e.last, c.now)
				if isThere && (wanted == nil || wanted(&outline)) && !yield(c.event(&e, n*chunkSize+i+1)) {
					return
				}
			}
		}
	}
}

// outline has the fields of an event that cost next to nothing.
func (e *eventRecord) outline() jobsim.Event {
	event := jobsim.Event{TypeMeta: jobsim.TypeMeta{APIVersion: "v1", Kind: KindEvent}}
	about := e.about.of.identity()
	event.Namespace, event.Type, event.Reason, event.Count = about.namespace, e.note.Type, e.note.Reason, e.count
	event.InvolvedObject = jobsim.ObjectReference{
		APIVersion: about.kind.apiVersion, Kind: about.kind.name, Namespace: about.namespace, Name: about.name, FieldPath: e.note.FieldPath,
	}
	event.Source = jobsim.EventSource{Component: string(e.source)}
	if e.source == ComponentKubelet {
		event.Source.Host = about.node
	}
	event.ReportingController, event.ReportingInstance = event.Source.Component, event.Source.Host
	if strings.HasPrefix(e.note.Message, correlate.CombinedPrefix) {
		// client-go's EventAggregator makes an event of its own, without them.
		event.ReportingController, event.ReportingInstance = "", ""
	}
	return event
}

// event is the event of an index as the API server has it.
func (c *Cluster) event(e *eventRecord, index int) jobsim.Event {
	event := e.outline()
	event.Name = c.eventName(e, index)
	event.Message = strings.Replace(e.note.Message, objectName, event.Namespace+"/"+event.InvolvedObject.Name, 1)
	event.FirstTimestamp, event.LastTimestamp = apitime.Whole(c.cfg.Start.Add(e.first)), apitime.Whole(c.cfg.Start.Add(e.last))
	event.CreationTimestamp = event.FirstTimestamp
	if e.source != ComponentTaintEviction { // which has only the name of the pod (upstream: emitPodDeletionEvent)
		event.InvolvedObject.UID = e.about.of.uid()
	}
	return event
}
