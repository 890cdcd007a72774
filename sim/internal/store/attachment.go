package store

import "unsafe"

// maxAttachments is the most components that can attach their own state to a table's objects.
const maxAttachments = 8

// An Attachment stores a *V on each row of a table of T. A component uses it for its private state
// about an object. Unlike a map entry, the state is freed together with the row.
//
// An Attachment works on the rows of its table and of that table's replicas. A row in a replica
// does not share its value with its origin.
type Attachment[T, V any] struct {
	// slot indexes Row.attached. Only this Attachment uses the slot, so it always holds a *V.
	slot int
}

// Attach returns a new Attachment for the rows of t.
func Attach[V, T any](t *Table[T]) Attachment[T, V] {
	t = t.source
	if t.attachments == maxAttachments {
		panic("store: too many attachments for " + t.kind.Name + ": raise maxAttachments")
	}
	t.attachments++
	return Attachment[T, V]{t.attachments - 1}
}

// Get returns the row's value, or nil if it has none.
func (a Attachment[T, V]) Get(r *Row[T]) *V { return (*V)(r.attached[a.slot]) }

// Set sets the row's value. A nil v removes it.
func (a Attachment[T, V]) Set(r *Row[T], v *V) { r.attached[a.slot] = unsafe.Pointer(v) }

// Of returns the row's value, after setting it to a new zero V if it had none.
func (a Attachment[T, V]) Of(r *Row[T]) *V {
	if r.attached[a.slot] == nil {
		r.attached[a.slot] = unsafe.Pointer(new(V))
	}
	return (*V)(r.attached[a.slot])
}
