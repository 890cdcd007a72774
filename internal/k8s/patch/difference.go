package patch

import (
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Difference returns the strategic merge patch that kubectl apply sends. The patch sets the fields
// in the manifest and removes the fields that appear only in the last applied manifest. It
// preserves fields set by other clients (upstream: strategicpatch.CreateThreeWayMergePatch).
func Difference(last, manifest map[string]any) map[string]any {
	patch := map[string]any{}
	for name := range last {
		if manifest[name] == nil {
			patch[name] = nil
		}
	}
	for name, value := range manifest {
		key, merges := MergedLists[name]
		switch to := value.(type) {
		case nil:
		case map[string]any:
			patch[name] = Difference(fields(last[name]), to)
		case []any:
			if merges && len(merging{key}.places(to)) < len(to) && reflect.DeepEqual(last[name], value) {
				continue // unchanged; merging would fold items with the same key, such as a TCP and a UDP port
			}
			patch[name] = to
			if merges {
				patch[elementOrder+name] = to
			}
			if merges && key != "" {
				patch[name] = merging{key}.difference(items(last[name]), to, RetainsKeys(name))
			} else if merges {
				patch[deleteFrom+name] = merging{}.without(items(last[name]), to)
			}
		default:
			patch[name] = to
		}
	}
	return patch
}

// difference returns the patch that turns the last applied list into the manifest's list.
func (m merging) difference(last, manifest []any, retains bool) []any {
	places := m.places(last)
	var patch []any
	for _, item := range manifest {
		from := map[string]any(nil)
		if at, ok := places[m.name(item)]; ok {
			from = fields(last[at])
		}
		change := Difference(from, fields(item))
		if retains && from != nil {
			var keys []any
			for _, key := range slices.Sorted(maps.Keys(fields(item))) {
				keys = append(keys, key)
			}
			change[retainKeys] = keys
		}
		patch = append(patch, change)
	}
	gone := m.without(last, manifest)
	slices.SortFunc(gone, func(a, b any) int { return strings.Compare(m.name(a), m.name(b)) })
	for _, item := range gone {
		patch = append(patch, map[string]any{m.key: fields(item)[m.key], directive: toDelete})
	}
	return patch
}

// without returns the items of list whose merge key value does not appear in other.
func (m merging) without(list, other []any) []any {
	places := m.places(other)
	rest := []any{}
	for _, item := range list {
		if !has(places, m.name(item)) {
			rest = append(rest, item)
		}
	}
	return rest
}
