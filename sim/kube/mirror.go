package kube

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// mirrors holds the state for copying the simulation's Nodes and Events to the storage that clients read. Copying
// starts when a client first requests Nodes or Events.
type mirrors struct {
	nodes, events map[storage.Key]jobsim.Object // the version of each Node and Event that was last copied to its table
	// hasFakeNodes is true if a fake client has created a Node. The created Nodes then hide the simulated nodes.
	hasFakeNodes bool
	// copiesEvents is true once a client of the API server has used the API group events.k8s.io.
	copiesEvents bool
	expired      time.Duration // when expired events were last removed
}

func tableKey(m *jobsim.ObjectMeta) storage.Key {
	return storage.Key{Namespace: m.Namespace, Name: m.Name}
}

// mirrorEvent copies the simulation's Event e to the tables that clients read, or removes it from them if deleted is
// true.
func (k *Cluster) mirrorEvent(e jobsim.Object, deleted bool) {
	at := tableKey(e.GetObjectMeta())
	k.events[at] = e
	if deleted {
		delete(k.events, at)
	}
	k.unsimulatedRevision++
	version := strconv.FormatInt(k.unsimulatedRevision, 10)
	event := func() object {
		copied := convertInto(e.(*jobsim.Event), new(corev1.Event))
		copied.TypeMeta = metav1.TypeMeta{} // typed clients return objects without a kind
		copied.ResourceVersion = version
		copied.UID = cmp.Or(copied.UID, newUID(at.String()))
		return copied
	}
	k.table(eventsResource).Put(at, event, deleted)
	k.copyEvent(eventsResource, at, event, deleted)
}

// keysNotIn returns the sorted keys that are in the map but belong to no object in the slice.
func keysNotIn(originals map[storage.Key]jobsim.Object, current []jobsim.Object) []storage.Key {
	gone := maps.Clone(originals)
	for _, o := range current {
		delete(gone, tableKey(o.GetObjectMeta()))
	}
	return slices.SortedFunc(maps.Keys(gone), storage.Compare)
}

// pollNodes sends node changes to open watches. Polling is needed because the simulation does not report them.
func (k *Cluster) pollNodes() {
	if k.nodes != nil && k.table(nodesResource).Watched() {
		k.mirrorNodes()
	}
}

// mirrorEvents brings the table of events that clients read up to date with the simulation's events.
func (k *Cluster) mirrorEvents() {
	if k.events != nil {
		k.expireEvents(time.Second)
		return
	}
	k.events = map[storage.Key]jobsim.Object{}
	for e := range k.sim.EachObject(sim.KindEvent, metav1.NamespaceAll) {
		k.mirrorEvent(e, false)
	}
	k.sim.WatchEvents(func(e sim.WatchEvent) {
		k.expireEvents(k.eventTTL)
		k.mirrorEvent(e.Object, false)
	})
}

// expireEvents deletes the clients' copies of the Events that the simulation has dropped after [sim.Config.EventTTL].
// It does so at most once in the given period of virtual time.
func (k *Cluster) expireEvents(period time.Duration) {
	if k.eventTTL > 0 && k.sim.Elapsed()-k.expired >= period {
		k.expired = k.sim.Elapsed()
		for _, at := range keysNotIn(k.events, k.sim.Objects(sim.KindEvent, metav1.NamespaceAll)) {
			k.mirrorEvent(k.events[at], true)
		}
	}
}
