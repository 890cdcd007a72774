package kube

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/table"
)

var (
	eventsResource = corev1.SchemeGroupVersion.WithResource("events")
	nodesResource  = corev1.SchemeGroupVersion.WithResource("nodes")
)

// mirrors copies the simulation's nodes and events to the tables of stored kinds. Copying starts
// with the first request for them.
type mirrors struct {
	nodes, events map[table.Key]jobsim.Object // the originals of the copies
	// ownNodes is true if a fake client has created a Node. Its Nodes hide the simulated ones.
	ownNodes bool
	expired  time.Duration // when expired events were last removed
}

func tableKey(m *jobsim.ObjectMeta) table.Key { return table.Key{Namespace: m.Namespace, Name: m.Name} }

// mirror records a change to a node or an event.
func (k *Cluster) mirror(gvr schema.GroupVersionResource, originals map[table.Key]jobsim.Object, o jobsim.Object, deleted bool) {
	at := tableKey(o.GetObjectMeta())
	if originals[at] = o; deleted {
		delete(originals, at)
	}
	k.storedRevision++
	version := strconv.FormatInt(k.storedRevision, 10)
	k.table(gvr).Put(at, func() object {
		copied := objects.New(gvr.GroupVersion().WithKind(o.GetTypeMeta().Kind))
		lay(reflect.ValueOf(copied).Elem(), reflect.ValueOf(o).Elem())
		copied.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as typed clients return it
		copied.SetResourceVersion(version)
		if copied.GetUID() == "" {
			copied.SetUID(newUID(at.String()))
		}
		return copied
	}, deleted)
}

// prune deletes the copies whose originals are not among the current objects.
func (k *Cluster) prune(gvr schema.GroupVersionResource, originals map[table.Key]jobsim.Object, current []jobsim.Object) {
	gone := maps.Clone(originals)
	for _, o := range current {
		delete(gone, tableKey(o.GetObjectMeta()))
	}
	for _, at := range slices.SortedFunc(maps.Keys(gone), table.Compare) {
		k.mirror(gvr, originals, gone[at], true)
	}
}

// mirrorNodes brings the copies of the nodes up to date.
func (k *Cluster) mirrorNodes() {
	if k.nodes == nil {
		k.nodes = map[table.Key]jobsim.Object{}
	}
	var current []jobsim.Object
	if !k.ownNodes {
		current = k.sim.Objects("Node", metav1.NamespaceAll)
	}
	k.prune(nodesResource, k.nodes, current)
	for _, n := range current {
		if !reflect.DeepEqual(n, k.nodes[tableKey(n.GetObjectMeta())]) {
			k.mirror(nodesResource, k.nodes, n, false)
		}
	}
}

// pollNodes updates the watches of nodes, because the simulation does not report changes to nodes.
func (k *Cluster) pollNodes() {
	if k.nodes != nil && k.table(nodesResource).Watched() {
		k.mirrorNodes()
	}
}

// mirrorEvents brings the copies of the events up to date.
func (k *Cluster) mirrorEvents() {
	if k.events != nil {
		k.expireEvents(time.Second)
		return
	}
	k.events = map[table.Key]jobsim.Object{}
	for e := range k.sim.EachObject(sim.KindEvent, metav1.NamespaceAll) {
		k.mirror(eventsResource, k.events, e, false)
	}
	k.sim.WatchEvents(func(e sim.WatchEvent) {
		k.expireEvents(k.eventTTL)
		k.mirror(eventsResource, k.events, e.Object, false)
	})
}

// expireEvents deletes the copies of expired events, unless it has done so within the period.
func (k *Cluster) expireEvents(period time.Duration) {
	if k.eventTTL > 0 && k.sim.Elapsed()-k.expired >= period {
		k.expired = k.sim.Elapsed()
		k.prune(eventsResource, k.events, k.sim.Objects(sim.KindEvent, metav1.NamespaceAll))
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
