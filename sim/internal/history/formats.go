package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"time"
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

// embeddedName matches the names of embedded Go structs in the path of a field.
var embeddedName = regexp.MustCompile(`\b[A-Z]\w*\.`)

// withoutGoTypes rewrites an encoding/json error so that it names JSON types instead of Go types.
func withoutGoTypes(err error) error {
	const wantTime = "must be a time such as 2026-01-31T18:30:00Z"
	if e, ok := errors.AsType[*time.ParseError](err); ok {
		return fmt.Errorf("invalid timestamp %q: %s", e.Value, wantTime)
	}
	if strings.Contains(err.Error(), "Time.UnmarshalJSON") { // this error has no type
		return errors.New("invalid timestamp: " + wantTime)
	}
	e, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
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
	return errors.New(strings.TrimPrefix(fmt.Sprintf("%s: must be %s, not %s", embeddedName.ReplaceAllString(e.Field, ""), want, got), ": "))
}
