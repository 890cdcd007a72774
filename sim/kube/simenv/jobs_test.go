package simenv

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

func TestWhichConditionsDecideAJob(t *testing.T) {
	for condition, want := range map[job.ConditionType]job.ConditionType{
		job.Complete:           job.Complete,
		job.SuccessCriteriaMet: job.Complete,
		job.Failed:             job.Failed,
		job.FailureTarget:      job.Failed,
		job.Suspended:          "",
	} {
		assert.Equal(t, want, outcomeIn(&job.Status{Conditions: []job.Condition{{Type: condition, Status: "True"}}}), condition)
	}
}

func TestWhichExitsDecideAPod(t *testing.T) {
	var running, succeeded, failed pod.ContainerStatus
	succeeded.State.Terminated = &pod.ContainerStateTerminated{}
	failed.State.Terminated = &pod.ContainerStateTerminated{ExitCode: 1}
	for name, test := range map[string]struct {
		policy        pod.RestartPolicy
		first, second pod.ContainerStatus
		want          pod.Phase
	}{
		"both succeed":     {pod.RestartNever, succeeded, succeeded, pod.Succeeded},
		"one succeeds":     {pod.RestartNever, succeeded, running, pod.Running},
		"one fails":        {pod.RestartNever, running, failed, pod.Failed},
		"one will restart": {pod.RestartOnFailure, succeeded, failed, pod.Running},
	} {
		var p pod.Pod
		p.Spec.RestartPolicy = test.policy
		p.Status.Phase = pod.Running
		p.Status.ContainerStatuses = []pod.ContainerStatus{test.first, test.second}
		assert.Equal(t, test.want, decidedPhase(&p), name)
	}
}
