package field

import (
	"cmp"
	"encoding"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// NameInJSON returns the JSON name of a struct field, or "" if it has none. It also reports whether
// the field is a struct whose fields are inlined, because it is embedded or has an "inline" tag.
func NameInJSON(f reflect.StructField) (name string, inlined bool) {
	tag := f.Tag.Get("json")
	name, _, _ = strings.Cut(tag, ",")
	switch {
	case hasInlineTag(f), f.Anonymous && name == "" && PointedTo(f.Type).Kind() == reflect.Struct:
		return "", true
	case !f.IsExported(), tag == "-":
		return "", false
	case name == "":
		return f.Name, false
	}
	return name, false
}

// hasInlineTag reports whether f's own fields appear directly in the JSON of its struct, as with pod.Spec.Extra.
func hasInlineTag(f reflect.StructField) bool { return f.Tag.Get("inline") == "true" }

// IsOpaque reports whether a type decodes itself, so that its fields do not describe its JSON form.
func IsOpaque(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	if !p.Implements(reflect.TypeFor[json.Unmarshaler]()) && !p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return false
	}
	return t.Kind() != reflect.Struct || !slices.ContainsFunc(reflect.VisibleFields(t), hasInlineTag)
}

var jsonFields sync.Map // caches JSONFields by type

// JSONFields returns the types of a struct's fields by their JSON names, including inlined fields.
// It returns nil if t is not a struct or is opaque. The caller must not change the map.
func JSONFields(t reflect.Type) map[string]reflect.Type {
	if t = PointedTo(t); t.Kind() != reflect.Struct {
		return nil
	}
	if known, ok := jsonFields.Load(t); ok {
		return known.(map[string]reflect.Type)
	}
	var fields map[string]reflect.Type
	if !IsOpaque(t) {
		fields = map[string]reflect.Type{}
		for f := range t.Fields() {
			if name, inlined := NameInJSON(f); inlined {
				maps.Copy(fields, JSONFields(f.Type))
			} else if name != "" {
				fields[name] = f.Type
			}
		}
	}
	jsonFields.Store(t, fields)
	return fields
}

// PointedTo returns t without its pointers.
func PointedTo(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// DropUnknown deletes the fields that type t does not have from a decoded JSON value at p, and
// returns their paths. Unlike encoding/json, it matches names case-sensitively.
func DropUnknown(p Path, value any, t reflect.Type) (dropped []Path) {
	switch value := value.(type) {
	case []any:
		if t = PointedTo(t); t.Kind() == reflect.Slice {
			for i, item := range value {
				dropped = append(dropped, DropUnknown(p.Index(i), item, t.Elem())...)
			}
		}
	case map[string]any:
		fields := JSONFields(t)
		if fields == nil {
			return nil
		}
		for _, name := range Keys(value) {
			if inner, ok := fields[name]; ok {
				dropped = append(dropped, DropUnknown(p.Child(name), value[name], inner)...)
			} else {
				delete(value, name)
				dropped = append(dropped, p.Child(name))
			}
		}
	}
	return dropped
}

// QuoteScalars returns a decoded JSON value in which each number or boolean that type t expects to be
// a string is replaced by its text. It changes maps and lists in place. If it replaced any, it also
// returns the error that encoding/json would report for the first.
func QuoteScalars(value any, t reflect.Type) (_ any, first *json.UnmarshalTypeError) {
	t = PointedTo(t)
	wantsString := t.Kind() == reflect.String && !IsOpaque(t)
	var err *json.UnmarshalTypeError
	switch value := value.(type) {
	case bool:
		if wantsString {
			return strconv.FormatBool(value), &json.UnmarshalTypeError{Value: "bool", Type: t}
		}
	case json.Number:
		if wantsString {
			return value.String(), &json.UnmarshalTypeError{Value: "number", Type: t}
		}
	case []any:
		for i := 0; i < len(value) && t.Kind() == reflect.Slice; i++ {
			value[i], err = QuoteScalars(value[i], t.Elem())
			first = cmp.Or(first, err)
		}
	case map[string]any:
		for _, name := range Keys(value) {
			if t.Kind() == reflect.Map {
				value[name], err = QuoteScalars(value[name], t.Elem())
			} else if inner, ok := JSONFields(t)[name]; ok {
				if value[name], err = QuoteScalars(value[name], inner); err != nil {
					err.Struct, err.Field = cmp.Or(err.Struct, t.Name()), strings.TrimSuffix(name+"."+err.Field, ".")
				}
			}
			first = cmp.Or(first, err)
		}
	}
	return value, first
}
