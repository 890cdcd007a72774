package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jobsim/jobsim"
)

// changes collects the differences between two revisions of an object, in field order. Each difference
// has the form path=value with the new value, or path=- for a removed field. For a new struct, every
// field is listed.
//
// Paths use the API's field names. A list element is identified by its name or type if it has one, so that an
// insertion at the front does not change the other elements. The list's order is then recorded separately.
type changes struct {
	recorder *Recorder
	// without lists the field paths, such as "metadata.uid", that are not compared.
	without []string
	found   []string
}

var (
	timeType = reflect.TypeFor[time.Time]()
	typeMeta = reflect.TypeFor[jobsim.TypeMeta]()
)

// compare records the differences between two values of the same type.
func (c *changes) compare(path string, old, now reflect.Value) {
	switch {
	case slices.Contains(c.without, path):
	case now.Type() == timeType:
		if a, b := old.Interface().(time.Time), now.Interface().(time.Time); !a.Equal(b) {
			c.found = append(c.found, path+"="+c.recorder.moment(&b))
		}
	default:
		c.compareKind(path, old, now)
	}
}

func (c *changes) compareKind(path string, old, now reflect.Value) {
	switch now.Kind() {
	case reflect.Struct:
		c.compareFields(path, old, now)
	case reflect.Pointer:
		c.comparePointers(path, old, now)
	case reflect.Map:
		c.compareMaps(path, old, now)
	case reflect.Slice:
		c.compareLists(path, old, now)
	default:
		if !old.Equal(now) {
			c.found = append(c.found, path+"="+c.text(now))
		}
	}
}

func (c *changes) compareFields(path string, old, now reflect.Value) {
	for i, field := range fieldsOf(now.Type()) {
		if a, b := old.Field(i), now.Field(i); field != "" && !isUntouched(a, b) {
			c.compare(join(path, field), a, b)
		}
	}
}

// isUntouched reports whether two values are equal, without following pointers. It is a fast path: most
// fields do not change between revisions, and building their paths would dominate the cost.
func isUntouched(old, now reflect.Value) bool {
	switch now.Kind() {
	case reflect.Struct:
		for i := range now.NumField() {
			if !isUntouched(old.Field(i), now.Field(i)) {
				return false
			}
		}
		return true
	case reflect.Pointer, reflect.Map:
		return old.UnsafePointer() == now.UnsafePointer()
	case reflect.Slice:
		return old.Len() == now.Len() && old.UnsafePointer() == now.UnsafePointer()
	case reflect.Interface, reflect.Func, reflect.Chan:
		return false
	}
	return old.Equal(now)
}

// cachedFields caches the results of fieldsOf by struct type.
var cachedFields sync.Map

// fieldsOf returns the JSON name of each field of a struct, or "" for a field that is not compared.
func fieldsOf(t reflect.Type) []string {
	if names, ok := cachedFields.Load(t); ok {
		return names.([]string)
	}
	names := make([]string, t.NumField())
	for i := range names {
		if t.Field(i).Type != typeMeta {
			names[i], _, _ = strings.Cut(t.Field(i).Tag.Get("json"), ",")
		}
	}
	cachedFields.Store(t, names)
	return names
}

func join(path, field string) string {
	if path == "" {
		return field
	}
	return path + "." + field
}

// comparePointers compares two pointers. A change from nil is recorded even if the new value is empty,
// because the API distinguishes unset from empty.
func (c *changes) comparePointers(path string, old, now reflect.Value) {
	switch {
	case old.UnsafePointer() == now.UnsafePointer():
	case now.IsNil():
		c.found = append(c.found, path+"=-")
	case old.IsNil():
		elem := now.Elem()
		if elem.Kind() == reflect.Struct && elem.Type() != timeType {
			c.all(path, elem)
			return
		}
		c.found = append(c.found, path+"="+c.text(elem))
	default:
		c.compare(path, old.Elem(), now.Elem())
	}
}

// all records every non-zero field of a newly added struct, or {} if there is none.
func (c *changes) all(path string, now reflect.Value) {
	before := len(c.found)
	c.compare(path, reflect.Zero(now.Type()), now)
	if len(c.found) == before {
		c.found = append(c.found, path+"={}")
	}
}

func (c *changes) compareMaps(path string, old, now reflect.Value) {
	if reflect.DeepEqual(old.Interface(), now.Interface()) {
		return
	}
	for _, key := range sortedKeys(old, now) {
		name, value := path+"["+c.text(key)+"]", now.MapIndex(key)
		switch before := old.MapIndex(key); {
		case !value.IsValid():
			c.found = append(c.found, name+"=-")
		case !before.IsValid() || !before.Equal(value):
			c.found = append(c.found, name+"="+c.text(value))
		}
	}
}

func sortedKeys(maps ...reflect.Value) []reflect.Value {
	var keys []reflect.Value
	for _, m := range maps {
		keys = append(keys, m.MapKeys()...)
	}
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	return slices.CompactFunc(keys, func(a, b reflect.Value) bool { return a.String() == b.String() })
}

// compareLists compares a list of structs element by element, and any other list as a single value.
func (c *changes) compareLists(path string, old, now reflect.Value) {
	switch {
	case old.Len() == now.Len() && (now.Len() == 0 || old.UnsafePointer() == now.UnsafePointer()):
	case now.Type().Elem().Kind() == reflect.Struct:
		c.compareElements(path, old, now)
	case !reflect.DeepEqual(old.Interface(), now.Interface()):
		c.found = append(c.found, path+"="+c.text(now))
	}
}

func (c *changes) compareElements(path string, old, now reflect.Value) {
	before, after := namesOf(old), namesOf(now)
	if !slices.Equal(before, after) {
		c.found = append(c.found, path+"=["+strings.Join(after, " ")+"]")
	}
	for i, name := range after {
		at := path + "[" + name + "]"
		if k := slices.Index(before, name); k >= 0 {
			c.compare(at, old.Index(k), now.Index(i))
			continue
		}
		from := len(c.found)
		c.all(at, now.Index(i))
		if from == len(c.found) {
			continue
		}
		if first := c.found[from]; first == at+".name="+name || first == at+".type="+name {
			c.found = slices.Delete(c.found, from, from+1) // the path already contains the name
		}
	}
}

// namesOf returns a key for each element of a list: its Name or Type field, or its position if it has
// neither.
func namesOf(list reflect.Value) []string {
	names := make([]string, list.Len())
	for i := range names {
		names[i] = strconv.Itoa(i)
		for _, field := range []string{"Name", "Type"} {
			if f := list.Index(i).FieldByName(field); f.IsValid() && f.Kind() == reflect.String {
				if name := f.String(); !slices.Contains(names[:i], name) {
					names[i] = name
				}
				break
			}
		}
	}
	return names
}

// text formats a value, replacing random pod names with stable labels such as "#3". It quotes a string that is empty or
// contains white space or quotes.
func (c *changes) text(v reflect.Value) string {
	switch v.Kind() {
	case reflect.String:
		s := c.recorder.relabel(v.String())
		if s == "" || strings.ContainsAny(s, " \n\t\"") {
			return strconv.Quote(s)
		}
		return s
	case reflect.Slice:
		texts := make([]string, v.Len())
		for i := range texts {
			texts[i] = c.text(v.Index(i))
		}
		return "[" + strings.Join(texts, " ") + "]"
	}
	if v.Type() == timeType {
		t := v.Interface().(time.Time)
		return c.recorder.moment(&t)
	}
	return fmt.Sprint(v.Interface())
}
