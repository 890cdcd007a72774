package kube

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// The methods in this file write objects of any kind, for both the fake clients and the API server.

// createIn creates o in the resource gvr, which may be of any kind. The caller must not use o afterwards.
func (t *tracker) createIn(gvr schema.GroupVersionResource, o object) (created object, err error) {
	if k := kindOf(gvr); k != nil {
		return t.create(k, o)
	}
	err = t.writeUnsimulated(gvr, func(t *tracker) error {
		created, err = t.createUnsimulated(gvr, o)
		return err
	})
	return created, err
}

// updateIn replaces an object of the resource gvr with o, or only its status if subresource is "status". The caller
// must not use o afterwards.
func (t *tracker) updateIn(gvr schema.GroupVersionResource, o object, subresource string) (updated object, err error) {
	k := kindOf(gvr)
	switch {
	case k != nil && subresource == "status":
		return t.updateStatus(k, o)
	case k != nil:
		return t.update(k, o)
	}
	err = t.writeUnsimulated(gvr, func(t *tracker) error {
		updated, err = t.updateUnsimulated(gvr, o, subresource)
		return err
	})
	return updated, err
}

func (t *tracker) deleteIn(gvr schema.GroupVersionResource, at storage.Key, opts metav1.DeleteOptions) error {
	return t.withLockFor(gvr, func(t *tracker) error {
		t.cluster.describe("DELETE", gvr, at)
		if k := kindOf(gvr); k != nil {
			return t.delete(k, at.Namespace, at.Name, opts, false)
		}
		return t.writeUnsimulated(gvr, func(t *tracker) error { return t.deleteUnsimulated(gvr, at, opts) })
	})
}

// accept copies an object that a fake client has sent, and sets or checks the copy's namespace against ns.
func accept(gvr schema.GroupVersionResource, given runtime.Object, ns string) (o object, err error) {
	if k := kindOf(gvr); k != nil {
		o, err = k.typed(given)
	} else if whole, ok := given.(object); ok {
		o = objects.Copy(whole)
	} else {
		err = apierrors.NewBadRequest(fmt.Sprintf("kube: a %T has no object metadata", given))
	}
	if err != nil {
		return nil, err
	}
	return o, inNamespace(o, ns)
}

// A fakeWrite is a fake client's request to create, update or apply an object.
type fakeWrite struct {
	gvr                             schema.GroupVersionResource
	namespace, subresource, manager string
}

// save creates or updates an object for a fake client, and updates its managedFields. For speed, it updates the
// managedFields of a Job, CronJob or Pod only if the stored object already has some.
func (t *tracker) save(w fakeWrite, given runtime.Object, isNew bool) (saved object, err error) {
	o, err := accept(w.gvr, given, w.namespace)
	if err != nil {
		return nil, err
	}
	err = t.withLockFor(w.gvr, func(t *tracker) error {
		method := "PUT"
		if isNew {
			method = "POST"
		}
		t.cluster.describe(method, w.gvr, storage.KeyOf(o))
		old := t.cluster.table(w.gvr).Get(storage.KeyOf(o))
		hasManagedFields := old != nil && len(old.GetManagedFields()) > 0
		if kindOf(w.gvr) == nil || hasManagedFields {
			if m, unknown := t.manager(w, o); unknown == nil {
				if err := m.Track(old, o); err != nil {
					return err
				}
			}
		}
		if isNew {
			saved, err = t.createIn(w.gvr, o)
		} else {
			saved, err = t.updateIn(w.gvr, o, w.subresource)
		}
		return err
	})
	return saved, err
}

// manager returns the field manager of a write. It fails if no scheme knows the kind of o.
func (t *tracker) manager(w fakeWrite, o runtime.Object) (objects.Manager, error) {
	gvks, _, err := t.cluster.known.ObjectKinds(o)
	return objects.Manager{Name: w.manager, Kind: w.gvr.GroupVersion().WithKind(firstOf(gvks).Kind), Subresource: w.subresource}, err
}

// apply carries out a server-side apply.
func (t *tracker) apply(w fakeWrite, given runtime.Object, force bool) (applied object, err error) {
	m, err := t.manager(w, given)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	config := new(unstructured.Unstructured)
	if err := objects.Convert(given, config); err != nil {
		return nil, err
	}
	config.SetGroupVersionKind(m.Kind)
	if err := inNamespace(config, w.namespace); err != nil {
		return nil, err
	}
	at := storage.KeyOf(config)
	if _, isUnstructured := given.(runtime.Unstructured); !isUnstructured {
		dropNulls(config.Object)
	}
	if kindOf(w.gvr) != nil || w.subresource != "" {
		objects.RestrictConfig(config, w.subresource)
	}
	err = t.withLockFor(w.gvr, func(t *tracker) error {
		t.cluster.describe("PATCH", w.gvr, at)
		old := t.cluster.currentTable(w.gvr).Get(at)
		if old == nil && w.subresource != "" {
			return apierrors.NewNotFound(w.gvr.GroupResource(), at.Name)
		}
		o, err := m.Apply(old, config, force)
		if err != nil {
			return err
		}
		if typed := objects.New(m.Kind); objects.IsBuiltin(typed) {
			if o, err = objects.As(o, typed); err != nil {
				return apierrors.NewBadRequest(err.Error())
			}
		}
		if old == nil {
			applied, err = t.createIn(w.gvr, o)
		} else {
			applied, err = t.updateIn(w.gvr, o, w.subresource)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return t.cluster.known.typed(applied), nil
}

// dropNulls recursively removes the null values from fields. In a typed object they only mean that a field is unset,
// but in a server-side apply they would clear the field.
func dropNulls(fields map[string]any) {
	for name, value := range fields {
		if nested, ok := value.(map[string]any); ok {
			dropNulls(nested)
		} else if value == nil {
			delete(fields, name)
		}
	}
}
