// Package correlate combines repeated events, as client-go's EventCorrelator does before it writes
// them to the API server.
//
// For each involved object it does three things, in this order:
//
//   - It aggregates. Starting with the tenth distinct message of one type and reason, new messages
//     go into a single event, "(combined from similar events): …". A pause of more than ten
//     minutes resets the count.
//   - It counts. A repeat of an existing event updates that event's count and last time.
//   - It filters. For each source and event type (Normal, Warning), the first 25 events are
//     written, and then one every five minutes. Filtered events are still counted, and the count
//     shows when a later repeat is written.
//
// The scheduler uses a different recorder; see [Series].
//
// The package differs from client-go in two ways. First, client-go's LRU caches hold 4,096 entries
// across all objects, whereas here each object has that many. Second, client-go evicts a random
// message whenever it has ten, which matters if that message recurs. Here a message is remembered
// for as long as client-go would more likely than not still have it.
package correlate

import (
	"container/list"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
)

// The limits of client-go's EventCorrelator.
const (
	// MaxSimilar is the number of distinct messages at which events begin to be combined.
	MaxSimilar = 10
	// Window is the idle time after which the count of distinct messages resets.
	Window = 10 * time.Minute
	// Burst is how many events can be written at once. After that, one more is allowed every
	// Refill.
	Burst  = 25
	Refill = 5 * time.Minute
	// MaxEntries is how many distinct events are remembered. A repeat of an evicted event counts as
	// a new event.
	MaxEntries = 4096
	// forgottenAfter is the number of evictions after which an event message is forgotten. In
	// client-go, a message survives each random eviction with probability 0.9, and 0.9^7 is the
	// first power below one half.
	forgottenAfter = 7
)

// CombinedPrefix starts the message of a combined event.
const CombinedPrefix = "(combined from similar events): "

// Event is one event as it is reported.
type Event struct {
	jobsim.EventNote
	// Source is the reporting component, with its host if it has one.
	Source string
	// At is when the event is reported, on any monotonic clock.
	At time.Duration
}

// Entry is the stored form of an event and its repeats.
type Entry struct {
	// Message is the message of the latest repeat. It starts with CombinedPrefix if the event is
	// combined.
	Message string
	// Count is how many events were reported, including filtered events. First and Last are the
	// Event.At times of the first and last report.
	Count       int32
	First, Last time.Duration
	// Record is for the caller to note where it stored the event.
	Record int

	key  key
	used *list.Element // this entry's element in Object.used
}

// Object combines the events on one object. The zero Object has seen none.
type Object struct {
	similar []similar
	entries map[key]*Entry
	used    *list.List // list of *Entry, most recently used first
	buckets []bucket
	series  *Series // the latest series, or nil if there is none
}

// class is an event's source and type, by which events are rate-limited and combined.
type class struct {
	source string
	kind   jobsim.EventType
}

// key holds the fields by which a new event counts as a repeat of a recorded event. The key of a
// combined event has no message or field path.
type key struct {
	source   string
	note     jobsim.EventNote
	combined bool
}

// similar tracks the distinct messages of events with the same source, type and reason.
type similar struct {
	class
	reason string
	// messages holds the distinct event messages that have not been evicted. The first MaxSimilar-1
	// messages arrive before the events start to be combined into one.
	messages []known
	// forgotten is the number of evictions from the messages list so far.
	forgotten int
	last      time.Duration
}

// known is an event message that was seen, with the value of similar.forgotten when it arrived.
type known struct {
	message string
	after   int
}

// bucket is the token bucket that rate-limits events of one source and type. It stores the time at
// which it will be full again.
type bucket struct {
	class
	full time.Duration
}

func (e *Event) class() class { return class{e.Source, e.Type} }

// Observe records an event. It returns the entry to write, or nil if the event is filtered. A new
// entry can have a Count above 1 if its first occurrences were filtered, so callers should check
// for Record 0 to detect an entry that they have not written yet.
func (o *Object) Observe(e Event) *Entry {
	k := key{source: e.Source, note: e.EventNote}
	if o.aggregate(e) {
		k.note.FieldPath, k.note.Message, k.combined = "", "", true
	}
	entry := o.use(k, e.At)
	entry.Count++
	entry.Last = e.At
	if !o.accept(e) {
		return nil
	}
	entry.Message = e.Message
	if k.combined {
		entry.Message = CombinedPrefix + e.Message
	}
	return entry
}

// use returns the cache entry for an event key, creating it if necessary. If the cache is full, it
// evicts the least recently used entry.
func (o *Object) use(k key, at time.Duration) *Entry {
	if entry := o.entries[k]; entry != nil {
		o.used.MoveToFront(entry.used)
		return entry
	}
	if o.entries == nil {
		o.entries, o.used = map[key]*Entry{}, list.New()
	}
	if len(o.entries) == MaxEntries {
		oldest := o.used.Remove(o.used.Back()).(*Entry)
		delete(o.entries, oldest.key)
	}
	entry := &Entry{First: at, key: k}
	entry.used = o.used.PushFront(entry)
	o.entries[k] = entry
	return entry
}

// aggregate reports whether the event is merged into a combined event (client-go:
// EventAggregator.EventAggregate).
func (o *Object) aggregate(e Event) bool {
	s := o.find(e)
	if e.At-s.last > Window {
		s.messages, s.forgotten = s.messages[:0], 0
	}
	s.last = e.At
	if slices.ContainsFunc(s.messages, func(k known) bool { return k.message == e.Message }) {
		return false
	}
	s.messages = append(s.messages, known{e.Message, s.forgotten})
	if s.forgotten == 0 && len(s.messages) < MaxSimilar {
		return false
	}
	s.forgotten++
	s.messages = slices.DeleteFunc(s.messages, func(k known) bool { return s.forgotten-k.after >= forgottenAfter })
	return true
}

func (o *Object) find(e Event) *similar {
	for i := range o.similar {
		if s := &o.similar[i]; s.class == e.class() && s.reason == e.Reason {
			return s
		}
	}
	o.similar = append(o.similar, similar{class: e.class(), reason: e.Reason, last: e.At})
	return &o.similar[len(o.similar)-1]
}

// accept takes a token from the bucket of the event's source and type, if
// there is one left (client-go: EventSourceObjectSpamFilter).
func (o *Object) accept(e Event) bool {
	for i := range o.buckets {
		if b := &o.buckets[i]; b.class == e.class() {
			return b.take(e.At)
		}
	}
	o.buckets = append(o.buckets, bucket{class: e.class()})
	return o.buckets[len(o.buckets)-1].take(e.At)
}

func (b *bucket) take(at time.Duration) bool {
	full := max(b.full, at) + Refill
	if full-at > Burst*Refill {
		return false
	}
	b.full = full
	return true
}

// Forget discards the history of a source, as if its process had restarted. Its later events do not
// count as repeats.
func (o *Object) Forget(source string) {
	for k, entry := range o.entries {
		if k.source == source {
			o.used.Remove(entry.used)
			delete(o.entries, k)
		}
	}
	o.similar = slices.DeleteFunc(o.similar, func(s similar) bool { return s.source == source })
	o.buckets = slices.DeleteFunc(o.buckets, func(b bucket) bool { return b.source == source })
}
