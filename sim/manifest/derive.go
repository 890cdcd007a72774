package manifest

import (
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// schema returns the schema that objects of this kind are validated against. It comes from the
// embedded Kubernetes API schema, or is derived from the Go type if that schema lacks the kind.
func (r *readable) schema() *knownType {
	if r.known != "" {
		return known()[r.known]
	}
	d := deriver{}
	return d.typeOf(r.simulated)
}

// deriver builds a validation schema from a Go type's json tags. A struct that mirrors a Kubernetes
// API type, such as ObjectMeta, accepts all fields of that API type, even fields that the struct
// lacks. The map caches the types seen so far, which allows recursive types.
type deriver map[reflect.Type]*knownType

// shapesOfKinds maps each reflect.Kind to its JSON shape. Values of unlisted kinds, such as floats,
// are checked only when they are decoded.
var shapesOfKinds = map[reflect.Kind]shape{
	reflect.Struct: isObject, reflect.Slice: isList, reflect.Map: isMap,
	reflect.String: isString, reflect.Bool: isBool,
	reflect.Int32: isInt32, reflect.Int64: isInt64, reflect.Int: isInt64,
}

func (d deriver) typeOf(t reflect.Type) *knownType {
	t = field.PointedTo(t)
	if k := counterparts()[t]; k != nil {
		return k
	}
	if k := d[t]; k != nil {
		return k
	}
	k := &knownType{name: t.String(), shape: shapeOfType(t)}
	d[t] = k
	switch k.shape {
	case isObject:
		k.fields = map[string]knownField{}
		d.addFields(k, t, "")
	case isList, isMap:
		k.elem = d.typeOf(t.Elem())
	}
	return k
}

// addFields adds the JSON fields of struct t, including those of embedded structs, to the schema k.
// If t is itself embedded, path holds the dotted Go field names that lead to it.
func (d deriver) addFields(k *knownType, t reflect.Type, path string) {
	for f := range t.Fields() {
		name, inlined := field.NameInJSON(f)
		switch {
		case inlined:
			d.addFields(k, field.PointedTo(f.Type), join(path, f.Name))
		case name != "":
			k.fields[name] = knownField{goPath: join(path, name), typ: d.typeOf(f.Type)}
		}
	}
}

func shapeOfType(t reflect.Type) shape {
	switch {
	case t == reflect.TypeFor[time.Time]():
		return isTime
	case field.IsOpaque(t):
		return isAny
	case t == reflect.TypeFor[[]byte]():
		return isString
	}
	if s, ok := shapesOfKinds[t.Kind()]; ok {
		return s
	}
	return isAny
}

// counterparts maps the structs of packages job and pod to the schemas of the Kubernetes API types
// that they mirror.
var counterparts = sync.OnceValue(func() map[reflect.Type]*knownType {
	found := map[reflect.Type]*knownType{}
	for i := range readables {
		if r := &readables[i]; r.known != "" {
			addCounterparts(found, r.simulated, known()[r.known])
		}
	}
	return found
})

// addCounterparts walks a Go type and an API type in parallel, and records the API type of each
// struct. If a struct mirrors several API types, the first wins.
func addCounterparts(found map[reflect.Type]*knownType, t reflect.Type, k *knownType) {
	t = field.PointedTo(t)
	switch {
	case field.IsOpaque(t):
	case k.elem != nil:
		addCounterparts(found, t.Elem(), k.elem)
	case k.shape == isObject && found[t] == nil:
		found[t] = k
		fields := field.JSONFields(t)
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			addCounterparts(found, fields[name], k.fields[name].typ)
		}
	}
}
