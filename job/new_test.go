package job_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
)

func TestDottedName(t *testing.T) {
	for name, container := range map[string]string{"migrate-1.2": "migrate-1-2", "a.b.c": "a-b-c", "pi-2": "pi-2"} {
		j := job.New(name, "app:1")
		assert.NoError(t, j.Prepare())
		assert.Equal(t, name, j.Name)
		assert.Equal(t, container, j.Spec.Template.Spec.Containers[0].Name)
	}
}
