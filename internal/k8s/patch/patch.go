// Package patch applies patches as the API server does: strategic merge patches, JSON merge patches
// (RFC 7396) and JSON patches (RFC 6902).
//
// Objects are decoded JSON maps with numbers as [json.Number], as produced by [Decode]. Arguments
// are never modified.
package patch

import (
	"bytes"
	"encoding/json"
	"fmt"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// Types maps each value of kubectl patch --type to a function that applies a patch of that type.
// The function returns the patched object or an [Error].
var Types = map[string]func(current map[string]any, text []byte) (map[string]any, error){
	"strategic": func(current map[string]any, text []byte) (map[string]any, error) {
		var change map[string]any
		if err := Decode(text, &change); err != nil {
			return nil, &Error{Reason: "BadRequest", Message: err.Error()}
		}
		return Strategic(current, change)
	},
	"merge": func(current map[string]any, text []byte) (map[string]any, error) {
		var change map[string]any
		if err := Decode(text, &change); err != nil {
			return nil, undecodable(err)
		}
		return Merge(current, change), nil
	},
	"json": func(current map[string]any, text []byte) (map[string]any, error) {
		operations, err := jsonpatch.DecodePatch(text)
		if err != nil {
			return nil, undecodable(err)
		}
		return Operate(current, operations)
	},
}

// Error describes why the API server rejects a patch.
type Error struct {
	// Reason is the status reason of the response: BadRequest, Invalid, RequestEntityTooLarge, or
	// empty if it is unknown.
	Reason string
	// Message describes the problem with the patch.
	Message string
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

func failed(format string, args ...any) *Error { return &Error{Message: fmt.Sprintf(format, args...)} }

func undecodable(err error) *Error {
	return &Error{Reason: "BadRequest", Message: "error decoding patch: " + err.Error()}
}

// Decode reads JSON into v and keeps numbers as they are written.
func Decode(text []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	return d.Decode(v)
}

// Merge returns an object with a JSON merge patch applied: maps are merged, null removes a
// field, and everything else, lists too, is replaced.
func Merge(current, patch map[string]any) map[string]any {
	merged := field.CopyMap(current)
	for name, value := range patch {
		switch value := value.(type) {
		case nil:
			delete(merged, name)
		case map[string]any:
			merged[name] = Merge(fields(merged[name]), value)
		default:
			merged[name] = value
		}
	}
	return merged
}

func fields(v any) map[string]any { m, _ := v.(map[string]any); return m }

func items(v any) []any { l, _ := v.([]any); return l }
