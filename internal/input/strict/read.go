// Package strict decodes documents of the API group jobsim.dev. It rejects unknown fields, and
// reports all errors at once, each with its file, line, path and the allowed values.
package strict

import (
	"errors"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// Read calls decode for each document in the input, which starts at the given line of the file, and
// returns all errors. The kind, and the name that decode returns, are used in error messages.
func Read(file string, line int, data []byte, kind string, decode func(*Decoder, Value) (name string)) error {
	var errs []error
	for value, bad := range document.Read(data) {
		if len(errs) > legible.MaxItems {
			errs = append(errs, errors.New(document.At(file, 0)+"too many errors: the remaining input was not read"))
			break
		}
		if bad != nil {
			errs = append(errs, errors.New(document.At(file, bad.Line+line-1)+legible.Line(bad.Problem())))
			continue
		}
		if value.Node.Kind == document.Null { // nothing but comments
			continue
		}
		d := Decoder{before: line - 1}
		name := decode(&d, Value{Node: value.Node})
		if len(d.errs) > 0 {
			slices.SortStableFunc(d.errs, func(a, b *jobsim.FieldError) int { return a.Line - b.Line })
			errs = append(errs, &jobsim.InvalidError{File: document.Position(file, 0), Kind: kind, Name: name, Errs: d.errs})
		}
	}
	return errors.Join(errs...)
}
