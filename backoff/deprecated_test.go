package backoff_test

//lint:file-ignore SA1019 This file tests the deprecated names.

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/backoff"
)

func TestDeprecatedDefaultsAreThoseInEffect(t *testing.T) {
	want := backoff.Exponential{Initial: backoff.DefaultCrashLoopInitial, Max: backoff.DefaultCrashLoopMax}
	assert.Equal(t, want, backoff.CrashLoop{}.Delays())
}
