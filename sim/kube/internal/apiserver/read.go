package apiserver

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"slices"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/table"
)

func (r *request) get() (*response, error) {
	o, err := r.existing()
	if err != nil {
		return nil, err
	}
	return &response{value: r.present(r.store, o)}, nil
}

// selection returns the options and the selector of a request for a collection.
func (r *request) selection() (opts metav1.ListOptions, s table.Selector, err error) {
	var checked internalversion.ListOptions
	if err := r.options(&opts); err != nil {
		return opts, s, err
	}
	if err := internalversion.Convert_v1_ListOptions_To_internalversion_ListOptions(&opts, &checked, nil); err != nil {
		return opts, s, badRequest(err)
	}
	if err := invalidOptions("ListOptions", validation.ValidateListOptions(&checked, true)); err != nil {
		return opts, s, err
	}
	s, err = table.NewSelector(objects.New(r.gvk), r.key.Namespace, opts, r.selectable...)
	return opts, s, err
}

// invalidOptions returns an Invalid status, or nil if there are no errors.
func invalidOptions(kind string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(schema.GroupKind{Group: metav1.GroupName, Kind: kind}, "", errs)
}

// cursor is the content of a continue token. All pages of a list show the same revision.
type cursor struct {
	Revision int64
	After    table.Key
}

func (r *request) list() (*response, error) {
	opts, selector, err := r.selection()
	if err != nil {
		return nil, err
	}
	revision, err := table.ParseRevision(opts.ResourceVersion)
	if err != nil {
		return nil, err
	}
	if opts.Watch {
		return r.watch(opts, selector, revision), nil
	}
	t := r.rows()
	at := cursor{Revision: t.Revision()}
	switch {
	case opts.Continue != "":
		if data, err := base64.RawURLEncoding.DecodeString(opts.Continue); err != nil || json.Unmarshal(data, &at) != nil {
			return nil, apierrors.NewBadRequest("invalid continue token")
		}
	case revision > at.Revision:
		return nil, tooNew(revision, at.Revision)
	case opts.ResourceVersionMatch == metav1.ResourceVersionMatchExact:
		at.Revision = revision
	}
	rows, err := t.ListAt(selector, at.Revision)
	if err != nil {
		return nil, err
	}
	rows = slices.DeleteFunc(rows, func(row *table.Row) bool { return table.Compare(row.Key, at.After) <= 0 })
	list := metav1.ListMeta{ResourceVersion: strconv.FormatInt(at.Revision, 10)}
	if left := int64(len(rows)) - opts.Limit; opts.Limit > 0 && left > 0 {
		rows = rows[:opts.Limit]
		at.After = rows[len(rows)-1].Key
		data, _ := json.Marshal(at) // cannot fail
		list.Continue, list.RemainingItemCount = base64.RawURLEncoding.EncodeToString(data), &left
	}
	return &response{value: deferred(func() (runtime.Object, error) { return r.buildList(list, objectsOf(rows)) })}, nil
}

// buildList is like presentList, but must be called without the lock, which a long list would hold
// for seconds. A table needs the store, so it takes the lock for a few rows at a time.
func (r *request) buildList(m metav1.ListMeta, items []objects.Object) (runtime.Object, error) {
	if r.view() != asTable {
		return r.presentList(nil, m, items), nil
	}
	all := r.table(nil, m, nil)
	for some := range slices.Chunk(items, 100) {
		err := r.server.do(func(s Store) error {
			part := r.table(s, m, some)
			all.ColumnDefinitions, all.Rows = part.ColumnDefinitions, append(all.Rows, part.Rows...)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func objectsOf(rows []*table.Row) (all []objects.Object) {
	for _, row := range rows {
		all = append(all, row.Object())
	}
	return all
}

// tooNew returns the error that makes a reflector list again without a resourceVersion.
func tooNew(revision, current int64) error {
	err := apierrors.NewTimeoutError("Too large resource version: "+strconv.FormatInt(revision, 10)+", current: "+strconv.FormatInt(current, 10), 1)
	err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: metav1.CauseTypeResourceVersionTooLarge, Message: "Too large resource version"}}
	return err
}

// bookmarkPeriod is the time without events after which a watch gets a bookmark.
const bookmarkPeriod = time.Minute

// watchStream produces the body of a watch.
type watchStream struct {
	*request
	queue     *table.Queue[table.Event]
	initial   []*table.Row // the existing objects that have not been sent yet
	synced    int64        // the revision of the bookmark that follows initial, or 0 if none is due
	bookmarks bool
	timeout   <-chan time.Time
}

// watchEvent is the JSON form of an event.
type watchEvent struct {
	Type   watch.EventType `json:"type"`
	Object any             `json:"object"`
}

// watch starts a watch after a revision, or at the current one if revision is 0.
func (r *request) watch(opts metav1.ListOptions, selector table.Selector, revision int64) *response {
	t := r.rows()
	w := &watchStream{request: r, bookmarks: opts.AllowWatchBookmarks, queue: table.NewQueue(func(e table.Event) table.Event { return e }, true)}
	if revision > t.Revision() {
		return watchError(tooNew(revision, t.Revision()))
	}
	initial := revision == 0
	if opts.SendInitialEvents != nil {
		if initial = *opts.SendInitialEvents; initial && w.bookmarks {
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
	if seconds := opts.TimeoutSeconds; seconds != nil && *seconds > 0 {
		w.timeout = time.After(time.Duration(min(*seconds, 1<<31)) * time.Second)
	}
	return &response{next: w.next, stop: w.queue.Stop, dropped: w.queue.Done()}
}

// watchError returns a watch that consists of one error, as API servers report an expired version.
func watchError(err error) *response {
	return &response{value: watchEvent{watch.Error, statusOf(err)}}
}

func (w *watchStream) next(ctx context.Context) ([]byte, error) {
	switch {
	case w.queue.Stopped():
		return nil, io.EOF
	case len(w.initial) > 0:
		row := w.initial[0]
		w.initial[0], w.initial = nil, w.initial[1:]
		return w.event(table.Event{Type: watch.Added, Row: row})
	case w.synced != 0:
		defer func() { w.synced = 0 }()
		return w.bookmark(w.synced, map[string]string{metav1.InitialEventsAnnotationKey: "true"})
	}
	var quiet, timeout <-chan time.Time
	if len(w.queue.ResultChan()) == 0 { // a client that is behind might be unable to resume
		quiet, timeout = time.After(bookmarkPeriod), w.timeout
	}
	select {
	case e, ok := <-w.queue.ResultChan():
		if ok {
			return w.event(e)
		}
	case <-quiet:
		return w.progress()
	case <-timeout:
	case <-ctx.Done():
	}
	return nil, io.EOF
}

func (w *watchStream) event(e table.Event) ([]byte, error) {
	if w.view() != asTable {
		return encode(watchEvent{e.Type, w.present(nil, e.Object())})
	}
	event := watchEvent{Type: e.Type}
	if err := w.server.do(func(s Store) error { event.Object = w.present(s, e.Object()); return nil }); err != nil {
		return nil, err
	}
	return encode(event)
}

// progress returns a bookmark if the client accepts bookmarks and has received all events.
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
		return encode(watchEvent{watch.Bookmark, w.presentList(nil, metav1.ListMeta{ResourceVersion: o.GetResourceVersion()}, nil)})
	}
	return encode(watchEvent{watch.Bookmark, w.present(nil, o)})
}
