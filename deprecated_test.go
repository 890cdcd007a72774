package jobsim_test

//lint:file-ignore SA1019 This file tests the deprecated names.

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
)

func TestDeprecatedErrorTypesHaveMessages(t *testing.T) {
	assert.EqualError(t, &jobsim.FieldError{Type: jobsim.ErrorTypeNotFound, Field: "a", BadValue: `"b"`}, `a: Not found: "b"`)
	assert.EqualError(t, &jobsim.FieldError{Type: jobsim.ErrorTypeInternal, Field: "a", Detail: "b"}, "a: Internal error: b")
}
