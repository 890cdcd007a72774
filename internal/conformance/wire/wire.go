// Package wire converts objects between jobsim's types and Kubernetes' types, with the same result as
// encoding and decoding the API's JSON.
package wire

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/pod"
)

// Over converts a From to a To by copying the fields that have the same JSON name in both types. It uses
// reflection because a JSON round trip dominated the tests' run time. A test checks that the results match.
func Over[From, To any](from *From) *To {
	to := new(To)
	copierOf(reflect.TypeFor[To](), reflect.TypeFor[From]())(reflect.ValueOf(to).Elem(), reflect.ValueOf(from).Elem())
	return to
}

// copier copies its second argument into its first. Both must be addressable, and the destination must be zero.
type copier func(to, from reflect.Value)

type typePair struct{ to, from reflect.Type }

// copiers caches the copy function for each pair of destination and source types.
var copiers sync.Map

func copierOf(to, from reflect.Type) copier {
	pair := typePair{to, from}
	if known, ok := copiers.Load(pair); ok {
		return known.(copier)
	}
	made := newCopier(to, from)
	copiers.Store(pair, made)
	return made
}

var (
	timeType     = reflect.TypeFor[time.Time]()
	metaTimeType = reflect.TypeFor[metav1.Time]()
)

func newCopier(to, from reflect.Type) copier {
	switch {
	case from == metaTimeType && to == timeType:
		return func(to, from reflect.Value) {
			if t := from.Addr().Interface().(*metav1.Time); !t.IsZero() {
				*to.Addr().Interface().(*time.Time) = t.Truncate(time.Second).UTC()
			}
		}
	case from == timeType && to == metaTimeType:
		return func(to, from reflect.Value) {
			if t := from.Addr().Interface().(*time.Time); !t.IsZero() {
				to.Addr().Interface().(*metav1.Time).Time = t.Local()
			}
		}
	case writesItself(from) || writesItself(to) || to.Kind() != from.Kind():
		return byJSON
	}
	switch from.Kind() {
	case reflect.Struct:
		return structCopier(to, from)
	case reflect.Pointer:
		return pointerCopier(to, from)
	case reflect.Slice:
		return sliceCopier(to, from)
	case reflect.Map:
		return mapCopier(to, from)
	case reflect.Interface:
		return byJSON
	}
	return func(to, from reflect.Value) { to.Set(from.Convert(to.Type())) }
}

// writesItself reports whether values of type t must be copied through JSON because t has a MarshalJSON method.
// jobsim's pod.Spec and pod.Container are exceptions. They are copied field by field, without their Extra field: no
// controller reads it, and the real API server fills it with defaults.
func writesItself(t reflect.Type) bool {
	if t == reflect.TypeFor[pod.Spec]() || t == reflect.TypeFor[pod.Container]() {
		return false
	}
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]())
}

// byJSON copies a value by marshaling and unmarshaling it.
func byJSON(to, from reflect.Value) {
	raw, err := json.Marshal(from.Addr().Interface())
	if err == nil {
		err = json.Unmarshal(raw, to.Addr().Interface())
	}
	if err != nil {
		panic(fmt.Errorf("wire: %s to %s: %w", from.Type(), to.Type(), err))
	}
}

func pointerCopier(to, from reflect.Type) copier {
	elem := lazy(to.Elem(), from.Elem())
	return func(to, from reflect.Value) {
		if from.IsNil() || isNull(from.Elem()) {
			return
		}
		to.Set(reflect.New(to.Type().Elem()))
		elem(to.Elem(), from.Elem())
	}
}

// isNull reports whether v is a zero metav1.Time, which JSON encodes as null.
func isNull(v reflect.Value) bool { return v.Type() == metaTimeType && v.IsZero() }

func sliceCopier(to, from reflect.Type) copier {
	elem := lazy(to.Elem(), from.Elem())
	return func(to, from reflect.Value) {
		if from.IsNil() {
			return
		}
		to.Set(reflect.MakeSlice(to.Type(), from.Len(), from.Len()))
		for i := range from.Len() {
			elem(to.Index(i), from.Index(i))
		}
	}
}

func mapCopier(to, from reflect.Type) copier {
	key, elem := lazy(to.Key(), from.Key()), lazy(to.Elem(), from.Elem())
	return func(to, from reflect.Value) {
		if from.IsNil() {
			return
		}
		to.Set(reflect.MakeMapWithSize(to.Type(), from.Len()))
		for entries := from.MapRange(); entries.Next(); {
			to.SetMapIndex(copied(key, to.Type().Key(), entries.Key()), copied(elem, to.Type().Elem(), entries.Value()))
		}
	}
}

// copied returns a converted copy of an unaddressable value, such as a map key or element.
func copied(c copier, to reflect.Type, from reflect.Value) reflect.Value {
	addressed := reflect.New(from.Type()).Elem()
	addressed.Set(from)
	v := reflect.New(to).Elem()
	c(v, addressed)
	return v
}

// lazy returns a copier that is built on first use, so that recursive types do not recurse forever.
func lazy(to, from reflect.Type) copier {
	made := sync.OnceValue(func() copier { return copierOf(to, from) })
	return func(t, f reflect.Value) { made()(t, f) }
}

// structCopier returns a copier for the fields that both struct types have.
func structCopier(to, from reflect.Type) copier {
	type pair struct {
		to, from  []int
		omitEmpty bool
		copy      copier
	}
	var pairs []pair
	theirs := fields(to)
	for name, f := range fields(from) {
		if t, ok := theirs[name]; ok {
			pairs = append(pairs, pair{t.index, f.index, f.omitEmpty, lazy(t.typ, f.typ)})
		}
	}
	return func(to, from reflect.Value) {
		for _, p := range pairs {
			value := from.FieldByIndex(p.from)
			if value.IsZero() || p.omitEmpty && isEmpty(value) {
				continue
			}
			p.copy(to.FieldByIndex(p.to), value)
		}
	}
}

func isEmpty(v reflect.Value) bool {
	return (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
}

// field describes a struct field that appears in JSON.
type field struct {
	index     []int
	typ       reflect.Type
	omitEmpty bool
}

// fields returns the fields of struct type t by JSON name, including the fields of embedded structs.
func fields(t reflect.Type) map[string]field {
	found := map[string]field{}
	for i := range t.NumField() {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case name == "-" || !f.IsExported():
		case f.Anonymous && name == "":
			for inner, of := range fields(f.Type) {
				of.index = append([]int{i}, of.index...)
				found[inner] = of
			}
		case name == "":
			found[f.Name] = field{[]int{i}, f.Type, false}
		default:
			found[name] = field{[]int{i}, f.Type, strings.Contains(options, "omitempty")}
		}
	}
	return found
}
