package kube

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
)

// The field and the message of a status cause together read like the field error that the cause reports.
func TestCausesMatchFieldErrors(t *testing.T) {
	for _, errorType := range []jobsim.FieldErrorType{
		jobsim.ErrorTypeRequired, jobsim.ErrorTypeInvalid, jobsim.ErrorTypeNotSupported, jobsim.ErrorTypeForbidden, jobsim.ErrorTypeDuplicate,
		jobsim.ErrorTypeTooLong, jobsim.ErrorTypeTooMany, jobsim.ErrorTypeTypeInvalid, jobsim.ErrorTypeNotFound,
	} {
		for _, err := range []jobsim.FieldError{{}, {BadValue: "1"}, {Detail: "too low"}, {BadValue: "1", Detail: "too low"}} {
			err.Type, err.Field = errorType, "spec.parallelism"
			cause := causes(&jobsim.InvalidError{Errs: []*jobsim.FieldError{&err}})[0]
			assert.Equal(t, err.Error(), cause.Field+": "+cause.Message)
		}
	}
}
