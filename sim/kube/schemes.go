package kube

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/applyconfigurations"
)

// schemes are several schemes as one: the first that knows a type has it. More may be added
// while others are looked up.
type schemes struct {
	mu   sync.RWMutex
	list []*runtime.Scheme
}

func (s *schemes) add(more ...*runtime.Scheme) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range more {
		if m != nil && !slices.Contains(s.list, m) {
			s.list = append(s.list, m)
		}
	}
}

// of returns the first scheme for which the condition holds, or the first of all.
func (s *schemes) of(knows func(*runtime.Scheme) bool) *runtime.Scheme {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.list[max(0, slices.IndexFunc(s.list, knows))]
}

// New returns an empty object of a kind.
func (s *schemes) New(gvk schema.GroupVersionKind) (runtime.Object, error) {
	return s.of(func(one *runtime.Scheme) bool { return one.Recognizes(gvk) }).New(gvk)
}

// Recognizes reports whether a kind is known.
func (s *schemes) Recognizes(gvk schema.GroupVersionKind) bool {
	return s.of(func(one *runtime.Scheme) bool { return one.Recognizes(gvk) }).Recognizes(gvk)
}

// ObjectKinds returns the kinds that an object may have.
func (s *schemes) ObjectKinds(o runtime.Object) ([]schema.GroupVersionKind, bool, error) {
	return s.of(func(one *runtime.Scheme) bool {
		_, _, err := one.ObjectKinds(o)
		return err == nil
	}).ObjectKinds(o)
}

// fieldManager returns what keeps the owners of fields for a kind, and an empty object of it.
func (s *schemes) fieldManager(gvk schema.GroupVersionKind) (*managedfields.FieldManager, runtime.Object, error) {
	known := s.of(func(one *runtime.Scheme) bool { return one.Recognizes(gvk) })
	empty, err := known.New(gvk)
	if err != nil {
		return nil, nil, err
	}
	empty.GetObjectKind().SetGroupVersionKind(gvk)
	converter := applyconfigurations.NewTypeConverter(known)
	if _, err := converter.ObjectToTyped(empty); err != nil { // client-go has no schema of the kind
		converter = managedfields.NewDeducedTypeConverter()
	}
	fields, err := managedfields.NewDefaultFieldManager(converter, known, noDefaults{}, known, gvk, gvk.GroupVersion(), "", nil)
	return fields, empty, err
}

// noDefaults sets no defaults, as the stock fakes do.
type noDefaults struct{}

func (noDefaults) Default(runtime.Object) {}
