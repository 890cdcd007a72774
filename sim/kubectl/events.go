package kubectl

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// events defines how kubectl handles Events. The API server lists events by name, which sorts them
// by involved object and then by first occurrence.
var events = &resource{
	kind: "Event", apiVersion: "v1", plural: "events", aliases: []string{"ev"},
	notSimulated: []string{"describing", "deleting"}, selectable: selectableOfEvents,
	is: func(o jobsim.Object) bool { _, ok := o.(*jobsim.Event); return ok },
	view: view{
		columns: columnsOf("LAST SEEN,TYPE,REASON,OBJECT,+SUBOBJECT,+SOURCE,MESSAGE,+FIRST SEEN,+COUNT,+NAME"),
		cells:   eventCells,
	},
}

// eventsAbout returns the events in a namespace for which wanted returns true. If t names an object, it may
// omit the events about other objects.
func eventsAbout(c Cluster, namespace string, t target, wanted func(*jobsim.Event) bool) (list []*jobsim.Event) {
	if f, finds := c.(finder); finds && t.resource != nil && namespace != "" {
		list = legible.Each(f.EventsOn(t.resource.kind, namespace, t.name), func(e jobsim.Event) *jobsim.Event { return &e })
		return slices.DeleteFunc(list, func(e *jobsim.Event) bool { return !wanted(e) })
	}
	for o := range eachEvent(c, namespace, wanted) {
		list = append(list, o.(*jobsim.Event))
	}
	return list
}

// eachEvent yields the events in a namespace for which wanted returns true, in the cluster's own
// order. The events passed to wanted may lack their name and the involved object's UID.
func eachEvent(c Cluster, namespace string, wanted func(*jobsim.Event) bool) iter.Seq[jobsim.Object] {
	return func(yield func(jobsim.Object) bool) {
		if f, finds := c.(finder); finds {
			f.EventsWhere(namespace, wanted)(func(e jobsim.Event) bool { return yield(&e) })
			return
		}
		for _, o := range c.Objects(events.kind, namespace) {
			if e, ok := o.(*jobsim.Event); ok && wanted(e) && !yield(e) {
				return
			}
		}
	}
}

// mayPick reports whether the field selector might match an event that is not fully built yet. It
// ignores terms on the event's name and the involved object's UID, which such an event lacks.
func (s fieldSelector) mayPick(e *jobsim.Event) bool {
	return !slices.ContainsFunc(s, func(t fieldTerm) bool {
		return t.field != "metadata.name" && t.field != "involvedObject.uid" && !fieldSelector{t}.matches(events, e)
	})
}

func eventCells(now time.Time, o jobsim.Object) []string {
	e := o.(*jobsim.Event)
	first := since(now, e.FirstTimestamp)
	last := first
	if !e.LastTimestamp.IsZero() {
		last = since(now, e.LastTimestamp)
	}
	return []string{
		last, string(e.Type), e.Reason, eventObject(e), e.InvolvedObject.FieldPath, eventSource(e),
		strings.TrimSpace(e.Message), first, strconv.Itoa(int(max(e.Count, 1))), e.Name,
	}
}

func eventObject(e *jobsim.Event) string {
	kind := strings.ToLower(e.InvolvedObject.Kind)
	if e.InvolvedObject.Name == "" {
		return kind
	}
	return kind + "/" + e.InvolvedObject.Name
}

func eventSource(e *jobsim.Event) string {
	component, host := cmp.Or(e.Source.Component, e.ReportingController), cmp.Or(e.Source.Host, e.ReportingInstance)
	if host == "" {
		return component
	}
	return component + ", " + host
}

// eventList builds the table for "kubectl events". Unlike "kubectl get events", it sorts by last
// occurrence and shows the count in the first column.
func eventList(now time.Time, list []*jobsim.Event, o TableOptions) *table {
	t := &table{uncut: true, columns: columnsOf("LAST SEEN,TYPE,REASON,OBJECT,MESSAGE")}
	for _, e := range byLastTimestamp(list) {
		t.add(&e.ObjectMeta, []string{
			eventInterval(now, e), string(e.Type), e.Reason,
			e.InvolvedObject.Kind + "/" + e.InvolvedObject.Name,
			strings.TrimSpace(e.Message),
		}, o)
	}
	return t
}

// eventInterval formats when an event was last seen, as in "5s" or "5s (x4 over 2m)".
func eventInterval(now time.Time, e *jobsim.Event) string {
	first := since(now, e.FirstTimestamp)
	if e.Count > 1 {
		return fmt.Sprintf("%s (x%d over %s)", since(now, e.LastTimestamp), e.Count, first)
	}
	return first
}

// byLastTimestamp returns the events sorted by last occurrence. Events from the same second keep
// the API server's list order.
func byLastTimestamp(list []*jobsim.Event) []*jobsim.Event {
	listed := byKey(list)
	slices.SortStableFunc(listed, func(a, b *jobsim.Event) int { return a.LastTimestamp.Compare(b.LastTimestamp) })
	return listed
}
