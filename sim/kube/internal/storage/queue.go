package storage

import (
	"sync"
	"time"
)

// A bounded Queue stops in two cases: its reader reads nothing for stallTime while more than 1,000 events (the constant
// history) are waiting, or maxBacklog events are waiting. A small limit on the count alone would drop healthy readers,
// because the simulation produces events much faster than a client decodes them.
const (
	stallTime  = 5 * time.Second
	maxBacklog = 250_000
)

// A Queue is a [Sink] that passes events to a channel. It is safe for concurrent use. It runs a
// goroutine only while the channel is full.
type Queue[T any] struct {
	convert func(Event) T
	bounded bool
	out     chan T
	done    chan struct{}

	mu      sync.Mutex
	backlog []Event // the events that did not fit in out; the drain goroutine runs while this is not empty
}

// NewQueue returns a queue that delivers convert(e) for each event. If bounded is true, the queue
// stops when its reader falls too far behind.
func NewQueue[T any](convert func(Event) T, bounded bool) *Queue[T] {
	return &Queue[T]{convert: convert, bounded: bounded, out: make(chan T, 100), done: make(chan struct{})}
}

// ResultChan returns the channel of events, which is closed after the queue has stopped.
func (q *Queue[T]) ResultChan() <-chan T { return q.out }

// Done returns a channel that is closed when the queue stops.
func (q *Queue[T]) Done() <-chan struct{} { return q.done }

// Stopped reports whether the queue has stopped.
func (q *Queue[T]) Stopped() bool {
	select {
	case <-q.done:
		return true
	default:
		return false
	}
}

// Empty reports whether the reader has received all events.
func (q *Queue[T]) Empty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.backlog) == 0 && len(q.out) == 0 && !q.Stopped()
}

// Stop ends the watch and discards the backlog.
func (q *Queue[T]) Stop() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.Stopped() {
		return
	}
	close(q.done)
	if len(q.backlog) == 0 {
		close(q.out)
	}
}

// Send adds an event to the queue.
func (q *Queue[T]) Send(e Event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.Stopped():
	case len(q.backlog) == 0 && len(q.out) < cap(q.out):
		q.out <- q.convert(e)
	case q.bounded && len(q.backlog) == maxBacklog:
		close(q.done)
	default:
		q.backlog = append(q.backlog, e)
		if len(q.backlog) == 1 {
			go q.drain(e)
		}
	}
}

// drain sends the events in q.backlog to the channel until the backlog is empty or the queue stops. e is the first
// event of the backlog.
func (q *Queue[T]) drain(e Event) {
	for more := true; more; e, more = q.pop() {
		q.deliver(q.convert(e))
	}
}

// deliver waits until the channel has accepted v or the queue has stopped.
func (q *Queue[T]) deliver(v T) {
	for {
		var stalled <-chan time.Time
		if q.bounded {
			stalled = time.After(stallTime)
		}
		select {
		case q.out <- v:
			return
		case <-q.done:
			return
		case <-stalled:
			q.mu.Lock()
			behind := len(q.backlog) > history
			q.mu.Unlock()
			if behind {
				q.Stop()
			}
		}
	}
}

// pop removes the first event of the backlog and returns the next one, if there is one.
func (q *Queue[T]) pop() (next Event, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.Stopped() {
		q.backlog = nil
		close(q.out)
		return next, false
	}
	q.backlog[0] = Event{}
	q.backlog = q.backlog[1:]
	if len(q.backlog) == 0 {
		return next, false
	}
	return q.backlog[0], true
}
