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
// if the resource is new. An update may keep an invalid value, so that a stricter schema does not lock
// existing objects (upstream: validation ratcheting). If old has duplicates in a list, Kubernetes
// does not look for duplicates at all.
func (s *Schema) Validate(resource, old map[string]any) field.ErrorList {
	var errs field.ErrorList
	for _, err := range (ratchet{node: &s.root, old: old}).Validate(resource).Errors {
		errs = append(errs, fieldError(err))
	}
	if found := s.duplicates(resource); len(found) > 0 && len(s.duplicates(old)) == 0 {
		errs = append(errs, found...)
	}
	slices.SortStableFunc(errs, func(a, b *field.Error) int { return cmp.Compare(a.Field, b.Field) })
	return errs
}

// ValidateStatus is like Validate, but checks only the status.
func (s *Schema) ValidateStatus(resource, old map[string]any) field.ErrorList {
	var status Schema
	status.root.Properties = map[string]spec.Schema{"status": s.root.Properties["status"]}
	return status.Validate(resource, old)
}

// A ratchet validates a value against the schema node, but skips the parts that an update leaves unchanged. Kubernetes
// calls this validation ratcheting.
type ratchet struct {
	validate.ValueValidator // nil, because package validate calls only Validate
	node                    *spec.Schema
	path                    string
	old                     any // nil if there is no earlier value
}

// Validate checks a value against r.node, unless the value equals r.old. It checks each field and
// item in the same way, against its own old value.
func (r ratchet) Validate(value any) *validate.Result {
	if r.old != nil && reflect.DeepEqual(value, r.old) {
		return new(validate.Result)
	}
	oldFields, _ := r.old.(map[string]any)
	oldItems := map[string]any{} // only items in a list of type map can be matched with their old values
	if list, ok := r.old.([]any); ok && r.node.Extensions[listType] == "map" {
		for _, item := range list {
			oldItems[identityKey(item, r.node)] = item
		}
	}
	return validate.NewSchemaValidator(r.node, nil, r.path, strfmt.Default, func(o *validate.SchemaValidatorOptions) {
		o.NewValidatorForField = func(name string, node *spec.Schema, _ any, path string, _ strfmt.Registry, _ ...validate.Option) validate.ValueValidator {
			return ratchet{node: node, path: path, old: oldFields[name]}
		}
		o.NewValidatorForIndex = func(i int, node *spec.Schema, _ any, path string, _ strfmt.Registry, _ ...validate.Option) validate.ValueValidator {
			item := ratchet{node: node, path: path}
			if list, ok := value.([]any); ok && len(oldItems) > 0 {
				item.old = oldItems[identityKey(list[i], r.node)]
			}
			return item
		}
	}).Validate(value)
}

// fieldError converts an error from the OpenAPI validator to the field.Error that kube-apiserver would report.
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

// duplicates returns an error for each repeated item in the lists of a custom resource.
func (s *Schema) duplicates(resource map[string]any) (errs field.ErrorList) {
	for name, value := range resource {
		if name != "metadata" { // the API server's own rules for metadata allow duplicates
			errs = append(errs, duplicates(value, fieldOf(&s.root, name), field.NewPath(name))...)
		}
	}
	return errs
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
		unique := node.Extensions[listType] == "set" || node.Extensions[listType] == "map"
		seen := map[string]int{}
		for i, item := range value {
			errs = append(errs, duplicates(item, itemsOf(node), path.Index(i))...)
			if unique {
				key := identityKey(item, node)
				seen[key]++
				if seen[key] == 2 { // report each item only once
					errs = append(errs, field.Duplicate(path.Index(i), identity(item, node)))
				}
			}
		}
	}
	return errs
}

// identityKey returns a string that is equal for items that count as duplicates in a list with the given schema.
func identityKey(item any, list *spec.Schema) string {
	data, _ := json.Marshal(identity(item, list)) // cannot fail: the item was decoded from JSON
	return string(data)
}

// identity returns the part of a list item that must be unique: its x-kubernetes-list-map-keys fields if the list's
// schema names any, and otherwise the whole item.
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
