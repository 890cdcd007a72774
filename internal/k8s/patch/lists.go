package patch

import (
	"encoding/json"
	"slices"
)

// MergedLists maps the name of each list that a strategic merge patch merges to its merge key. An
// empty key means a list of strings. All other lists are replaced as a whole (upstream: the
// patchStrategy and patchMergeKey tags of the API types).
var MergedLists = map[string]string{
	"conditions":      "type",
	"containers":      "name",
	"env":             "name",
	"finalizers":      "",
	"initContainers":  "name",
	"ownerReferences": "uid",
	"schedulingGates": "name",

	"ephemeralContainers":       "name",
	"hostAliases":               "ip",
	"imagePullSecrets":          "name",
	"ports":                     "containerPort",
	"resourceClaims":            "name",
	"topologySpreadConstraints": "topologyKey",
	"volumeDevices":             "devicePath",
	"volumeMounts":              "mountPath",
	"volumes":                   "name",
}

// RetainsKeys reports whether kubectl apply removes from the items of the named list all fields that
// the manifest lacks, such as the old source of a volume.
func RetainsKeys(list string) bool { return list == "volumes" || list == "resourceClaims" }

// merging implements strategic merge for one list, whose items are matched by the field key. If key
// is empty, the items are strings.
type merging struct{ key string }

// name returns a string that identifies a list item: its merge key's value, or the item itself if
// there is no key.
func (m merging) name(item any) string {
	if m.key != "" {
		item = fields(item)[m.key]
	}
	if text, ok := item.(string); ok {
		return "=" + text
	}
	text, err := json.Marshal(item)
	if err != nil {
		return err.Error() // unreachable: the item was decoded from JSON
	}
	return string(text)
}

// places maps each item's merge key value to the index of its first occurrence in list.
func (m merging) places(list []any) map[string]int {
	places := make(map[string]int, len(list))
	for i, item := range list {
		if name := m.name(item); !has(places, name) {
			places[name] = i
		}
	}
	return places
}

func has(places map[string]int, name string) bool { _, ok := places[name]; return ok }

// check returns an error if an item has the wrong type or lacks the merge key (upstream:
// ErrBadArgType, ErrNoMergeKey).
func (m merging) check(item any) error {
	object, isObject := item.(map[string]any)
	switch {
	case m.key == "" && isObject:
		return failed("expected a string, but received a %T", item)
	case m.key != "" && !isObject:
		return failed("expected a %T, but received a %T", object, item)
	case m.key != "" && object[m.key] == nil:
		return failed("map: %v does not contain declared merge key: %s", object, m.key)
	}
	return nil
}

// with merges the items of a patch into the list before. The result starts with the surviving old
// items, whose number is kept, and ends with the new items (upstream: mergeSlice).
func (m merging) with(before, patch []any) (merged []any, kept int, err error) {
	given, gone := []any{}, []any{}
	replaces := false
	for _, item := range patch {
		to := fields(item)[directive]
		if to == toReplace {
			replaces = true
			continue
		}
		if to != nil && to != toDelete {
			return nil, 0, unknownDirective(to, fields(item))
		}
		if err := m.check(item); err != nil {
			return nil, 0, err
		}
		if to == toDelete {
			gone = append(gone, item)
		} else {
			given = append(given, item)
		}
	}
	if replaces {
		return given, 0, nil
	}
	goes := m.places(gone)
	merged = slices.DeleteFunc(slices.Clone(before), func(item any) bool { return has(goes, m.name(item)) })
	kept = len(merged)
	places := m.places(merged)
	for _, item := range given {
		at, is := places[m.name(item)]
		switch {
		case !is:
			places[m.name(item)] = len(merged)
			merged = append(merged, item)
		case m.key != "":
			changed, err := Strategic(fields(merged[at]), fields(item))
			if err != nil {
				return nil, 0, err
			}
			merged[at] = changed
		}
	}
	return merged, kept, nil
}

// ordered sorts list to follow the list order. An item that order omits stays ahead of the items
// that it preceded in the original list, before (upstream: normalizeElementOrder,
// mergeSortedSlice).
func (m merging) ordered(list, order, before []any) []any {
	wanted, was := m.places(order), m.places(before)
	var named, others []any
	for _, item := range list {
		if has(wanted, m.name(item)) {
			named = append(named, item)
		} else {
			others = append(others, item)
		}
	}
	slices.SortStableFunc(named, func(a, b any) int { return wanted[m.name(a)] - wanted[m.name(b)] })
	sorted := make([]any, 0, len(list))
	for _, item := range named {
		at, isOld := was[m.name(item)]
		for isOld && len(others) > 0 && was[m.name(others[0])] < at {
			sorted, others = append(sorted, others[0]), others[1:]
		}
		sorted = append(sorted, item)
	}
	return append(sorted, others...)
}

// inOrder checks that the items of a patch follow its $setElementOrder list (upstream:
// validatePatchWithSetOrderList).
func (m merging) inOrder(patch, order []any) error {
	if len(order) == 0 {
		return nil
	}
	at := 0
	for _, item := range patch {
		to := fields(item)[directive]
		if to == toDelete || to != nil && at < len(order) {
			continue
		}
		if err := m.check(item); err != nil {
			return err
		}
		for at < len(order) && m.name(order[at]) != m.name(item) {
			at++
		}
		if at == len(order) {
			return failed("The order in patch list:\n%v\n doesn't match $setElementOrder list:\n%v\n", patch, order)
		}
		at++
	}
	return nil
}
