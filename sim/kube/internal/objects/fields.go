package objects

import (
	"errors"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
)

// A Manager is a client that owns the fields that it writes, as recorded in managedFields.
type Manager struct {
	Name string
	Kind schema.GroupVersionKind
	// Subresource is "status" or empty.
	Subresource string
	// Types, if not nil, are the types of a custom resource.
	Types managedfields.TypeConverter
}

// Track updates the managedFields of o, which replaces old. old is nil if o is new.
func (m Manager) Track(old, o Object) error {
	fields, live, changed, err := m.prepare(old, o)
	if err != nil {
		return err
	}
	o.SetManagedFields(fields.UpdateNoErrors(live, changed, m.Name).(Object).GetManagedFields())
	return nil
}

// Apply returns the result of a server-side apply of config to old. old is nil if the object does
// not exist. With force, the manager takes over fields that others own.
func (m Manager) Apply(old, config Object, force bool) (Object, error) {
	fields, live, applied, err := m.prepare(old, config)
	if err != nil {
		return nil, err
	}
	result, err := fields.Apply(live, applied, m.Name, force)
	if _, ok := errors.AsType[*apierrors.StatusError](err); ok {
		return nil, err
	} else if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return result.(Object), nil
}

// builtinTypes parses client-go's schemas. It does so only once, because parsing is slow.
var builtinTypes = sync.OnceValue(func() managedfields.TypeConverter {
	return applyconfigurations.NewTypeConverter(scheme.Scheme)
})

// prepare returns apimachinery's field manager for m. It also returns old and o in unstructured form, as the results
// live and changed.
func (m Manager) prepare(old, o Object) (fields *managedfields.FieldManager, live, changed Object, err error) {
	types := managedfields.NewDeducedTypeConverter()
	empty := New(m.Kind)
	if m.Types != nil {
		types = m.Types
	} else if IsBuiltin(empty) {
		if _, err := builtinTypes().ObjectToTyped(WithKind(empty, m.Kind)); err == nil { // some kinds, such as reviews, have no schema
			types = builtinTypes()
		}
	}
	if old == nil {
		old = empty
	}
	like := WithKind(new(unstructured.Unstructured), m.Kind)
	live, liveErr := As(WithKind(old, m.Kind), like)
	changed, changedErr := As(WithKind(o, m.Kind), like)
	fields, err = managedfields.NewDefaultCRDFieldManager(types, untyped{}, untyped{}, untyped{}, m.Kind, m.Kind.GroupVersion(), m.Subresource, nil)
	return fields, live, changed, errors.Join(liveErr, changedErr, err)
}

// untyped stands in for a runtime.Scheme in a field manager. It sets no defaults, and converts an unstructured object
// by changing only its apiVersion. The embedded ObjectConvertor is nil, because its other methods are never called.
type untyped struct{ runtime.ObjectConvertor }

func (untyped) ConvertToVersion(o runtime.Object, target runtime.GroupVersioner) (runtime.Object, error) {
	gvk, ok := target.KindForGroupVersionKinds([]schema.GroupVersionKind{o.GetObjectKind().GroupVersionKind()})
	if !ok {
		return o, nil
	}
	return WithKind(o.(Object), gvk), nil
}

func (untyped) Default(runtime.Object) {}

// New returns an empty object that includes the fields that are never omitted, such as a CronJob's
// schedule. Otherwise those fields would seem to have an owner before the first apply.
func (untyped) New(gvk schema.GroupVersionKind) (runtime.Object, error) {
	return As(WithKind(New(gvk), gvk), WithKind(new(unstructured.Unstructured), gvk))
}

// RestrictConfig removes the fields of an apply configuration that a request for the subresource
// cannot change. The subresource is "status" or empty.
func RestrictConfig(config *unstructured.Unstructured, subresource string) {
	if subresource == "" {
		CopyField(config, nil, Status)
		return
	}
	kept := WithKind(new(unstructured.Unstructured), config.GroupVersionKind())
	kept.SetName(config.GetName())
	kept.SetResourceVersion(config.GetResourceVersion())
	CopyStatus(kept, config)
	*config = *kept.(*unstructured.Unstructured)
}
