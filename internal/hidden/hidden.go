// Package hidden lets a public type offer an interface to the other packages of this module without
// exporting a method. The type embeds a [Field] under an unexported alias, and the packages call [Of].
package hidden

// A Field holds a value that only [Of] can reach from outside.
type Field[T any] struct {
	value T
}

func (f *Field[T]) get() T { return f.value }

// New returns a Field that holds v.
func New[T any](v T) Field[T] { return Field[T]{v} }

// Of returns the value of the Field that owner embeds.
func Of[T any](owner interface{ get() T }) T { return owner.get() }
