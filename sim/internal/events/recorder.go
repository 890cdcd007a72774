// Package events records the Kubernetes events of a simulated cluster.
//
// The [Recorder] stores all events compactly. Each component reports events through its own
// [Source], which combines repeats and retries failed writes as client-go does.
//
// The package uses the API server to submit each write, the store to attach event counters to
// objects, and the event loop for retries.
package events

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/memsize"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Kind describes events to the API server. The store has no table for them.
var Kind = &store.Kind{APIVersion: "v1", Name: "Event", Resource: "events"}

// ObjectName is a placeholder for the object's namespace/name in the message of a shared note.
const ObjectName = "\x00"

// Options are the dependencies and settings of a [Recorder].
type Options struct {
	// Loop provides the time and schedules retries. Budget counts the messages.
	Loop   *loop.Loop
	Budget *loop.Budget
	// Objects is a view, without a lag, of the objects that events can be about.
	Objects store.View
	// Seed determines the delay of the first retry.
	Seed uint64
	// TTL is how long an event is kept after its last occurrence. Zero means forever.
	TTL time.Duration
	// OnWrite is called when an event is added or modified.
	OnWrite func(store.ChangeType, ID)
}

// An ID identifies a stored event. IDs count from 1.
type ID int32

// A Recorder stores events.
//
// A typical pod has about five events, all different. To keep those cheap, the Recorder starts to
// track the repeats of an object only with the first event that needs it.
type Recorder struct {
	opts     Options
	jobs     store.Attachment[job.Job, history]
	pods     store.Attachment[pod.Pod, history]
	cronJobs store.Attachment[cronjob.CronJob, history]

	// chunks holds the events in order. A chunk is set to nil when all its events have expired.
	// live counts the non-nil chunks. When live reaches releaseAt, expired chunks are freed.
	chunks          []*chunk
	live, releaseAt int
	indexes         map[string]index // by kind; dropped when a chunk is freed
	// backlogs holds the events of the senders that cannot reach the API server.
	backlogs map[sender]*backlog
	current  write // the write in progress
}

// New returns an empty Recorder.
func New(opts Options) *Recorder {
	rec := &Recorder{opts: opts}
	rec.jobs, rec.pods, rec.cronJobs = attach(opts.Objects.Jobs), attach(opts.Objects.Pods), attach(opts.Objects.CronJobs)
	return rec
}

// Busy reports whether an event is waiting for the API server.
func (rec *Recorder) Busy() bool { return len(rec.backlogs) > 0 }

// Size returns the estimated size of the stored events in bytes.
func (rec *Recorder) Size() (bytes int64) {
	for _, c := range rec.chunks {
		if c != nil {
			bytes += c.ownBytes + chunkSize*memsize.Event
		}
	}
	return bytes
}

// A record holds all fields of one event, unlike the compact form in which events are stored.
type record struct {
	about       *history
	source      *Source
	note        *jobsim.EventNote // may be shared, and is never modified
	first, last time.Duration
	count       int32
	previous    ID // the object's previous event, or 0
}

func (rec *Recorder) nextID() ID {
	last := len(rec.chunks) - 1
	if last < 0 {
		return 1
	}
	return ID(last*chunkSize + len(rec.chunks[last].events) + 1)
}

// add stores a new event and returns its ID.
func (rec *Recorder) add(w *write) ID {
	own := int64(0)
	if w.note == nil {
		w.note, own = new(w.own), int64(len(w.own.Message))+memsize.EventNote
	}
	last := len(rec.chunks) - 1
	if last < 0 || len(rec.chunks[last].events) == chunkSize {
		rec.releaseExpired(w.last)
		rec.chunks = append(rec.chunks, newChunk(last < 0))
		rec.live++
		last++
	}
	c := rec.chunks[last]
	c.add(&w.record)
	c.ownBytes += own
	rec.opts.Budget.Add(own)
	if w.count > 1 || w.last != w.first {
		c.setRepeats(len(c.events)-1, repeats{w.last, w.count, w.note})
	}
	return ID(last*chunkSize + len(c.events))
}

// locate returns the chunk that stores an event (nil if freed) and the event's index in it.
func (rec *Recorder) locate(id ID) (*chunk, int) {
	return rec.chunks[(id-1)/chunkSize], int(id-1) % chunkSize
}

// at returns the event with the given ID. The event's memory must not have been freed.
func (rec *Recorder) at(id ID) record {
	c, i := rec.locate(id)
	return c.at(i)
}

// expired reports whether an event that last occurred at the given time has expired.
func (rec *Recorder) expired(last, now time.Duration) bool {
	return rec.opts.TTL > 0 && now-last >= rec.opts.TTL
}

// exists reports whether the event has been stored and has not expired.
func (rec *Recorder) exists(id ID) bool {
	if id == 0 {
		return false
	}
	c, i := rec.locate(id)
	return c != nil && !rec.expired(c.at(i).last, rec.opts.Loop.Elapsed())
}

// releaseExpired frees the chunks whose events have all expired. It searches only when the number
// of chunks has doubled.
func (rec *Recorder) releaseExpired(now time.Duration) {
	if rec.opts.TTL == 0 || rec.live < rec.releaseAt {
		return
	}
	for i, c := range rec.chunks {
		if c == nil || !rec.expired(c.latest, now) {
			continue
		}
		for _, h := range c.objects { // keep the repeat counts, but only for objects that may get more events
			if h.repeats == nil && h.latest != 0 && !h.object.Removed() {
				rec.trackRepeats(h)
			}
			h.latest = 0
		}
		rec.chunks[i], rec.indexes = nil, nil
		rec.live--
	}
	rec.releaseAt = 2*rec.live + 2
}
