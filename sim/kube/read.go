package kube

import (
	"cmp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// table returns the table that holds the objects of a resource, and creates it if necessary. The cluster must be
// locked.
func (k *Cluster) table(gvr schema.GroupVersionResource) *storage.Table {
	if k.tables[gvr] == nil {
		revision := &k.unsimulatedRevision
		if kindOf(gvr) != nil {
			revision = &k.simRevision
		}
		k.tables[gvr] = storage.New(revision)
	}
	return k.tables[gvr]
}

// currentTable returns the stored objects of a resource, as clients see them. For Nodes and Events, it first copies in
// the simulation's latest changes.
func (k *Cluster) currentTable(gvr schema.GroupVersionResource) *storage.Table {
	switch gvr {
	case nodesResource:
		k.mirrorNodes()
	case eventsResource:
		k.mirrorEvents()
	}
	return k.table(gvr)
}

func (t *tracker) Get(gvr schema.GroupVersionResource, ns, name string, _ ...metav1.GetOptions) (found runtime.Object, err error) {
	err = t.withLockFor(gvr, func(*tracker) error {
		t.cluster.describe("GET", gvr, storage.Key{Namespace: ns, Name: name})
		o := t.cluster.currentTable(gvr).Get(storage.Key{Namespace: ns, Name: name})
		if o == nil {
			return apierrors.NewNotFound(gvr.GroupResource(), name)
		}
		found = t.cluster.known.typed(o)
		return nil
	})
	return found, err
}

// fakeSelector returns the selector of a fake client's request. For kinds that are not simulated,
// it ignores field selectors, as client-go's tracker does.
func fakeSelector(gvr schema.GroupVersionResource, ns string, opts metav1.ListOptions) (storage.Selector, error) {
	if k := kindOf(gvr); k != nil {
		return storage.NewSelector(k.new(), ns, opts)
	}
	if gvr != eventsResource {
		opts.FieldSelector = ""
	}
	return storage.NewSelector(new(corev1.Event), ns, opts)
}

func (t *tracker) List(gvr schema.GroupVersionResource, gvk schema.GroupVersionKind, ns string, opts ...metav1.ListOptions) (runtime.Object, error) {
	selector, err := fakeSelector(gvr, ns, firstOf(opts))
	if err != nil {
		return nil, err
	}
	if k := kindOf(gvr); k != nil {
		gvk = k.gvk
	}
	list, err := t.cluster.known.New(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
	if err != nil {
		return nil, err
	}
	m, err := meta.ListAccessor(list)
	if err != nil {
		return nil, err
	}
	var rows []*storage.Row
	if err := t.withLockFor(gvr, func(*tracker) error {
		t.cluster.describe("GET", gvr, storage.Key{Namespace: ns})
		all := t.cluster.currentTable(gvr)
		rows = all.List(selector)
		m.SetResourceVersion(strconv.FormatInt(all.Revision(), 10))
		return nil
	}); err != nil {
		return nil, err
	}
	if gvr == eventsResource {
		slices.SortFunc(rows, func(a, b *storage.Row) int { return cmp.Compare(a.Created, b.Created) })
	}
	items := make([]runtime.Object, len(rows))
	for i, row := range rows {
		if items[i], err = t.cluster.known.item(row.Object(), list, gvk); err != nil {
			return nil, err
		}
	}
	return list, meta.SetList(list, items)
}

// Watch first sends the existing objects, unless the options have a resourceVersion to resume from.
// Without options it sends only future changes, like client-go's tracker. Slow readers lose no events.
func (t *tracker) Watch(gvr schema.GroupVersionResource, ns string, opts ...metav1.ListOptions) (watch.Interface, error) {
	selector, err := fakeSelector(gvr, ns, firstOf(opts))
	since, versionErr := storage.ParseRevision(firstOf(opts).ResourceVersion)
	if err := cmp.Or(err, versionErr); err != nil {
		return nil, err
	}
	queue := storage.NewQueue(func(e storage.Event) watch.Event {
		return watch.Event{Type: e.Type, Object: t.cluster.known.typed(e.Object())}
	}, false)
	if err := t.withLockFor(gvr, func(*tracker) error {
		all := t.cluster.currentTable(gvr)
		if since == 0 && len(opts) > 0 {
			for _, row := range all.List(selector) {
				queue.Send(storage.Event{Type: watch.Added, Row: row})
			}
		}
		return all.Watch(selector, cmp.Or(since, all.Revision()), queue)
	}); err != nil {
		queue.Stop()
		return nil, err
	}
	return queue, nil
}

// IsWatchListSemanticsUnSupported makes reflectors list before they watch.
func (t *tracker) IsWatchListSemanticsUnSupported() bool { return true }

// firstOf returns the first element of options, or the zero value if there is none.
func firstOf[T any](options []T) (first T) {
	if len(options) > 0 {
		first = options[0]
	}
	return first
}
