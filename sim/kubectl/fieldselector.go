package kubectl

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
)

// fieldSelector is a parsed --field-selector. An object matches if it satisfies every term, so an
// empty selector matches everything.
type fieldSelector []fieldTerm

type fieldTerm struct {
	field, value string
	// isNot is true if the selector term has the form field!=value.
	isNot bool
}

// parseFieldSelector parses comma-separated terms of the form a=b, a==b or a!=b. Its error messages
// match apimachinery's fields.ParseSelector.
func parseFieldSelector(text string) (fieldSelector, error) {
	var s fieldSelector
	for _, term := range slices.Sorted(strings.SplitSeq(text, ",")) {
		if term == "" {
			continue
		}
		field, value, ok := strings.Cut(term, "=")
		if !ok {
			return nil, fmt.Errorf("invalid selector: '%s'; can't understand '%s'", text, term)
		}
		field, isNot := strings.CutSuffix(field, "!")
		if !isNot {
			value = strings.TrimPrefix(value, "=")
		}
		if strings.Contains(value, "=") {
			return nil, fmt.Errorf("invalid field selector: unescaped character in value: %d", '=')
		}
		s = append(s, fieldTerm{field, value, isNot})
	}
	return s, nil
}

// check returns an error if the selector uses a field that the API server does not support for the
// resource.
func (s fieldSelector) check(r *resource) error {
	of := r.selectableBy()
	for _, t := range s {
		if of.fields[t.field] == nil {
			return fmt.Errorf(of.unknown, t.field)
		}
	}
	return nil
}

// matches reports whether an object of resource r satisfies the selector. The selector must have
// passed check for r.
func (s fieldSelector) matches(r *resource, o jobsim.Object) bool {
	of := r.selectableBy()
	return !slices.ContainsFunc(s, func(t fieldTerm) bool { return (of.fields[t.field](o) == t.value) == t.isNot })
}

// selectableBy returns the fields that a field selector may use for this resource.
func (r *resource) selectableBy() *selectable {
	if r.selectable == nil {
		return selectableOfAny
	}
	return r.selectable
}
