package kubectl

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/patch"
)

// patch implements "kubectl patch" for strategic merge, JSON merge and JSON patches.
func (s *session) patch() error {
	text := s.text("patch", "")
	if text == "" {
		return errorf("must specify --patch or --patch-file containing the contents of the patch")
	}
	if err := s.beginChange(); err != nil {
		return err
	}
	kind := s.text("type", "strategic")
	apply, ok := patch.Types[strings.ToLower(kind)]
	if !ok {
		return errorf("--type must be one of %v, not %q", slices.Sorted(maps.Keys(patch.Types)), kind)
	}
	change, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		return errorf("unable to parse %q: %w", text, err)
	}
	return s.eachSelected(func(o jobsim.Object) error {
		after, _, err := s.change(o, func(fields map[string]any) (map[string]any, error) {
			fields, err := apply(fields, change)
			if err != nil {
				return nil, err
			}
			for _, path := range field.DropUnknown("", fields, reflect.TypeOf(o)) {
				if err := say(s.errOut, "Warning: unknown field %q", path); err != nil {
					return nil, err
				}
			}
			return fields, nil
		})
		switch {
		case err != nil:
			return refused(err)
		case !field.Equal(o, after):
			return s.done(after, "patched")
		}
		return s.done(after, "patched (no change)")
	})
}

// refusedPatch returns kubectl's error for a patch that the API server rejects. If the patch does
// not apply to the object, the server's message does not say why.
func refusedPatch(err *patch.Error) *Error {
	switch err.Reason {
	case "":
		return &Error{Message: "Error from server: " + err.Message, Err: err, bare: true}
	case "Invalid":
		return &Error{Message: "The request is invalid: the server rejected our request due to an error in our request", Err: err, bare: true}
	}
	return &Error{Reason: err.Reason, Message: err.Message, Err: err}
}
