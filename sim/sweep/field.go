package sweep

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

// setField parses text and stores it in a field of a Job or a Job template. path is the field's
// path in the manifest. A path that does not start with spec or metadata is relative to spec.
func setField(of any, path, text string) error {
	steps := strings.Split(fullPath(path), ".")
	path = legible.Line(path) // from here on, path is used only in errors
	v := reflect.ValueOf(of).Elem()
	at := ""
	for i, step := range steps {
		if v.Kind() == reflect.Map { // a key may contain dots, as in kubernetes.io/os
			return setEntry(v, strings.Join(steps[i:], "."), path, text)
		}
		name, index, indexed, err := splitStep(step)
		if err != nil {
			return fmt.Errorf("%s: Invalid value: %q: %w", path, step, err)
		}
		v = allocated(v)
		child, known := childOf(v, name)
		if !child.IsValid() {
			return fmt.Errorf("%s: unknown field %q: supported fields: %s", path, strings.TrimPrefix(at+"."+name, "."), strings.Join(known, ", "))
		}
		v, at = child, strings.TrimPrefix(at+"."+step, ".")
		if !indexed {
			continue
		}
		v = allocated(v)
		if v.Kind() != reflect.Slice || index >= v.Len() {
			return fmt.Errorf("%s: there is no %s in the Job", path, at)
		}
		v = v.Index(index)
	}
	return setScalar(allocated(v), path, text)
}

// setEntry sets an entry of a map with string keys. It allocates the map if it is nil.
func setEntry(m reflect.Value, key, path, text string) error {
	value := reflect.New(m.Type().Elem()).Elem()
	if err := setScalar(value, path, text); err != nil {
		return err
	}
	if m.IsNil() {
		m.Set(reflect.MakeMap(m.Type()))
	}
	m.SetMapIndex(reflect.ValueOf(key).Convert(m.Type().Key()), value)
	return nil
}

// shortNames maps abbreviations to field paths relative to spec.
var shortNames = map[string]string{"limit": "backoffLimit", "deadline": "activeDeadlineSeconds", "restartPolicy": "template.spec.restartPolicy"}

// fullPath expands a short name or a path relative to spec into a path from the root of the Job.
func fullPath(path string) string {
	first, _, _ := strings.Cut(path, ".")
	if first == "spec" || first == "metadata" {
		return path
	}
	return "spec." + cmp.Or(shortNames[path], path)
}

// jobPath is like fullPath, but also accepts the path of a Job's field in a CronJob.
func jobPath(path string) string { return strings.TrimPrefix(fullPath(path), "spec.jobTemplate.") }

// rootOf returns the object at which a path starts. A field that both kinds have, such as suspend, is the Job's.
func (f *form) rootOf(path string) any {
	steps := strings.Split(fullPath(path), ".")
	isInSpec := len(steps) > 1 && steps[0] == "spec"
	if f.cron != nil && isInSpec && steps[1] != "suspend" {
		if child, _ := childOf(reflect.ValueOf(&f.cron.Spec).Elem(), steps[1]); child.IsValid() {
			return f.cron
		}
	}
	return f.root
}

// splitStep splits a path element such as containers[0] into its name and index.
func splitStep(step string) (name string, index int, indexed bool, err error) {
	name, rest, indexed := strings.Cut(step, "[")
	if !indexed {
		return name, 0, false, nil
	}
	index, err = strconv.Atoi(strings.TrimSuffix(rest, "]"))
	if err != nil || index < 0 || !strings.HasSuffix(rest, "]") {
		return name, 0, true, fmt.Errorf("must be a name, or a name and an index such as containers[0]")
	}
	return name, index, true, nil
}

// allocated dereferences v, and allocates a zero value for each nil pointer on the way.
func allocated(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer {
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		v = v.Elem()
	}
	return v
}

// childOf returns the struct field with the given JSON name. If there is no such field, it returns
// the names of the existing fields.
func childOf(v reflect.Value, name string) (child reflect.Value, known []string) {
	if v.Kind() != reflect.Struct {
		return reflect.Value{}, []string{"none"}
	}
	for f, value := range v.Fields() {
		switch own, isInlined := field.NameInJSON(f); {
		case isInlined: // a pointer stays nil unless one of its fields is set
			inner, more := childOf(reflect.New(field.PointedTo(f.Type)).Elem(), name)
			if inner.IsValid() {
				return childOf(allocated(value), name)
			}
			known = append(known, more...)
		case own == "" || f.Tag.Get("json") == "":
		case own == name:
			return value, nil
		default:
			known = append(known, own)
		}
	}
	return reflect.Value{}, known
}

// setScalar parses text according to the type of v, and stores the result in v.
func setScalar(v reflect.Value, path, text string) error {
	switch {
	case v.CanInt():
		n, err := strconv.ParseInt(text, 10, v.Type().Bits())
		if err != nil {
			return fmt.Errorf("%s: Invalid value: %q: must be a whole number%s", path, text, numberHint(path, text, v.Type().Bits()))
		}
		v.SetInt(n)
	case v.Kind() == reflect.Bool:
		if text != "true" && text != "false" {
			return fmt.Errorf("%s: Invalid value: %q: must be true or false", path, text)
		}
		v.SetBool(text == "true")
	case v.Kind() == reflect.String && v.Type() != reflect.TypeFor[pod.RawJSON]():
		v.SetString(text)
	case strings.HasPrefix(text, "{") || strings.HasPrefix(text, "["):
		v.SetZero()
		if err := yaml.UnmarshalStrict([]byte(text), v.Addr().Interface()); err != nil {
			return fmt.Errorf("%s: Invalid value: %q: %w", path, text, err)
		}
	default:
		return fmt.Errorf("%s: Invalid value: %q: only number, string and boolean fields take a plain value; write {...} or [...] in YAML", path, text)
	}
	return nil
}

// numberHint completes the error for a text that is not an integer with that many bits.
func numberHint(path, text string, bits int) string {
	digits := strings.TrimPrefix(text, "-")
	switch {
	case strings.Trim(digits, "0123456789") == "":
		return fmt.Sprintf(" of %d bits", bits)
	case strings.Contains(text, "="):
		return "; use one --set or --vary for each field"
	case strings.ContainsAny(digits, "-, [") || strings.Contains(text, ".."):
		return "; to try several, give sweep --vary a list or range such as 1,2,4 or 1..5"
	case strings.HasSuffix(fullPath(path), "Seconds"):
		return " of seconds, such as 300 for five minutes"
	}
	return ""
}
