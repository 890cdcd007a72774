package kube

import (
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// The API server shows each event in two API groups. Each group has its own table.
var (
	eventsResource   = corev1.SchemeGroupVersion.WithResource("events")
	eventsV1Resource = eventsv1.SchemeGroupVersion.WithResource("events")
)

func isEvents(gvr schema.GroupVersionResource) bool {
	return gvr == eventsResource || gvr == eventsV1Resource
}

// mirrorEventsV1 brings the Events in the API group events.k8s.io up to date with the core Events. The first call
// copies all core Events, and turns on the copying of later changes (see copyEvent).
func (k *Cluster) mirrorEventsV1() {
	core := k.currentTable(eventsResource)
	if k.copiesEvents {
		return
	}
	k.copiesEvents = true
	for _, row := range core.List(storage.Selector{}) {
		k.copyEvent(eventsResource, row.Key, row.Object, false)
	}
}

// copyEvent copies a change to a core Event to the API group events.k8s.io, or the reverse. The copy has the same
// resourceVersion. Changes to other resources are ignored.
func (k *Cluster) copyEvent(from schema.GroupVersionResource, at storage.Key, event func() object, deleted bool) {
	switch {
	case from == eventsResource && k.copiesEvents:
		k.table(eventsV1Resource).Put(at, func() object { return v1Event(typedAs[corev1.Event](event())) }, deleted)
	case from == eventsV1Resource && k.connected.Load():
		k.table(eventsResource).Put(at, func() object { return coreEvent(typedAs[eventsv1.Event](event())) }, deleted)
	}
}

// typedAs returns o as a T. A fake client may have stored it in unstructured form.
func typedAs[T any](o object) *T {
	typed, ok := any(o).(*T)
	if !ok {
		typed = new(T)
		_ = objects.Convert(o, typed) // fields that do not fit stay empty
	}
	return typed
}

// v1Event returns e as the API group events.k8s.io shows it.
func v1Event(e *corev1.Event) *eventsv1.Event {
	return &eventsv1.Event{
		ObjectMeta: e.ObjectMeta, Regarding: e.InvolvedObject, Related: e.Related,
		Type: e.Type, Reason: e.Reason, Note: e.Message, Action: e.Action,
		EventTime: e.EventTime, Series: (*eventsv1.EventSeries)(e.Series),
		ReportingController: e.ReportingController, ReportingInstance: e.ReportingInstance,
		DeprecatedSource: e.Source, DeprecatedCount: e.Count,
		DeprecatedFirstTimestamp: e.FirstTimestamp, DeprecatedLastTimestamp: e.LastTimestamp,
	}
}

// coreEvent returns e as the core API group shows it.
func coreEvent(e *eventsv1.Event) *corev1.Event {
	return &corev1.Event{
		ObjectMeta: e.ObjectMeta, InvolvedObject: e.Regarding, Related: e.Related,
		Type: e.Type, Reason: e.Reason, Message: e.Note, Action: e.Action,
		EventTime: e.EventTime, Series: (*corev1.EventSeries)(e.Series),
		ReportingController: e.ReportingController, ReportingInstance: e.ReportingInstance,
		Source: e.DeprecatedSource, Count: e.DeprecatedCount,
		FirstTimestamp: e.DeprecatedFirstTimestamp, LastTimestamp: e.DeprecatedLastTimestamp,
	}
}
