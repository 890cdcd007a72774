// Package opaque hides the type of a field from the compiler, so that importers build quickly.
//
// Go compiles all methods of a generic type again in each package that can reach the type through
// fields, method signatures or inlined code, whether they are exported or not. The simulator has
// over a thousand such methods, which would cost a user's package seconds after each edit.
//
// A type that many packages use therefore holds its state in a [Ref], and follows three rules:
//
//   - The accessor that calls [Get] is a function, such as stateOf in package sim. It is not a method.
//   - No method has the state, or a type that leads to package store, in its signature.
//   - A function that uses the state and is short enough to be inlined is marked go:noinline.
//
// TestImportersCompileNoGenericTypes in internal/dev/archtest checks the result.
package opaque

// A Ref is a pointer whose type is known only at run time. The zero Ref refers to nothing.
type Ref struct{ to any }

// To returns a Ref that holds p.
func To[T any](p *T) Ref { return Ref{p} }

// Get returns the pointer that r holds, or a pointer to a new zero value if r is the zero Ref.
func Get[T any](r Ref) *T {
	if r.to == nil {
		return new(T)
	}
	return r.to.(*T)
}
