package httpapi

import (
	"encoding/json"
	"maps"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// node is a JSON object in an OpenAPI document.
type node = map[string]any

const gvkExtension = "x-kubernetes-group-version-kind"

// openAPI serves the OpenAPI v3 document for a path such as "/apis/batch/v1", or the index of the
// documents if the path is empty. The documents tell kubectl that the server validates fields, and
// how strategic merge patches merge lists.
func openAPI(resources []*resource, path string) (*response, error) {
	index := node{}
	paths := node{}
	schemas := schemaSet{}
	for _, r := range resources {
		prefix := apiPath(r.gvk.GroupVersion())
		index[strings.TrimPrefix(prefix, "/")] = node{"serverRelativeURL": "/openapi/v3" + prefix}
		if prefix != path {
			continue
		}
		gvk := metav1.GroupVersionKind(r.gvk)
		patches := node{}
		for _, mediaType := range r.patchTypes() {
			patches[mediaType] = node{}
		}
		if r.namespaced {
			prefix += "/namespaces/{namespace}"
		}
		paths[prefix+"/"+r.storage.Resource+"/{name}"] = node{"patch": node{
			gvkExtension: gvk, "requestBody": node{"content": patches},
			"parameters": []node{{"name": "fieldValidation", "in": "query"}, {"name": "dryRun", "in": "query"}},
		}}
		root := node{"type": "object", "x-kubernetes-preserve-unknown-fields": true}
		if o := objects.New(r.gvk); objects.IsBuiltin(o) {
			root = node{"type": "object", "properties": schemas.properties(reflect.TypeOf(o).Elem())}
		} else { // without a schema, kubectl apply cannot compute a strategic merge patch
			delete(patches, string(types.StrategicMergePatchType))
		}
		root[gvkExtension] = []metav1.GroupVersionKind{gvk}
		schemas[r.gvk.Kind] = root
	}
	switch {
	case path == "":
		return &response{value: node{"paths": index}}, nil
	case len(paths) == 0:
		return nil, errNoPath
	}
	return &response{value: node{
		"openapi": "3.0.0", "info": node{"title": "Kubernetes", "version": "unversioned"}, "paths": paths, "components": node{"schemas": schemas},
	}}, nil
}

func apiPath(gv schema.GroupVersion) string {
	if gv.Group == "" {
		return "/api/" + gv.Version
	}
	return "/apis/" + gv.String()
}

// schemaSet holds the named schemas of a document.
type schemaSet map[string]node

// of returns the OpenAPI schema of a Go type, and records in s the schemas of the structs that it uses.
func (s schemaSet) of(t reflect.Type) node {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return s.of(t.Elem())
	case kind == reflect.Struct:
		name := strings.ReplaceAll(t.PkgPath(), "/", ".") + "." + t.Name()
		if t.Implements(reflect.TypeFor[json.Marshaler]()) { // a time, a quantity or raw JSON
			s[name] = node{"description": ""} // kubectl explain fails for an empty schema
		} else if s[name] == nil {
			s[name] = node{"type": "object"}
			s[name]["properties"] = s.properties(t)
		}
		return node{"allOf": []node{{"$ref": "#/components/schemas/" + name}}}
	case kind == reflect.Map:
		return node{"type": "object", "additionalProperties": s.of(t.Elem())}
	case kind == reflect.String || t == reflect.TypeFor[[]byte]():
		return node{"type": "string"}
	case kind == reflect.Slice:
		return node{"type": "array", "items": s.of(t.Elem())}
	case kind == reflect.Bool:
		return node{"type": "boolean"}
	}
	return node{"type": "integer"}
}

// properties returns the schemas of a struct's fields.
func (s schemaSet) properties(t reflect.Type) node {
	properties := node{}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" {
			if f.Anonymous && f.Type.Kind() == reflect.Struct {
				maps.Copy(properties, s.properties(f.Type))
			}
			continue
		}
		property := s.of(f.Type)
		if strategy := f.Tag.Get("patchStrategy"); strategy != "" {
			property["x-kubernetes-patch-strategy"] = strategy
		}
		if key := f.Tag.Get("patchMergeKey"); key != "" {
			property["x-kubernetes-patch-merge-key"] = key
		}
		if documented, ok := reflect.Zero(t).Interface().(interface{ SwaggerDoc() map[string]string }); ok {
			property["description"] = documented.SwaggerDoc()[name]
		}
		properties[name] = property
	}
	return properties
}
