package apiserver

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/jobsim/jobsim/sim/kube/internal/table"
)

// Traffic counts what clients have done so far.
type Traffic struct {
	// Watches counts the watches that were opened, and Events the events that were queued for them.
	Watches, Events int64
	// Reads counts how often clients have asked a watch for its next event.
	Reads int64
	// Requests counts the requests that have begun, and Answers those that have been answered.
	Requests, Answers int64
}

type traffic struct{ watches, events, reads, requests, answers atomic.Int64 }

// Traffic returns the current counts.
func (s *Server) Traffic() Traffic {
	t := &s.traffic
	return Traffic{t.watches.Load(), t.events.Load(), t.reads.Load(), t.requests.Load(), t.answers.Load()}
}

func (t *traffic) countRequest() (answered func()) {
	t.requests.Add(1)
	return func() { t.answers.Add(1) }
}

// A delivery is the queue of a watch. It tracks how many events the client has received.
type delivery struct {
	*table.Queue[table.Event]
	traffic *traffic
	taken   int64 // the events that the stream has taken from the queue; used only by its reader

	sent, received atomic.Int64
	slow           atomic.Bool // whether a write has given up on the client since it last caught up
}

func (s *Server) newDelivery() *delivery {
	return &delivery{Queue: table.NewQueue(func(e table.Event) table.Event { return e }, true), traffic: &s.traffic}
}

// addWatch makes later writes wait for d. The caller must have exclusive access to the cluster.
func (s *Server) addWatch(d *delivery) {
	s.traffic.watches.Add(1)
	s.watches = append(slices.DeleteFunc(slices.Clone(s.watches), (*delivery).Stopped), d)
}

// Send adds an event to the queue.
func (d *delivery) Send(e table.Event) {
	d.traffic.events.Add(1)
	d.sent.Add(1)
	d.Queue.Send(e)
}

// acknowledge records that the client asks for more, and so has received the events taken so far.
func (d *delivery) acknowledge() {
	d.traffic.reads.Add(1)
	if d.received.Store(d.taken); d.taken == d.sent.Load() {
		d.slow.Store(false)
	}
}

// flush waits up to 20 ms for the watchers to receive their events. Kubernetes does not promise that
// a write's events precede its answer, but its answers are so slow that test suites rely on it.
func flush(watches []*delivery) {
	deadline := time.Now().Add(20 * time.Millisecond)
	for _, d := range watches {
		for sent := d.sent.Load(); d.received.Load() < sent && !d.slow.Load() && !d.Stopped(); {
			if time.Now().After(deadline) {
				d.slow.Store(true)
				break
			}
			time.Sleep(time.Millisecond)
		}
	}
	time.Sleep(time.Millisecond) // an informer passes each event through two more goroutines
}
