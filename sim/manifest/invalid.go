package manifest

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
)

// setAside moves the errors so far to Result.Invalid in lint mode, so that they do not fail the
// read. An error without a position gets the given line of the current file.
func (s *session) setAside(line int) {
	if !s.Lint {
		return
	}
	for _, err := range s.errs {
		s.result.Invalid = append(s.result.Invalid, Locate(err, Place{File: s.file, Line: line})...)
	}
	s.errs = nil
}

// Locate splits an error from reading a file into one [Error] for each problem. The place at
// is used where err does not name a file or a line.
func Locate(err error, at Place) (list []*Error) {
	for _, err := range flattenErrors(err) {
		if e, ok := errors.AsType[*Error](err); ok {
			list = append(list, e)
			continue
		}
		invalid, ok := errors.AsType[*jobsim.InvalidError](err)
		if !ok {
			list = append(list, &Error{Place: at, Reason: ReasonRefused, Text: strings.TrimPrefix(err.Error(), at.String()), Err: err})
			continue
		}
		for i, e := range invalid.Errs {
			// The API server validates restartPolicy twice. Only the second error lists the values
			// that a Job allows.
			if e.Type == jobsim.ErrorTypeNotSupported && slices.ContainsFunc(invalid.Errs[i+1:], func(later *jobsim.FieldError) bool {
				return later.Type == e.Type && later.Field == e.Field
			}) {
				continue
			}
			place := Place{cmp.Or(invalid.File, at.File), cmp.Or(e.Line, at.Line), strings.TrimSpace(invalid.Kind + " " + invalid.Name), e.Field}
			list = append(list, &Error{Place: place, Reason: ReasonRefused, Text: e.Error(), Err: e})
		}
	}
	return list
}
