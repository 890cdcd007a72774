package kube

import (
	"context"
	"iter"
	"slices"
	"strconv"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
)

// object is an API object in the store.
type object = Object

// Object is a Kubernetes API object in its v1 form, such as a *batchv1.Job, that can be serialized as protobuf.
type Object interface {
	metav1.Object
	runtime.Object
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

// store holds the objects of one cluster and notifies its watchers of each
// revision. Stored objects are never changed: a write puts a new one in place.
type store struct {
	mu       sync.Mutex
	revision uint64
	tables   map[schema.GroupResource]*table
	// observe is called for each creation, update and deletion of an object, in order.
	observe func(watch.EventType, object)
}

// table holds the objects of one resource.
type table struct {
	resource schema.GroupResource
	empty    func() object
	rows     map[key]*row
	keys     []key // keys of all rows, in creation order
	watchers []func(watch.Event)

	// registry and status are the real API server's handlers for the resource and its status subresource.
	// request returns the context that they expect. All three are nil for Events.
	registry *genericregistry.Store
	status   rest.Updater
	request  func(namespace, subresource string) context.Context
}

// key is the namespace and the name of an object.
type key = types.NamespacedName

func keyOf(o metav1.Object) key { return key{Namespace: o.GetNamespace(), Name: o.GetName()} }

// get returns an object as clients see it.
func (t *table) get(k key) (object, error) {
	if r, ok := t.rows[k]; ok {
		return r.object, nil
	}
	return nil, apierrors.NewNotFound(t.resource, k.Name)
}

// set stores r as the object named k, and replaces any existing object. A new object goes last in list order.
func (t *table) set(k key, r *row) {
	if t.rows[k] == nil {
		t.keys = append(t.keys, k)
	}
	t.rows[k] = r
}

func (t *table) remove(k key) {
	delete(t.rows, k)
	t.keys = slices.DeleteFunc(t.keys, func(other key) bool { return other == k })
}

// all iterates over the table's objects in creation order.
func (t *table) all() iter.Seq[object] {
	return func(yield func(object) bool) {
		for _, k := range t.keys {
			if !yield(t.rows[k].object) {
				return
			}
		}
	}
}

// put creates or replaces o without defaulting or validation. It is for Events, which skip the real API server code.
func (s *store) put(t *table, o object) object {
	s.revision++
	o.SetResourceVersion(strconv.FormatUint(s.revision, 10))
	stored := t.empty()
	must(stored.Unmarshal(bytesOf(o)))
	kind := watch.Modified
	if t.rows[keyOf(stored)] == nil {
		kind = watch.Added
	}
	t.set(keyOf(stored), &row{object: stored})
	s.notify(t, kind, stored)
	return stored
}

func bytesOf(o object) []byte {
	b, err := o.Marshal()
	must(err)
	return b
}

func (s *store) notify(t *table, kind watch.EventType, o object) {
	s.observe(kind, o)
	for _, send := range t.watchers {
		send(watch.Event{Type: kind, Object: o})
	}
}

// must panics if err is not nil. It is for calls that cannot fail, such as decoding what was just encoded.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// watcher is one client's watch. Its buffer fits the watch events of a small Job. Sending blocks if the buffer is full.
type watcher struct {
	events chan watch.Event
	done   chan struct{}
	once   sync.Once
}

func newWatcher() *watcher {
	return &watcher{events: make(chan watch.Event, 256), done: make(chan struct{})}
}

func (w *watcher) send(e watch.Event) {
	select {
	case w.events <- e:
	case <-w.done:
	}
}

// Stop implements watch.Interface.
func (w *watcher) Stop() { w.once.Do(func() { close(w.done) }) }

// ResultChan implements watch.Interface.
func (w *watcher) ResultChan() <-chan watch.Event { return w.events }
