package kube

import (
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	clienttesting "k8s.io/client-go/testing"
)

// others is a stock tracker that knows the owners of fields, for the kinds that are not
// simulated. client-go's NewFieldManagedObjectTracker needs one scheme from the beginning;
// here each client may bring another.
type others struct {
	clienttesting.ObjectTracker
	cluster *Cluster
	mu      sync.Mutex // is held during a write, and guards events; the lock of the cluster comes first
	events  eventFeed
}

// write does one write at a time.
func (s *others) write(f func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.events.takeWritten()
	return f()
}

func (s *others) Create(gvr schema.GroupVersionResource, o runtime.Object, ns string, opts ...metav1.CreateOptions) error {
	return s.write(func() error {
		return s.ObjectTracker.Create(gvr, s.owned(gvr, o, ns, firstOf(opts).FieldManager), ns, opts...)
	})
}

func (s *others) Update(gvr schema.GroupVersionResource, o runtime.Object, ns string, opts ...metav1.UpdateOptions) error {
	return s.write(func() error {
		return s.ObjectTracker.Update(gvr, s.owned(gvr, o, ns, firstOf(opts).FieldManager), ns, opts...)
	})
}

func (s *others) Patch(gvr schema.GroupVersionResource, o runtime.Object, ns string, opts ...metav1.PatchOptions) error {
	return s.write(func() error {
		return s.ObjectTracker.Patch(gvr, s.owned(gvr, o, ns, firstOf(opts).FieldManager), ns, opts...)
	})
}

func (s *others) Add(o runtime.Object) error {
	return s.write(func() error { return s.ObjectTracker.Add(o) })
}

func (s *others) Delete(gvr schema.GroupVersionResource, ns, name string, opts ...metav1.DeleteOptions) error {
	return s.write(func() error { return s.ObjectTracker.Delete(gvr, ns, name, opts...) })
}

func (s *others) Apply(gvr schema.GroupVersionResource, configuration runtime.Object, ns string, opts ...metav1.PatchOptions) error {
	return s.write(func() error {
		o, err := s.applied(gvr, configuration, ns, firstOf(opts))
		if err != nil {
			return err
		}
		s.cluster.identify(o)
		if err := s.ObjectTracker.Update(gvr, o, ns); !apierrors.IsNotFound(err) {
			return err
		}
		return s.ObjectTracker.Create(gvr, o, ns)
	})
}

// applied is what a server-side apply makes of the stored object, or of none.
func (s *others) applied(gvr schema.GroupVersionResource, configuration runtime.Object, ns string, opts metav1.PatchOptions) (runtime.Object, error) {
	fields, stored, err := s.fieldsOf(gvr, configuration, ns)
	if err != nil {
		return nil, err
	}
	return fields.Apply(stored, configuration, opts.FieldManager, valueOf(opts.Force))
}

// owned returns an object with the manager as the owner of the fields that it changes. One that
// no scheme knows has no owners, and an apply of it is refused.
func (s *others) owned(gvr schema.GroupVersionResource, o runtime.Object, ns, manager string) runtime.Object {
	fields, stored, err := s.fieldsOf(gvr, o, ns)
	if err != nil {
		return o
	}
	return fields.UpdateNoErrors(stored, o.DeepCopyObject(), manager)
}

// fieldsOf returns the field manager for an object, and the stored one of its name or an empty one.
func (s *others) fieldsOf(gvr schema.GroupVersionResource, o runtime.Object, ns string) (*managedfields.FieldManager, runtime.Object, error) {
	m, err := meta.Accessor(o)
	if err != nil {
		return nil, nil, err
	}
	gvks, _, err := s.cluster.known.ObjectKinds(o)
	if err != nil {
		return nil, nil, err
	}
	fields, empty, err := s.cluster.known.fieldManager(gvr.GroupVersion().WithKind(gvks[0].Kind))
	if stored, missing := s.Get(gvr, ns, m.GetName()); missing == nil {
		return fields, stored, err
	}
	return fields, empty, err
}

// firstOf returns the options of a call to a tracker, which may be left out.
func firstOf[T any](options []T) (first T) {
	if len(options) > 0 {
		first = options[0]
	}
	return first
}
