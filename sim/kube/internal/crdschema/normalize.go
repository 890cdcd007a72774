package crdschema

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// Prune deletes the fields of a custom resource that the schema does not declare, and returns their
// sorted paths.
func (s *Schema) Prune(resource map[string]any) (unknown []string) {
	prune(resource, &s.root, nil, false, &unknown)
	slices.Sort(unknown)
	return unknown
}

// prune recursively deletes the fields of value that its schema, node, does not declare, and appends their paths to
// *unknown. If keep is true, value is treated as if node set x-kubernetes-preserve-unknown-fields, which items inherit.
func prune(value any, node *spec.Schema, path *field.Path, keep bool, unknown *[]string) {
	if node == nil {
		node = new(spec.Schema)
	}
	keep = keep || has(node, preserveUnknown)
	switch value := value.(type) {
	case map[string]any:
		for name, v := range value {
			if child := fieldOf(node, name); child != nil || node.AdditionalProperties != nil {
				prune(v, child, path.Child(name), false, unknown)
			} else if !keep {
				delete(value, name)
				*unknown = append(*unknown, path.Child(name).String())
			}
		}
	case []any:
		for i, v := range value {
			prune(v, itemsOf(node), path.Index(i), keep, unknown)
		}
	}
}

// Default sets the missing fields of a custom resource that have a default. A field that is null
// counts as missing, and is deleted, unless the schema says that it is nullable.
func (s *Schema) Default(resource map[string]any) { withDefaults(resource, &s.root) }

// withDefaults sets the defaults within value and returns the result. A null value is replaced by the schema's default.
func withDefaults(value any, node *spec.Schema) any {
	if node == nil {
		return value
	}
	if value == nil && !node.Nullable {
		value = defaultOf(node)
	}
	switch value := value.(type) {
	case map[string]any:
		for name, property := range node.Properties {
			if _, set := value[name]; !set && property.Default != nil {
				value[name] = defaultOf(&property)
			}
		}
		for name, v := range value {
			child := fieldOf(node, name)
			value[name] = withDefaults(v, child)
			if value[name] == nil && child != nil && !child.Nullable {
				delete(value, name)
			}
		}
	case []any:
		for i, v := range value {
			value[i] = withDefaults(v, itemsOf(node))
		}
	}
	return value
}

// defaultOf returns a copy of node's default value, in which whole numbers are of type int64.
func defaultOf(node *spec.Schema) (value any) {
	_ = objects.Convert(node.Default, &value) // cannot fail: the default was decoded from JSON
	return value
}
