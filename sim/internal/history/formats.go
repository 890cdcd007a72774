package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// This file builds the error messages for input that is not an export of Kubernetes objects.

var (
	describeOutput = regexp.MustCompile(`(?m)^\s*(Name: +\S+\s+(Namespace|Labels|Priority): |Events:\s+(<none>|Type )|Type +Reason +Age |Pods Statuses: )`)
	tableOutput    = regexp.MustCompile(`(?m)^\s*((NAMESPACE|NAME|LAST SEEN)[ \t]+[A-Z]{2}|(\S+ +){1,3}(\d+/\d+|Normal|Warning) {2,}\S)`)
)

// wrongFormat returns an error if the text is human-readable kubectl output, such as a table.
// Otherwise it returns nil.
func (r *Reader) wrongFormat(text []byte) error {
	switch {
	case describeOutput.Match(text):
		return r.instead("the output of kubectl describe")
	case tableOutput.Match(text) && !manifestKey.Match(text):
		return r.instead("a table")
	}
	return nil
}

// manifestKey recognizes a YAML manifest, so that a manifest that quotes a table is not mistaken
// for a table.
var manifestKey = regexp.MustCompile(`(?m)^(apiVersion|kind):`)

func (r *Reader) instead(format string) error {
	return fmt.Errorf("this is %s, which jobsim cannot read; run %s instead", format, r.Command)
}

// statusKind is the kind of object with which the API server answers a request that has failed.
const statusKind = "Status"

// savedError returns the error that a Status reports, or nil if it reports none.
func savedError(raw []byte) error {
	var s struct {
		Status, Reason, Message string
		Code                    int
	}
	if json.Unmarshal(raw, &s) != nil || s.Status != "Failure" { // a custom resource may have the same kind name
		return nil
	}
	code := strings.TrimSpace(fmt.Sprint(s.Code, " ", legible.Line(s.Reason)))
	return fmt.Errorf("this is an error from the API server (%s: %s); fix that, and export the objects again", code, legible.Line(s.Message))
}

// unmarshal is like [json.Unmarshal], but its error names JSON types instead of Go types.
func unmarshal(raw []byte, to any) error {
	if err := json.Unmarshal(raw, to); err != nil {
		return inJSONTerms(err, raw, to)
	}
	return nil
}

// inJSONTerms rewords an error in decoding raw into to, so that it names JSON types instead of Go types.
func inJSONTerms(err error, raw []byte, to any) error {
	const wantTime = "must be a time such as 2026-01-31T18:30:00Z"
	if e, ok := errors.AsType[*time.ParseError](err); ok {
		return fmt.Errorf("invalid timestamp %q: %s", e.Value, wantTime)
	}
	e, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	if e.Type == reflect.TypeFor[time.Time]() {
		return errors.New("invalid timestamp: " + wantTime)
	}
	want := "an integer in the field's range"
	switch e.Type.Kind() {
	case reflect.Struct, reflect.Map:
		want = "an object"
	case reflect.Slice:
		want = "an array"
	case reflect.String:
		want = "a string"
	case reflect.Bool:
		want = "true or false"
	}
	got := "a " + e.Value
	if e.Value == "array" || e.Value == "object" {
		got = "an " + e.Value
	}
	path, _ := pathOf(e, raw, reflect.TypeOf(to))
	return errors.New(strings.TrimPrefix(fmt.Sprintf("%s: must be %s, not %s", strings.Join(path, "."), want, got), ": "))
}

// pathOf returns the names of the fields that lead to the error e, if decoding raw as type t gives that
// error. It does not use e.Field, which starts at the innermost UnmarshalJSON method.
func pathOf(e *json.UnmarshalTypeError, raw []byte, t reflect.Type) (path []string, found bool) {
	t = field.PointedTo(t)
	got, ok := errors.AsType[*json.UnmarshalTypeError](json.Unmarshal(raw, reflect.New(t).Interface()))
	if !ok || got.Type != e.Type || got.Value != e.Value {
		return nil, false
	}
	var items []json.RawMessage
	if t.Kind() == reflect.Slice && json.Unmarshal(raw, &items) == nil {
		for _, item := range items {
			if path, found := pathOf(e, item, t.Elem()); found {
				return path, true
			}
		}
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(raw, &members) // any value other than an object has no members
	for _, name := range field.Keys(members) {
		if inner, isField := field.JSONFields(t)[name]; isField {
			if path, found := pathOf(e, members[name], inner); found {
				return append([]string{name}, path...), true
			}
		}
	}
	return nil, true
}
