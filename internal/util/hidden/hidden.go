// Package hidden lets a public type offer an interface to the other packages of this module without
// exporting a method. The type embeds a [Field] under an unexported alias, and the packages call [Of].
package hidden

// A Field holds a value that only [Of] can reach from outside.
type Field[T any] struct {
	value T
}

func (f *Field[T]) get() T { return f.value }

func (f *Field[T]) set(v T) { f.value = v }

// New returns a Field that holds v.
func New[T any](v T) Field[T] { return Field[T]{v} }

// Value returns the value of f. Unlike [Of], it does not move the owner of f to the heap.
func Value[T any](f Field[T]) T { return f.value }

// Of returns the value of the Field that owner embeds.
func Of[T any](owner interface{ get() T }) T { return owner.get() }

// Set replaces the value of the Field that owner embeds.
func Set[T any](owner interface{ set(T) }, v T) { owner.set(v) }
