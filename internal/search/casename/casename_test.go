package casename_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/search/casename"
)

func TestParse(t *testing.T) {
	assert.Equal(t, []casename.Part{{}}, casename.Parse(""))
	assert.Equal(t, []casename.Part{
		{"oom@2m:pod=2:job=a/b", "oom", "2m", []casename.Qualifier{{"pod=2", "pod", "2"}, {"job=a/b", "job", "a/b"}}},
		{"ignore-sigterm", "ignore-sigterm", "", nil},
	}, casename.Parse("oom@2m:pod=2:job=a/b+ignore-sigterm"))
}

func TestHas(t *testing.T) {
	for name, want := range map[string]bool{
		"hang": true, "oom@1s+hang@2s": true, "hang-all@0s": false, "oom@hang": false, "oom@1s:container=hang": false,
	} {
		assert.Equal(t, want, casename.Has(name, "drain", "hang"), name)
	}
}
