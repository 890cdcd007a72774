package sim

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/block"
	"github.com/jobsim/jobsim/internal/k8s/correlate"
	"github.com/jobsim/jobsim/pod"
)

// recorder keeps the events. Repeats are combined as client-go does it; see
// package correlate.
//
// A pod has about five events in its life, all different. So that they cost
// little, the bookkeeping for repeats begins with the first event that needs
// it.
type recorder struct {
	finite
	cluster *Cluster
	chunks  []*eventChunk // those that are released are nil
	// first is the first chunk, and room that for the list: most clusters have no more.
	first eventChunk
	room  [1]*eventChunk
	// objects are not in the memory that the next cluster gets: they point to rows, and those of
	// one array are kept together.
	objects block.Of[objectEvents]
	// ttl is how long after its last occurrence an event is kept; 0: for ever.
	ttl time.Duration
	// live counts the chunks that are there, and at releaseAt of them those are
	// released whose events are all over.
	live, releaseAt int

	// sinks are the components that cannot reach the API server with an event; nil: none.
	sinks   map[eventSource]*eventSink
	writing eventWrite // the event of the request that is under way
}

// next is the index of the next event that is written.
func (rec *recorder) next() int {
	last := len(rec.chunks) - 1
	if last < 0 {
		return 1
	}
	return last*chunkSize + len(rec.chunks[last].records) + 1
}

// eventRecord is an event as it is written.
type eventRecord struct {
	about       *objectEvents
	source      Component
	note        *jobsim.EventNote // may be shared; never changed
	first, last time.Duration
	count       int32
	// before is the index, from 1, of the object's event before this one; 0:
	// there is none.
	before int32
}

// objectName stands in the message of a note for namespace and name of the
// object, so that objects can share the note.
const objectName = "\x00"

// objectEvents is what is kept of an object for its events, which may stay longer than
// the object.
type objectEvents struct {
	of      subject
	last    int32 // index, from 1, of the newest one
	written int32
	// repeats combines them, once there are repeats or many.
	repeats *correlate.Object
}

// forget makes later events of the object not count as repeats of earlier ones,
// as when the component that reports them is restarted.
func (o *objectEvents) forget() { *o = objectEvents{of: o.of} }

// forget makes later events of one component on the object not count as repeats of its earlier ones.
func (rec *recorder) forget(o *objectEvents, source Component) {
	if o.repeats == nil {
		rec.beginRepeats(o)
	}
	o.repeats.Forget(string(source))
}

// subject is what an event is about: a stored object or, once that is gone for good, its
// identity.
type subject interface {
	identity() objectIdentity
	uid() jobsim.UID
	isRemoved() bool
	// version is its resourceVersion now; empty: it is gone.
	version() string
}

// objectIdentity is what an event says of its object. node is that of a pod.
type objectIdentity struct {
	kind                  *kind
	namespace, name, node string
}

// formerObject is one that is gone for good.
type formerObject struct {
	objectIdentity
	id jobsim.UID
}

func (o formerObject) identity() objectIdentity { return o.objectIdentity }

func (o formerObject) uid() jobsim.UID { return o.id }

func (formerObject) isRemoved() bool { return true }

func (formerObject) version() string { return "" }

func (r *row[T, D]) identity() objectIdentity {
	id := objectIdentity{kind: r.table.kind, namespace: r.namespace(), name: r.name()}
	if p, ok := any(r.outline()).(*pod.Pod); ok {
		id.node = p.Spec.NodeName
	}
	return id
}

// fewEvents is how many events of a pod are surely all different in type and
// reason but for a few: fewer than begin to be aggregated.
const fewEvents = correlate.MaxSimilar - 2

// noteBytes is the size of a note without its message.
const noteBytes = 80

// append writes a new event and returns its index, from 1.
func (rec *recorder) append(e *eventWrite) int32 {
	own := int64(0)
	if e.note == nil {
		e.note, own = rec.cluster.memory.notes.New(e.own), int64(len(e.own.Message))+noteBytes
	}
	last := len(rec.chunks) - 1
	if last < 0 || rec.chunks[last].isFull() {
		rec.release(e.last)
		rec.chunks = append(rec.chunks, rec.newChunk())
		rec.live++
		last++
	}
	chunk := rec.chunks[last]
	chunk.add(&e.eventRecord)
	chunk.texts += own
	rec.cluster.weight.added += own
	if e.count > 1 || e.last != e.first {
		chunk.repeat(len(chunk.records)-1, repeats{e.last, e.count, e.note})
	}
	return int32(last*chunkSize + len(chunk.records))
}

// newChunk returns an empty chunk. The first one has the room that the cluster before had (see
// Cluster.Reset), or little.
func (rec *recorder) newChunk() *eventChunk {
	if len(rec.chunks) > 0 {
		return newChunk()
	}
	left := &rec.cluster.memory.events
	if left.records == nil {
		*left = smallChunk()
	}
	rec.first, *left = *left, eventChunk{}
	return &rec.first
}

// find returns the chunk of the event of an index, which is not released, and its position there.
func (rec *recorder) find(index int32) (*eventChunk, int) {
	return rec.chunks[(index-1)/chunkSize], int(index-1) % chunkSize
}

// at is the event of an index that is not released.
func (rec *recorder) at(index int32) eventRecord {
	chunk, i := rec.find(index)
	return chunk.at(i)
}

// record records an event on an object.
func (c *Cluster) record(r stored, source Component, note jobsim.EventNote) {
	c.recorder.record(c.newEvent(r, source), &note)
}

// recordShared is record with a note that others have too: it must not be
// changed afterwards.
func (c *Cluster) recordShared(r stored, source Component, note *jobsim.EventNote) {
	e := c.newEvent(r, source)
	e.note = note
	c.recorder.record(e, nil)
}

func (c *Cluster) newEvent(r stored, source Component) eventRecord {
	return eventRecord{about: r.eventsOf(), source: source, first: c.now}
}

// isRepeat reports whether the object has had such an event.
func (rec *recorder) isRepeat(e *eventRecord, note *jobsim.EventNote) bool {
	for i := e.about.last; i != 0; {
		old := rec.at(i)
		if old.source == e.source && (old.note == e.note || *old.note == *note) {
			return true
		}
		i = old.before
	}
	return false
}

// beginRepeats begins the bookkeeping for repeats with the events so far.
func (rec *recorder) beginRepeats(events *objectEvents) {
	events.repeats = &correlate.Object{}
	var indexes [fewEvents]int32
	n := 0
	for i := events.last; i != 0; i = rec.at(i).before {
		indexes[n] = i
		n++
	}
	for n--; n >= 0; n-- {
		e := rec.at(indexes[n])
		events.repeats.Observe(observed(&e, e.note)).Record = int(indexes[n])
	}
}

// observed is the event as it was reported first.
func observed(e *eventRecord, note *jobsim.EventNote) correlate.Event {
	return correlate.Event{EventNote: *note, Source: string(e.source), At: e.first}
}
