package kube

import (
	"bytes"
	"context"
	"fmt"
	"path"
	"reflect"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
)

// memory is the storage backend of one API server registry. It keeps the objects in an in-memory table, and replaces
// etcd and the watch cache. Like the real API server, it stores objects serialized and applies defaults when it reads
// them. Times are therefore truncated to seconds, and a write that changes no bytes creates no revision.
//
// Registries only read and write by key. Lists and watches use the table directly. The store's lock is held
// whenever a registry is called.
type memory struct {
	storage.Interface // nil; the methods that memory does not define are never called
	store             *store
	table             *table
}

// row holds one object in three forms: serialized, internal (for registries) and v1 (for clients).
type row struct {
	bytes    []byte
	internal runtime.Object
	object   object
}

// keyIn returns the namespace and name at the end of a registry's storage key.
func keyIn(registryKey string) key {
	namespace, name := path.Split(registryKey)
	return key{Namespace: path.Base(namespace), Name: name}
}

// Versioner implements storage.Interface.
func (memory) Versioner() storage.Versioner { return storage.APIObjectVersioner{} }

// ReadinessCheck implements storage.Interface.
func (memory) ReadinessCheck() error { return nil }

// Create implements storage.Interface.
func (m memory) Create(_ context.Context, key string, o, out runtime.Object, _ uint64) error {
	name := keyIn(key)
	if m.table.rows[name] != nil {
		return storage.NewKeyExistsError(key, 0)
	}
	r := m.read(m.encode(o))
	m.table.set(name, r)
	m.store.notify(m.table, watch.Added, r.object)
	r.copyTo(out)
	return nil
}

// find returns the object stored under key. It fails if there is none, or if the object does not meet the
// preconditions, which may be nil.
func (m memory) find(key string, conditions *storage.Preconditions) (*row, error) {
	r := m.table.rows[keyIn(key)]
	if r == nil {
		return nil, storage.NewKeyNotFoundError(key, 0)
	}
	return r, conditions.Check(key, r.internal)
}

// Get implements storage.Interface.
func (m memory) Get(_ context.Context, key string, _ storage.GetOptions, out runtime.Object) error {
	r, err := m.find(key, nil)
	if err == nil {
		r.copyTo(out)
	}
	return err
}

// GuaranteedUpdate implements storage.Interface.
func (m memory) GuaranteedUpdate(_ context.Context, key string, out runtime.Object, _ bool,
	conditions *storage.Preconditions, update storage.UpdateFunc, _ runtime.Object) error {
	r, err := m.find(key, conditions)
	if err != nil {
		return err
	}
	version, err := m.Versioner().ObjectResourceVersion(r.internal)
	must(err)
	o, _, err := update(r.internal.DeepCopyObject(), storage.ResponseMeta{ResourceVersion: version})
	if err != nil {
		return err
	}
	if written := m.encode(o); !bytes.Equal(written, r.bytes) {
		r = m.read(written)
		m.table.set(keyIn(key), r)
		m.store.notify(m.table, watch.Modified, r.object)
	}
	r.copyTo(out)
	return nil
}

// Delete implements storage.Interface. Watchers get the last stored object with a new resourceVersion.
func (m memory) Delete(ctx context.Context, key string, out runtime.Object, conditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, _ runtime.Object, _ storage.DeleteOptions) error {
	r, err := m.find(key, conditions)
	if err != nil {
		return err
	}
	if err := validate(ctx, r.internal); err != nil {
		return err
	}
	m.table.remove(keyIn(key))
	last := m.read(r.bytes)
	m.store.notify(m.table, watch.Deleted, last.object)
	last.copyTo(out)
	return nil
}

// encode serializes o for storage, in its v1 form and without a resourceVersion.
func (m memory) encode(o runtime.Object) []byte {
	must(m.Versioner().PrepareObjectForStorage(o))
	external := m.table.empty()
	must(legacyscheme.Scheme.Convert(o, external, nil))
	return bytesOf(external)
}

// read decodes a stored object and assigns it the store's next resourceVersion.
func (m memory) read(stored []byte) *row {
	decoded := m.table.empty()
	must(decoded.Unmarshal(stored))
	legacyscheme.Scheme.Default(decoded)
	m.store.revision++
	decoded.SetResourceVersion(strconv.FormatUint(m.store.revision, 10))
	r := &row{bytes: stored, internal: internal(decoded), object: m.table.empty()}
	must(legacyscheme.Scheme.Convert(r.internal, r.object, nil))
	return r
}

// copyTo deep-copies the internal form of the object into out.
func (r *row) copyTo(out runtime.Object) {
	reflect.ValueOf(out).Elem().Set(reflect.ValueOf(r.internal.DeepCopyObject()).Elem())
}

// internal converts a v1 object to the API server's internal version. As in the real API server, maps are not copied.
// So if defaulting made two fields share one map, a later write to one field shows in both.
func internal(o runtime.Object) runtime.Object {
	converted, err := legacyscheme.Scheme.UnsafeConvertToVersion(o, runtime.InternalGroupVersioner)
	must(err)
	return converted
}

// asRequest returns o as the API server would decode it from a request body: a copy with defaults applied, converted
// to the internal API version that registries take.
func asRequest(o object) runtime.Object {
	read := o.DeepCopyObject()
	legacyscheme.Scheme.Default(read)
	return internal(read)
}

// asObject converts an internal object from a registry to the v1 form that clients see.
func asObject(t *table, answer runtime.Object) object {
	o := t.empty()
	if err := legacyscheme.Scheme.Convert(answer, o, nil); err != nil {
		panic(fmt.Errorf("a registry answered with a %T: %w", answer, err))
	}
	return o
}
