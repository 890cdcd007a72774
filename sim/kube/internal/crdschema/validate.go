package crdschema

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	openapierrors "k8s.io/kube-openapi/pkg/validation/errors"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"
)

// Validate returns the violations of the schema in a custom resource, which replaces old. old is nil
// if the resource is new. An update may keep a violation that old already has, so that a stricter
// schema does not lock existing objects (upstream: validation ratcheting).
func (s *Schema) Validate(resource, old map[string]any) field.ErrorList {
	var errs field.ErrorList
	for _, err := range validate.NewSchemaValidator(&s.root, nil, "", strfmt.Default).Validate(resource).Errors {
		errs = append(errs, fieldError(err))
	}
	for name, value := range resource {
		if name != "metadata" { // the API server's own rules for metadata allow duplicates
			errs = append(errs, duplicates(value, fieldOf(&s.root, name), field.NewPath(name))...)
		}
	}
	if len(errs) > 0 && old != nil {
		existing := map[string]*field.Error{}
		for _, e := range s.Validate(old, nil) {
			existing[e.Error()] = e
		}
		errs = slices.DeleteFunc(errs, func(e *field.Error) bool { return reflect.DeepEqual(e, existing[e.Error()]) })
	}
	slices.SortStableFunc(errs, func(a, b *field.Error) int { return cmp.Compare(a.Field, b.Field) })
	return errs
}

// fieldError returns an error of the OpenAPI validator as an API server reports it.
func fieldError(err error) *field.Error {
	e, ok := errors.AsType[*openapierrors.Validation](err)
	if !ok {
		return field.Invalid(nil, "", err.Error())
	}
	var path *field.Path
	if name := strings.TrimPrefix(e.Name, "."); name != "" {
		path = field.NewPath(name)
	}
	value := e.Value
	if value == nil {
		value = ""
	}
	size, _ := e.Value.(int64)
	limit, _ := e.Valid.(int64)
	switch e.Code() {
	case openapierrors.RequiredFailCode:
		return field.Required(path, "")
	case openapierrors.InvalidTypeCode:
		return field.TypeInvalid(path, value, e.Error())
	case openapierrors.TooLongFailCode:
		return field.TooLong(path, value, int(limit))
	case openapierrors.MaxItemsFailCode, openapierrors.TooManyPropertiesCode:
		return field.TooMany(path, int(size), int(limit))
	case openapierrors.EnumFailCode:
		var supported []string
		for _, v := range e.Values {
			supported = append(supported, fmt.Sprint(v))
		}
		return field.NotSupported(path, e.Value, supported)
	}
	return field.Invalid(path, value, e.Error())
}

// duplicates returns an error for each repeated item in the lists of type set or map within value.
func duplicates(value any, node *spec.Schema, path *field.Path) (errs field.ErrorList) {
	if node == nil {
		return nil
	}
	switch value := value.(type) {
	case map[string]any:
		for name, v := range value {
			errs = append(errs, duplicates(v, fieldOf(node, name), path.Child(name))...)
		}
	case []any:
		unique, seen := node.Extensions[listType] == "set" || node.Extensions[listType] == "map", map[string]int{}
		for i, item := range value {
			errs = append(errs, duplicates(item, itemsOf(node), path.Index(i))...)
			if unique {
				id := identity(item, node)
				data, _ := json.Marshal(id) // the item was decoded from JSON
				if seen[string(data)]++; seen[string(data)] == 2 {
					errs = append(errs, field.Duplicate(path.Index(i), id))
				}
			}
		}
	}
	return errs
}

// identity returns the keys of an item if the list is of type map, and otherwise the item.
func identity(item any, list *spec.Schema) any {
	fields, isObject := item.(map[string]any)
	names, keyed := list.Extensions.GetStringSlice(listMapKeys)
	if !isObject || !keyed {
		return item
	}
	keys := map[string]any{}
	for _, name := range names {
		if v, ok := fields[name]; ok {
			keys[name] = v
		}
	}
	return keys
}
