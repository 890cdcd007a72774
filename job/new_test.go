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

func TestBuildersCopyTheCommand(t *testing.T) {
	command := []string{"work"}
	jobs := []*job.Job{
		job.New("a", "x", command...), job.New("a", "x").WithContainer("b", "x", command...),
		job.New("a", "x").WithInitContainer("b", "x", command...), job.New("a", "x").WithSidecar("b", "x", command...),
	}
	command[0] = "changed"
	for _, j := range jobs {
		spec := j.Spec.Template.Spec
		for _, c := range append(spec.InitContainers, spec.Containers...) {
			assert.NotContains(t, c.Command, "changed")
		}
	}
}
