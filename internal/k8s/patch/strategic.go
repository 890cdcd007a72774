package patch

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// These are the directives of a strategic merge patch and the values of $patch. elementOrder and
// deleteFrom are prefixes for the name of a list.
const (
	directive    = "$patch"
	toDelete     = "delete"
	toReplace    = "replace"
	retainKeys   = "$retainKeys"
	elementOrder = "$setElementOrder/"
	deleteFrom   = "$deleteFromPrimitiveList/"
)

// Strategic returns an object with a strategic merge patch applied: like [Merge], but the lists
// of [MergedLists] are merged by the keys of their items, and the patch may have directives
// (upstream: strategicpatch.StrategicMergeMapPatch).
func Strategic(current, patch map[string]any) (map[string]any, error) {
	to := patch[directive]
	switch to {
	case nil:
	case toReplace:
		whole := maps.Clone(patch)
		delete(whole, directive)
		return whole, nil
	case toDelete:
		return map[string]any{}, nil
	default:
		return nil, unknownDirective(to, patch)
	}
	merged := field.CopyMap(current)
	if err := retain(merged, patch); err != nil {
		return nil, err
	}
	for _, name := range names(patch) {
		value, err := mergedField(name, merged[name], patch)
		if err != nil {
			return nil, err
		}
		merged[name] = value
		if value == nil {
			delete(merged, name)
		}
	}
	return merged, nil
}

func unknownDirective(to any, in map[string]any) *Error {
	return failed("unknown patch type: %s in map: %s", legible.Line(fmt.Sprint(to)), legible.Line(fmt.Sprint(in)))
}

// retain removes the fields that are not listed in the patch's $retainKeys, if it has that
// directive.
func retain(merged, patch map[string]any) error {
	value, ok := patch[retainKeys]
	if !ok {
		return nil
	}
	kept := items(value)
	for name, value := range patch {
		if value != nil && !strings.HasPrefix(name, "$") && !slices.Contains(kept, any(name)) {
			return &Error{Reason: "BadRequest", Message: "invalid patch format of retainKeys"}
		}
	}
	maps.DeleteFunc(merged, func(name string, _ any) bool { return !slices.Contains(kept, any(name)) })
	return nil
}

// names returns the fields that a patch affects. They are sorted so that a patch with several
// errors always reports the same error.
func names(patch map[string]any) []string {
	var list []string
	for name := range patch {
		if prefix, of, ok := strings.Cut(name, "/"); ok && (prefix+"/" == elementOrder || prefix+"/" == deleteFrom) {
			name = of
		}
		if name != retainKeys {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// mergedField returns a field's value after the patch, or nil if the field is removed.
func mergedField(name string, current any, patch map[string]any) (any, error) {
	value, given := patch[name]
	if given && value == nil {
		return nil, nil
	}
	key, merges := MergedLists[name]
	_, isList := current.([]any)
	if _, toList := value.([]any); merges && (toList || isList && !given) {
		return merging{key}.field(name, current, patch)
	}
	to, isMap := value.(map[string]any)
	from, wasMap := current.(map[string]any)
	switch {
	case !given:
		return current, nil
	case isMap && wasMap:
		return Strategic(from, to)
	case isList:
		return value, nil
	}
	return plain(value), nil
}

// field returns the patched value of a list field that uses the merge strategy.
func (m merging) field(name string, current any, patch map[string]any) (any, error) {
	changes := items(patch[name])
	order, ordered := patch[elementOrder+name].([]any)
	if ordered {
		if err := m.inOrder(changes, order); err != nil {
			return nil, err
		}
	}
	before, isList := current.([]any)
	if !isList {
		return plain(changes), nil
	}
	if gone, ok := patch[deleteFrom+name].([]any); ok && m.key == "" {
		before = m.without(before, gone)
	}
	merged, kept, err := m.with(before, changes)
	if err != nil {
		return nil, err
	}
	if !ordered {
		return m.ordered(merged, changes, merged[:kept]), nil
	}
	// With $setElementOrder, the API server treats new items as if they had been in the original
	// list in place of the deleted items, because upstream's two lists share one array.
	return m.ordered(merged, order, merged[:min(len(before), len(merged))]), nil
}

// plain strips nulls and patch directives from a newly added value. It returns nil if nothing is
// left (upstream: discardNullValuesFromPatch, removeDirectives).
func plain(value any) any {
	switch value := value.(type) {
	case map[string]any:
		if _, ok := value[directive]; ok {
			return nil
		}
		kept := map[string]any{}
		for name, inner := range value {
			if inner = plain(inner); inner != nil {
				kept[name] = inner
			}
		}
		return kept
	case []any:
		kept := []any{}
		for _, item := range value {
			if inner := plain(item); inner != nil || item == nil {
				kept = append(kept, inner)
			}
		}
		return kept
	}
	return value
}
