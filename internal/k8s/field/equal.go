package field

import (
	"reflect"
	"time"
)

// Equal reports whether two values of the same type are semantically equal, like apimachinery's
// equality.Semantic.DeepEqual. It differs from reflect.DeepEqual as follows. An empty slice or map
// equals nil. Times are compared as instants. String types with an IsSame method, such as
// quantities, are compared with that method. An unset struct field equals the value of its
// "default" tag, which is a string, or {} for a pointer to an empty struct.
func Equal(a, b any) bool {
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	if !x.IsValid() || !y.IsValid() {
		return x.IsValid() == y.IsValid()
	}
	return x.Type() == y.Type() && equal(x, y)
}

// SamePointer reports whether both are nil or point to equal values.
func SamePointer[T comparable](a, b *T) bool { return a == b || a != nil && b != nil && *a == *b }

// SameMap reports whether a and b refer to the same map.
func SameMap(a, b map[string]string) bool {
	return reflect.ValueOf(a).UnsafePointer() == reflect.ValueOf(b).UnsafePointer()
}

func equal(x, y reflect.Value) bool {
	switch x.Kind() {
	case reflect.Pointer:
		if x.Pointer() == y.Pointer() || x.IsNil() || y.IsNil() {
			return x.Pointer() == y.Pointer()
		}
		return equal(x.Elem(), y.Elem())
	case reflect.Struct:
		return equalStructs(x, y)
	case reflect.Slice:
		return equalSlices(x, y)
	case reflect.Map:
		return equalMaps(x, y)
	case reflect.String:
		return x.String() == y.String() || x.Type() != stringType && isSame(x, y)
	}
	return x.Equal(y)
}

var (
	stringType = reflect.TypeFor[string]()
	timeType   = reflect.TypeFor[time.Time]()
)

// isSame returns x.IsSame(y) if the string x has that method, and false otherwise.
func isSame(x, y reflect.Value) bool {
	text, ok := x.Interface().(interface{ IsSame(text string) bool })
	return ok && text.IsSame(y.String())
}

func equalStructs(x, y reflect.Value) bool {
	if x.Type() == timeType {
		return timeOf(x).Equal(timeOf(y))
	}
	for i := range x.NumField() {
		if a, b := x.Field(i), y.Field(i); !equal(a, b) && !equalByDefault(a, b, x.Type(), i) {
			return false
		}
	}
	return true
}

// equalByDefault reports whether x and y, two values of field i of the struct type of, differ only
// in that one is unset and the other holds the default from the field's tag.
func equalByDefault(x, y reflect.Value, of reflect.Type, i int) bool {
	if y.IsZero() {
		x, y = y, x
	}
	if !x.IsZero() {
		return false
	}
	switch value, ok := of.Field(i).Tag.Lookup("default"); {
	case !ok:
		return false
	case y.Kind() == reflect.Pointer:
		return equal(y.Elem(), reflect.Zero(y.Type().Elem()))
	default:
		return y.String() == value
	}
}

// IsZero reports whether *p is the zero value of its type.
func IsZero[T any](p *T) bool { return reflect.ValueOf(p).Elem().IsZero() }

// timeOf returns the time.Time in v. It avoids an allocation if v is addressable.
func timeOf(v reflect.Value) time.Time {
	if v.CanAddr() {
		return *v.Addr().Interface().(*time.Time)
	}
	return v.Interface().(time.Time)
}

func equalSlices(x, y reflect.Value) bool {
	if x.Len() != y.Len() {
		return false
	}
	if x.Pointer() == y.Pointer() {
		return true
	}
	for i := range x.Len() {
		if !equal(x.Index(i), y.Index(i)) {
			return false
		}
	}
	return true
}

func equalMaps(x, y reflect.Value) bool {
	if x.Len() != y.Len() {
		return false
	}
	if x.Pointer() == y.Pointer() {
		return true
	}
	for _, key := range x.MapKeys() {
		other := y.MapIndex(key)
		if !other.IsValid() || !equal(x.MapIndex(key), other) {
			return false
		}
	}
	return true
}
