// Package nils finds out whether an interface holds anything.
package nils

import "reflect"

// Is reports whether an interface holds nothing, or a nil pointer.
func Is(v any) bool {
	r := reflect.ValueOf(v)
	return !r.IsValid() || r.Kind() == reflect.Pointer && r.IsNil()
}
