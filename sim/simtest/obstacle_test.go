package simtest_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestFailedPullsGetNoContainerPastAnObstacle(t *testing.T) {
	j := job.New("report", "app:1").WithBackoffLimit(2)
	spec := &j.Spec.Template.Spec
	spec.Containers[0].Resources.Limits = pod.ResourceList{"memory": "512"}
	spec.Containers = append(spec.Containers, pod.Container{Name: "helper", Image: "app:1"})

	// The first try to start each container meets a failed pull. Later pods find the image on the node, and pull nothing.
	r := simtest.RunJob(t, j, workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Try == 1 {
			return workload.Outcome{PullError: "i/o timeout"}
		}
		return workload.Outcome{}
	}))
	assert.Equal(t, job.ReasonBackoffLimitExceeded, r.Reason, r)
	assert.Contains(t, r.String(), "3 pods failed: container report could not start")
}
