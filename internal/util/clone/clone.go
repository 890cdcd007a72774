// Package clone makes deep copies of API objects, so that callers can modify them safely.
package clone

import (
	"maps"
	"reflect"
	"slices"
	"sync"
)

// Of returns a deep copy of *p, or nil if p is nil. It handles structs, pointers, slices, maps,
// strings and numbers. Unexported fields, such as the fields of a time.Time, stay shared because
// callers cannot modify them.
func Of[T any](p *T) *T {
	if p == nil {
		return nil
	}
	fresh := new(*p)
	Detach(fresh)
	return fresh
}

// Values returns shallow copies of the values that the pointers point to.
func Values[T any](pointers []*T) []T {
	values := make([]T, len(pointers))
	for i, p := range pointers {
		values[i] = *p
	}
	return values
}

// Detach turns *p from a shallow copy into a deep copy by replacing its pointers, slices and maps.
func Detach[T any](p *T) {
	if plan := planOf(reflect.TypeFor[T]()); plan != nil {
		detach(reflect.ValueOf(p).Elem(), plan)
	}
}

// plan describes how to deep-copy a type that contains pointers, slices or maps.
type plan struct {
	// fields lists the struct fields that contain references.
	fields []fieldPlan
	// elem is the plan for the element type of a pointer, slice or map, or nil if a shallow copy of
	// the element is enough.
	elem *plan
}

type fieldPlan struct {
	index int
	plan  *plan
}

// plans caches the plan for each reflect.Type. A type's plan never changes.
var plans sync.Map

func planOf(t reflect.Type) *plan {
	if known, ok := plans.Load(t); ok {
		return known.(*plan)
	}
	p := planner{}.planOf(t)
	plans.Store(t, p)
	return p
}

// planner builds the plans for a type and its component types. It remembers plans in progress, so
// that recursive types work.
type planner map[reflect.Type]*plan

func (made planner) planOf(t reflect.Type) *plan {
	if !holdsReferences(t) {
		return nil
	}
	if p := made[t]; p != nil {
		return p
	}
	p := &plan{}
	made[t] = p
	if t.Kind() != reflect.Struct {
		p.elem = made.planOf(t.Elem())
		return p
	}
	for i := range t.NumField() {
		if f := t.Field(i); !f.IsExported() {
			continue
		}
		if f := made.planOf(t.Field(i).Type); f != nil {
			p.fields = append(p.fields, fieldPlan{i, f})
		}
	}
	return p
}

// holdsReferences reports whether a shallow copy of a value of type t shares memory with the
// original. It ignores the location of a time.Time, which is immutable.
func holdsReferences(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return true
	case reflect.Struct:
		for f := range t.Fields() {
			if f.IsExported() && holdsReferences(f.Type) {
				return true
			}
		}
	}
	return false
}

// detach replaces the pointers, slices and maps in v with deep copies. It checks for nil first,
// because most references in an API object are nil.
func detach(v reflect.Value, p *plan) {
	if v.Kind() == reflect.Struct {
		for _, f := range p.fields {
			detach(v.Field(f.index), f.plan)
		}
		return
	}
	if v.IsNil() {
		return
	}
	switch to := v.Addr().Interface().(type) { // avoid reflection for the most common types
	case *map[string]string:
		*to = maps.Clone(*to)
		return
	case *[]string:
		*to = slices.Clone(*to)
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		fresh := reflect.New(v.Type().Elem())
		fresh.Elem().Set(v.Elem())
		if p.elem != nil {
			detach(fresh.Elem(), p.elem)
		}
		v.Set(fresh)
	case reflect.Slice:
		detachSlice(v, p)
	case reflect.Map:
		detachMap(v, p)
	}
}

func detachSlice(v reflect.Value, p *plan) {
	fresh := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	reflect.Copy(fresh, v)
	if p.elem != nil {
		for i := range fresh.Len() {
			detach(fresh.Index(i), p.elem)
		}
	}
	v.Set(fresh)
}

func detachMap(v reflect.Value, p *plan) {
	fresh := reflect.MakeMapWithSize(v.Type(), v.Len())
	for it := v.MapRange(); it.Next(); {
		value := it.Value()
		if p.elem != nil {
			value = reflect.New(v.Type().Elem()).Elem()
			value.Set(it.Value())
			detach(value, p.elem)
		}
		fresh.SetMapIndex(it.Key(), value)
	}
	v.Set(fresh)
}
