// Package eachfield lets a test change each field of an object in turn, to find code that forgets a field.
package eachfield

import (
	"reflect"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// Change changes each field below v in turn, and restores it. It calls visit with the path of the
// field and a function that makes the change. A nil struct or an empty list on the path is filled in first.
func Change(v reflect.Value, path string, visit func(path string, change func())) {
	old := reflect.ValueOf(v.Interface())
	defer v.Set(old)
	if sample := sampleOf(v.Type()); sample.IsValid() {
		visit(path, func() { v.Set(sample) })
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		Change(v.Elem(), path, visit)
	case reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		Change(v.Index(0), path, visit)
	default:
		for _, name := range []string{"Name", "Key"} { // most structs are invalid without these fields
			if f := v.FieldByName(name); f.Kind() == reflect.String && f.IsZero() {
				f.SetString("a")
			}
		}
		for f, value := range v.Fields() {
			if f.IsExported() {
				Change(value, path+"."+f.Name, visit)
			}
		}
	}
}

// sampleOf returns a value of type t that is not zero. The result is invalid if t has fields to visit.
func sampleOf(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	switch {
	case t == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1e9, 0)))
	case t == reflect.TypeFor[pod.RawJSON]():
		v.Set(reflect.ValueOf(pod.RawJSON("{}")))
	case t == reflect.TypeFor[pod.Port]():
		v.Set(reflect.ValueOf(pod.Port{Number: 2}))
	case t.Kind() == reflect.String:
		v.SetString("2") // valid as a name, a label and a quantity
	case t.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(2)
	case t.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(sampleOf(t.Key()), sampleOf(t.Elem()))
	default:
		return reflect.Value{}
	}
	return v
}
