package kube

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// schemes combines several schemes. A lookup uses the first scheme that knows the type. It is safe
// for concurrent use.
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

// of returns the first scheme for which knows returns true. If there is none, it returns the first scheme.
func (s *schemes) of(knows func(*runtime.Scheme) bool) *runtime.Scheme {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.list[max(0, slices.IndexFunc(s.list, knows))]
}

// New returns an empty object of a kind.
func (s *schemes) New(gvk schema.GroupVersionKind) (runtime.Object, error) {
	return s.of(func(one *runtime.Scheme) bool { return one.Recognizes(gvk) }).New(gvk)
}

// ObjectKinds returns the kinds that an object may have.
func (s *schemes) ObjectKinds(o runtime.Object) ([]schema.GroupVersionKind, bool, error) {
	return s.of(func(one *runtime.Scheme) bool {
		_, _, err := one.ObjectKinds(o)
		return err == nil
	}).ObjectKinds(o)
}

// typed returns a copy of a stored object for a fake client. The API server stores custom resources
// in unstructured form; the copy has their Go type if a scheme knows it.
func (s *schemes) typed(o object) object {
	gvk := o.GetObjectKind().GroupVersionKind()
	if _, ok := o.(runtime.Unstructured); ok {
		empty, _ := s.New(gvk)
		if like, ok := empty.(object); ok && !objects.IsBuiltin(like) {
			like.GetObjectKind().SetGroupVersionKind(gvk)
			if converted, err := objects.As(o, like); err == nil {
				return converted
			}
		}
	}
	return objects.Copy(o)
}

// item returns a copy of o, converted to the Go type of the items of list. gvk is the kind of the items.
func (s *schemes) item(o object, list runtime.Object, gvk schema.GroupVersionKind) (object, error) {
	if _, ok := list.(runtime.Unstructured); ok {
		return objects.As(o, objects.WithKind(new(unstructured.Unstructured), gvk))
	}
	empty, _ := s.New(gvk)
	if like, ok := empty.(object); ok {
		return objects.As(o, like)
	}
	return objects.Copy(o), nil
}
