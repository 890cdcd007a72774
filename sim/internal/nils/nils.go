// Package nils detects nil values inside interfaces.
package nils

import "reflect"

// Is reports whether an interface holds nothing, or a nil pointer.
func Is(v any) bool {
	r := reflect.ValueOf(v)
	return !r.IsValid() || r.Kind() == reflect.Pointer && r.IsNil()
}
