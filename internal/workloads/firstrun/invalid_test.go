package firstrun_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
)

func TestRepairedKeepsTheRunTime(t *testing.T) {
	j := job.New("backup", "app")
	j.Annotations = map[string]string{"a/b/c": "invalid", firstrun.RunTimeAnnotation: "3h"}
	repaired := firstrun.Repaired(j)
	assert.Equal(t, map[string]string{firstrun.RunTimeAnnotation: "3h"}, repaired.Annotations)
	assert.NoError(t, repaired.Prepare())
	assert.Len(t, j.Annotations, 2, "the argument is unchanged")
}
