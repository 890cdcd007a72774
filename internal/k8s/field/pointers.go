package field

import (
	"maps"
	"slices"
)

// SetDefault points *to at a copy of value if *to is nil.
func SetDefault[T any](to **T, value T) {
	if *to == nil {
		fresh := value // copy here so that value escapes to the heap only if it is needed
		*to = &fresh
	}
}

// ValueOr returns *p, or whenNil if p is nil.
func ValueOr[T any](p *T, whenNil T) T {
	if p == nil {
		return whenNil
	}
	return *p
}

// Keys returns the sorted keys of m, or nil if m is empty.
func Keys[V any](m map[string]V) []string {
	if len(m) == 0 {
		return nil
	}
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// Put sets (*m)[key] to value. If *m is nil, it first allocates the map.
func Put[M ~map[K]V, K comparable, V any](m *M, key K, value V) {
	if *m == nil {
		*m = M{}
	}
	(*m)[key] = value
}

// CopyMap returns a copy of m that is never nil.
func CopyMap[V any](m map[string]V) map[string]V {
	if m == nil {
		return map[string]V{}
	}
	return maps.Clone(m)
}
