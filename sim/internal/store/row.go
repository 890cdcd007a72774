package store

import (
	"cmp"
	"strconv"
	"time"
	"unsafe"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/sim/internal/podrecord"
)

// A Row holds one stored object. It stays valid after the object is removed.
type Row[T any] struct {
	table    *Table[T]
	object   *T // nil while the object is archived
	revision int64
	origin   *Row[T] // the store's own row if this row is in a lagging cache, or nil
	attached [maxAttachments]unsafe.Pointer
	removed  bool
	// unsaved is set if readers see defaults that the stored object lacks. The next write then
	// creates a revision even if it changes nothing else.
	unsaved bool

	// The remaining fields apply only to pods.
	record           *podrecord.Record
	owner            *Job
	ordinal, replica int32
}

// Get returns the stored object, which the caller must not modify. The pointer is valid until the
// end of the current step, and reflects writes during that time.
func (r *Row[T]) Get() *T {
	if r.object == nil {
		r.restore()
	}
	return r.object
}

// Outline is like Get, but does not restore an archived pod. It may return a similar pod instead,
// which differs in its name, UID, completion index and timestamps.
func (r *Row[T]) Outline() *T {
	if r.object == nil {
		return r.table.archive.outline(r)
	}
	return r.object
}

// Meta returns the metadata of the object that Get returns.
func (r *Row[T]) Meta() *jobsim.ObjectMeta { return AsObject(r.Get()).GetObjectMeta() }

// OutlineMeta returns the metadata of the object that Outline returns.
func (r *Row[T]) OutlineMeta() *jobsim.ObjectMeta { return AsObject(r.Outline()).GetObjectMeta() }

// AsObject converts a pointer to a stored struct type, such as *job.Job, to an interface.
func AsObject[T any](o *T) jobsim.Object { return any(o).(jobsim.Object) }

// Kind returns the object's kind.
func (r *Row[T]) Kind() *Kind { return r.table.kind }

// Key returns the object's namespace and name.
func (r *Row[T]) Key() Key {
	m := r.OutlineMeta()
	if r.object == nil {
		return Key{m.Namespace, r.record.Name()}
	}
	return Key{m.Namespace, m.Name}
}

// Namespace returns the object's namespace.
func (r *Row[T]) Namespace() string { return r.OutlineMeta().Namespace }

// Name returns the object's name.
func (r *Row[T]) Name() string { return r.Key().Name }

// UID returns the object's UID.
func (r *Row[T]) UID() jobsim.UID {
	if r.object == nil {
		return r.record.UID()
	}
	return r.Meta().UID
}

// Created returns the object's creationTimestamp.
func (r *Row[T]) Created() time.Time {
	if r.object == nil {
		return r.record.Created()
	}
	return r.Meta().CreationTimestamp
}

// Revision returns the number of the object's latest change.
func (r *Row[T]) Revision() int64 { return r.revision }

// Version returns the object's resourceVersion.
func (r *Row[T]) Version() string { return strconv.FormatInt(r.revision, 10) }

// Removed reports whether the object has been removed from its table.
func (r *Row[T]) Removed() bool { return r.removed }

// Archived reports whether the table has the object in compact form.
func (r *Row[T]) Archived() bool { return r.record != nil }

// Origin returns the row in the store itself. That is r, unless r belongs to a lagging [View].
func (r *Row[T]) Origin() *Row[T] { return cmp.Or(r.origin, r) }

// ReadInto sets o to the object as clients see it. The result shares its slices, maps and pointers
// with the store, which replaces such values and never modifies them.
func (r *Row[T]) ReadInto(o *T) {
	if r.object != nil {
		*o = *r.object
	} else {
		r.table.archive.read(r, o)
	}
	*AsObject(o).GetTypeMeta() = r.table.kind.TypeMeta()
	AsObject(o).GetObjectMeta().ResourceVersion = r.Version()
}

// Snapshot returns a read-only copy of the object as clients see it.
func (r *Row[T]) Snapshot() *T {
	o := new(T)
	r.ReadInto(o)
	return o
}

// Copy returns a deep copy of the object as clients see it, or nil if r is nil.
func (r *Row[T]) Copy() *T {
	if r == nil {
		return nil
	}
	return clone.Of(r.Snapshot())
}
