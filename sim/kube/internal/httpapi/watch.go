package httpapi

import (
	"context"
	"io"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// bookmarkPeriod is the time without events after which a watch gets a bookmark.
const bookmarkPeriod = time.Minute

// watchStream produces the body of a watch.
type watchStream struct {
	*request
	queue     *watchQueue
	initial   []*storage.Row // the existing objects that have not been sent yet
	synced    int64          // the revision for the bookmark that follows the initial objects, or 0 if none is due
	bookmarks bool
	timeout   <-chan time.Time
}

// watchEvent is the JSON form of an event.
type watchEvent struct {
	Type   watch.EventType `json:"type"`
	Object any             `json:"object"`
}

// watch starts a watch of the changes after the given revision. If revision is 0, the watch starts at the current
// revision and by default first sends the existing objects.
func (r *request) watch(opts metav1.ListOptions, selector storage.Selector, revision int64) *response {
	t := r.rows()
	w := &watchStream{request: r, bookmarks: opts.AllowWatchBookmarks, queue: r.server.newWatchQueue()}
	if revision > t.Revision() {
		return watchError(tooNew(revision, t.Revision()))
	}
	initial := revision == 0
	if opts.SendInitialEvents != nil {
		initial = *opts.SendInitialEvents
		if initial && w.bookmarks {
			w.synced = t.Revision()
		}
	}
	if initial {
		w.initial = t.List(selector)
	}
	if initial || revision == 0 {
		revision = t.Revision()
	}
	if err := t.Watch(selector, revision, w.queue); err != nil {
		return watchError(err)
	}
	r.server.addWatch(w.queue)
	if seconds := opts.TimeoutSeconds; seconds != nil && *seconds > 0 {
		const maxSeconds = 1 << 31 // keeps the duration from overflowing
		w.timeout = time.After(time.Duration(min(*seconds, maxSeconds)) * time.Second)
	}
	return &response{next: w.next, stop: w.queue.Stop, dropped: w.queue.Done()}
}

// watchError returns a watch response with a single Error event. API servers report an expired version this way.
func watchError(err error) *response {
	return &response{value: watchEvent{Type: watch.Error, Object: statusOf(err)}}
}

// next waits for the next event of the watch and returns it encoded. The existing objects come first,
// followed by a bookmark if the client asked for one. next returns io.EOF when the watch is over.
func (w *watchStream) next(ctx context.Context) ([]byte, error) {
	w.queue.acknowledge()
	switch {
	case w.queue.Stopped():
		return nil, io.EOF
	case len(w.initial) > 0:
		row := w.initial[0]
		w.initial[0] = nil // lets the row be freed
		w.initial = w.initial[1:]
		return w.event(storage.Event{Type: watch.Added, Row: row})
	case w.synced != 0:
		revision := w.synced
		w.synced = 0
		return w.bookmark(revision, map[string]string{metav1.InitialEventsAnnotationKey: "true"})
	}
	var quiet, timeout <-chan time.Time
	if len(w.queue.ResultChan()) == 0 { // time out only if no events are waiting: a client that is behind may be unable to resume
		quiet = time.After(bookmarkPeriod)
		timeout = w.timeout
	}
	select {
	case e, ok := <-w.queue.ResultChan():
		if ok {
			w.queue.taken++
			return w.event(e)
		}
	case <-quiet:
		return w.progress()
	case <-timeout:
	case <-ctx.Done():
	}
	return nil, io.EOF
}

// event encodes a watch event. Only a Table needs the cluster's lock.
func (w *watchStream) event(e storage.Event) ([]byte, error) {
	if w.view() != asTable {
		return encode(watchEvent{Type: e.Type, Object: w.present(nil, e.Object())})
	}
	event := watchEvent{Type: e.Type}
	err := w.server.do(func(s Store) error {
		event.Object = w.present(s, e.Object())
		return nil
	})
	if err != nil {
		return nil, err
	}
	return encode(event)
}

// progress returns an encoded Bookmark event with the current revision. It returns nil if the client does not accept
// bookmarks or still has events to read.
func (w *watchStream) progress() (data []byte, err error) {
	err = w.server.do(func(s Store) (err error) {
		if revision := s.Table(w.storage).Revision(); w.bookmarks && w.queue.Empty() {
			data, err = w.bookmark(revision, nil)
		}
		return err
	})
	return data, err
}

func (w *watchStream) bookmark(revision int64, annotations map[string]string) ([]byte, error) {
	o := objects.New(w.gvk)
	o.SetResourceVersion(strconv.FormatInt(revision, 10))
	o.SetAnnotations(annotations)
	if w.view() == asTable {
		return encode(watchEvent{Type: watch.Bookmark, Object: w.presentList(nil, metav1.ListMeta{ResourceVersion: o.GetResourceVersion()}, nil)})
	}
	return encode(watchEvent{Type: watch.Bookmark, Object: w.present(nil, o)})
}

// A watchQueue holds the unsent events of one watch. It counts the events that the client has received, so that the
// response to a write request can wait until the write's events have arrived (see flush).
type watchQueue struct {
	*storage.Queue[storage.Event]
	traffic *traffic
	taken   int64 // the events that the stream has taken from the queue; used only by its reader

	sent, received atomic.Int64
	slow           atomic.Bool // whether flush should skip this client, because it timed out and has not caught up since
}

// newWatchQueue returns an empty event queue for one watch. The queue stops if its reader falls too far behind.
func (s *Server) newWatchQueue() *watchQueue {
	const bounded = true
	unconverted := func(e storage.Event) storage.Event { return e }
	return &watchQueue{Queue: storage.NewQueue(unconverted, bounded), traffic: &s.traffic}
}

// addWatch registers the event queue of a new watch. Later write requests wait briefly for the watch's client to
// receive their events (see flush). The caller must have exclusive access to the cluster.
func (s *Server) addWatch(d *watchQueue) {
	s.traffic.watches.Add(1)
	open := slices.DeleteFunc(slices.Clone(s.watches), (*watchQueue).Stopped) // flush may still be reading the old slice
	s.watches = append(open, d)
}

// Send adds an event to the queue.
func (d *watchQueue) Send(e storage.Event) {
	d.traffic.events.Add(1)
	d.sent.Add(1)
	d.Queue.Send(e)
}

// acknowledge records that the client has received all events taken from the queue so far. It is called when the client
// asks for the next event.
func (d *watchQueue) acknowledge() {
	d.traffic.reads.Add(1)
	d.received.Store(d.taken)
	if d.taken == d.sent.Load() { // the client has caught up, so writes wait for it again
		d.slow.Store(false)
	}
}

// flush waits up to 20 ms for the watchers to receive their events. Kubernetes does not promise that a
// write's events arrive before its response, but in practice they do, and test suites rely on that.
func flush(watches []*watchQueue) {
	deadline := time.Now().Add(20 * time.Millisecond)
	for _, d := range watches {
		sent := d.sent.Load()
		for d.received.Load() < sent && !d.slow.Load() && !d.Stopped() {
			if time.Now().After(deadline) {
				d.slow.Store(true) // later flushes skip this watcher until it catches up
				break
			}
			time.Sleep(time.Millisecond)
		}
	}
	time.Sleep(time.Millisecond) // an informer passes each event through two more goroutines
}
