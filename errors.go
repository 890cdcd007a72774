package jobsim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/legible"
)

// FieldErrorType is the way in which a field is wrong. The values are those of
// k8s.io/apimachinery's field.ErrorType, as far as jobsim has a use for them.
type FieldErrorType string

// The ways in which a field can be wrong.
const (
	// ErrorTypeRequired is a field that must have a value and has none.
	ErrorTypeRequired FieldErrorType = "FieldValueRequired"
	// ErrorTypeInvalid is a value that is malformed or out of range.
	ErrorTypeInvalid FieldErrorType = "FieldValueInvalid"
	// ErrorTypeNotSupported is a value that is not one of those listed.
	ErrorTypeNotSupported FieldErrorType = "FieldValueNotSupported"
	// ErrorTypeForbidden is a field that may not be set, given the others.
	ErrorTypeForbidden FieldErrorType = "FieldValueForbidden"
	// ErrorTypeDuplicate is a value that occurs twice where it must be unique.
	ErrorTypeDuplicate FieldErrorType = "FieldValueDuplicate"
	// ErrorTypeTooLong is a text with too many bytes.
	ErrorTypeTooLong FieldErrorType = "FieldValueTooLong"
	// ErrorTypeTooMany is a list with too many items.
	ErrorTypeTooMany FieldErrorType = "FieldValueTooMany"
	// ErrorTypeTypeInvalid is a value of a wrong type, such as a string for a
	// number.
	ErrorTypeTypeInvalid FieldErrorType = "FieldValueTypeInvalid"
)

// FieldError is one thing that is wrong with one field of an object. Its text
// is what the API server would answer.
type FieldError struct {
	// Type is the way in which the field is wrong.
	Type FieldErrorType
	// Field is the path of the field: spec.template.spec.restartPolicy.
	Field string
	// BadValue is the value as the text shows it, already in quotes where it
	// is a string; empty where the text shows none.
	BadValue string
	// Detail is what is allowed, as a phrase. It may be empty.
	Detail string
	// Line is where the value, or the key of an unknown field, stands in the
	// file, from 1; 0 where the object was not read from a file, or its reader
	// keeps no lines.
	Line int
}

// fieldErrorWords holds, for each type, the words that follow the field.
var fieldErrorWords = map[FieldErrorType]string{
	ErrorTypeRequired:     "Required value",
	ErrorTypeInvalid:      "Invalid value",
	ErrorTypeNotSupported: "Unsupported value",
	ErrorTypeForbidden:    "Forbidden",
	ErrorTypeDuplicate:    "Duplicate value",
	ErrorTypeTooLong:      "Too long",
	ErrorTypeTooMany:      "Too many",
	ErrorTypeTypeInvalid:  "Invalid value",
	ErrorTypeNotFound:     "Not found",
	ErrorTypeInternal:     "Internal error",
}

// Error returns the field, what is wrong, the value and what is allowed, in the words of
// the API server.
func (e *FieldError) Error() string { return e.text(e.Field, e.BadValue, e.Detail) }

// legible is Error for a list that people read: it stays in its line, and of a very long
// value the middle is left out.
func (e *FieldError) legible() string {
	most := legible.MaxText
	if strings.HasPrefix(e.BadValue, "{") {
		most = legible.MaxObject
	}
	return e.text(legible.Line(e.Field), legible.Short(e.BadValue, most), legible.Line(e.Detail))
}

func (e *FieldError) text(field, value, detail string) string {
	text := field + ": " + fieldErrorWords[e.Type]
	if value != "" {
		text += ": " + value
	}
	if detail != "" {
		text += ": " + detail
	}
	return text
}

// InvalidError is the refusal of an object: all that is wrong with it, at once.
type InvalidError struct {
	// File is where the object came from; empty where it was not a file.
	File string
	// Kind and Name are those of the object: Job and pi.
	Kind, Name string
	// Errs is what is wrong, in the order in which the API server reports it, or
	// of the lines where there are lines; never empty.
	Errs []*FieldError
}

// Error returns kubectl's words for the refusal: one line for one error, a
// list for more. Errors with lines of a file are a line each, as those of
// package manifest are:
//
//	flaky.workload.yaml:7: Workload flaky: rules[0].run: Required value: must be …
//
// Of very many errors it has the first hundred, and how many more there are.
func (e *InvalidError) Error() string {
	if e.hasLines() {
		return e.byLine()
	}
	var b strings.Builder
	if e.File != "" {
		b.WriteString(legible.Line(e.File) + ": ")
	}
	fmt.Fprintf(&b, "The %s %s is invalid: ", e.Kind, legible.Short(strconv.Quote(e.Name), legible.MaxText))
	if len(e.Errs) == 1 {
		b.WriteString(e.Errs[0].legible())
		return b.String()
	}
	for _, text := range e.texts((*FieldError).legible) {
		b.WriteString("\n* " + text)
	}
	return b.String()
}

// texts are the errors to show, and how many more there are.
func (e *InvalidError) texts(text func(*FieldError) string) []string {
	shown := make([]string, len(e.Errs))
	for i, err := range e.Errs[:min(len(e.Errs), legible.MaxItems)] {
		shown[i] = text(err)
	}
	shown = legible.Items(shown, legible.MaxItems)
	if len(e.Errs) == legible.MaxFound {
		shown[legible.MaxItems] = fmt.Sprintf("and at least %d more", len(e.Errs)-legible.MaxItems)
	}
	return shown
}

func (e *InvalidError) hasLines() bool {
	return slices.ContainsFunc(e.Errs, func(err *FieldError) bool { return err.Line > 0 })
}

func (e *InvalidError) byLine() string {
	file, object := legible.Line(e.File), legible.Line(strings.TrimSpace(e.Kind+" "+e.Name))
	return strings.Join(e.texts(func(err *FieldError) string {
		return fmt.Sprintf("%s:%d: %s: %s", file, err.Line, object, err.legible())
	}), "\n")
}

// Unwrap returns the single errors, so that errors.As finds a *FieldError.
func (e *InvalidError) Unwrap() []error {
	errs := make([]error, len(e.Errs))
	for i, err := range e.Errs {
		errs[i] = err
	}
	return errs
}
