package store

import "github.com/jobsim/jobsim"

// AnyRow is a [Row] of any kind. Its methods are documented there.
type AnyRow interface {
	Kind() *Kind
	Key() Key
	UID() jobsim.UID
	Meta() *jobsim.ObjectMeta
	OutlineMeta() *jobsim.ObjectMeta
	Revision() int64
	Version() string
	Removed() bool
	AnyOrigin() AnyRow
	SnapshotObject() jobsim.Object
	CopyObject() jobsim.Object
}

// AnyTable is a [Table] of any kind. Its methods are documented there.
type AnyTable interface {
	Kind() *Kind
	FindAny(namespace, name string) AnyRow
	List(namespace string) []AnyRow
	Count(namespace string) int
	SubscribeAny(func(AnyChange))
}

// AnyChange is a [Change] of an object of any kind.
type AnyChange struct {
	// Type, Row and Old have the same meaning as in a Change.
	Type ChangeType
	Row  AnyRow
	Old  jobsim.Object
}

// AnyOrigin is like Origin, but returns an interface.
func (r *Row[T]) AnyOrigin() AnyRow { return r.Origin() }

// SnapshotObject is like Snapshot, but returns an interface.
func (r *Row[T]) SnapshotObject() jobsim.Object { return AsObject(r.Snapshot()) }

// CopyObject is like Copy, but returns an interface.
func (r *Row[T]) CopyObject() jobsim.Object { return AsObject(r.Copy()) }

// FindAny is like Find, but returns an interface.
func (t *Table[T]) FindAny(namespace, name string) AnyRow {
	if r := t.Find(namespace, name); r != nil {
		return r
	}
	return nil
}

// List returns the rows that All yields.
func (t *Table[T]) List(namespace string) (rows []AnyRow) {
	for r := range t.All(namespace) {
		rows = append(rows, r)
	}
	return rows
}

// SubscribeAny is like Subscribe for a function that handles all kinds.
func (t *Table[T]) SubscribeAny(f func(AnyChange)) {
	t.Subscribe(func(c Change[T]) {
		change := AnyChange{Type: c.Type, Row: c.Row}
		if c.Old != nil {
			change.Old = AsObject(c.Old)
		}
		f(change)
	})
}
