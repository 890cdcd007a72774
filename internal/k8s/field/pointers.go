package field

import (
	"maps"
	"slices"
)

// SetDefault fills a field that was not given.
func SetDefault[T any](to **T, value T) {
	if *to == nil {
		fresh := value // copy here so that value escapes to the heap only if it is needed
		*to = &fresh
	}
}

// ValueOr is what p points to, or whenNil.
func ValueOr[T any](p *T, whenNil T) T {
	if p == nil {
		return whenNil
	}
	return *p
}

// Keys are the keys of a map, in order; nil for one that has none, as most have.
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

// CopyMap returns a copy of a map for the caller to write into; of nil an empty one.
func CopyMap(m map[string]string) map[string]string {
	if m == nil {
		return map[string]string{}
	}
	return maps.Clone(m)
}
