package job_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

func TestWithSetsFieldsOnACopy(t *testing.T) {
	base := job.New("pi", "perl")
	j := base.WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(1).WithCompletions(2).WithParallelism(3).
		WithActiveDeadlineSeconds(4).WithCompletionMode(job.Indexed).WithBackoffLimitPerIndex(5).
		WithMaxFailedIndexes(6).WithSuspend(true).WithTTLSecondsAfterFinished(7).
		WithContainer("b", "busybox", "true").WithInitContainer("setup", "alpine").WithSidecar("proxy", "envoy")
	assert.Equal(t, job.Spec{
		BackoffLimit: new(int32(1)), Completions: new(int32(2)), Parallelism: new(int32(3)),
		ActiveDeadlineSeconds: new(int64(4)), CompletionMode: new(job.Indexed), BackoffLimitPerIndex: new(int32(5)),
		MaxFailedIndexes: new(int32(6)), Suspend: new(true), TTLSecondsAfterFinished: new(int32(7)),
		Template: pod.Template{Spec: pod.Spec{
			RestartPolicy:  pod.RestartOnFailure,
			Containers:     []pod.Container{{Name: "pi", Image: "perl"}, {Name: "b", Image: "busybox", Command: []string{"true"}}},
			InitContainers: []pod.Container{{Name: "setup", Image: "alpine"}, {Name: "proxy", Image: "envoy", RestartPolicy: new(pod.RestartAlways)}},
		}},
	}, j.Spec)

	base.WithSuspend(true).Spec.Template.Spec.Containers[0].Image = "python"
	assert.Equal(t, job.New("pi", "perl"), base)
}

func TestWithKeepsNoArgument(t *testing.T) {
	base, requests := job.New("pi", "perl").WithContainer("b", "busybox"), pod.ResourceList{"cpu": "2"}
	codes := &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{42}}
	j := base.WithPodFailurePolicy(job.PodFailurePolicyRule{Action: job.ActionFailJob, OnExitCodes: codes})
	codes.Values[0] = 1
	j = j.WithPodReplacementPolicy(job.ReplaceFailed).WithRequests(requests)
	requests["cpu"] = "3"
	assert.Equal(t, []int32{42}, j.Spec.PodFailurePolicy.Rules[0].OnExitCodes.Values)
	assert.Equal(t, job.ReplaceFailed, *j.Spec.PodReplacementPolicy)
	assert.Equal(t, pod.ResourceList{"cpu": "2"}, j.Spec.Template.Spec.Containers[0].Resources.Requests)
	assert.Empty(t, j.Spec.Template.Spec.Containers[1].Resources.Requests)
	assert.Equal(t, "team", base.WithNamespace("team").Namespace)
	assert.Empty(t, base.Namespace)
}

func TestWithLimitsAndLabels(t *testing.T) {
	gpu, labels := pod.ResourceList{"nvidia.com/gpu": "1"}, map[string]string{"team": "red"}
	base := job.New("pi", "perl").WithContainer("b", "busybox").WithRequests(gpu).WithLabels(map[string]string{"old": ""})
	j := base.WithLimits(gpu).WithLabels(labels)
	gpu["nvidia.com/gpu"], labels["team"] = "2", "blue"

	assert.Equal(t, map[string]string{"team": "red"}, j.Labels)
	assert.Empty(t, j.Spec.Template.Labels)
	assert.Equal(t, pod.ResourceList{"nvidia.com/gpu": "1"}, j.Spec.Template.Spec.Containers[0].Resources.Limits)
	assert.Empty(t, j.Spec.Template.Spec.Containers[1].Resources.Limits)
	assert.NoError(t, j.Prepare())

	assert.Equal(t, map[string]string{"old": ""}, base.WithLimits(nil).Labels)
	assert.ErrorContains(t, base.Prepare(), "limits", "a GPU needs a limit")
	assert.Equal(t, new(job.Job), new(job.Job).WithLimits(gpu))
}

func TestWithScheduling(t *testing.T) {
	base := job.New("pi", "perl").WithSchedulerName("mine")
	base.Spec.Template.Spec.Extra.Subdomain = "kept"
	spec := base.WithSchedulerName("yours").WithPriorityClassName("high").Spec.Template.Spec
	assert.Equal(t, &pod.ExtraSpec{SchedulerName: "yours", Subdomain: "kept"}, spec.Extra)
	assert.Equal(t, "high", spec.PriorityClassName)
	assert.Equal(t, "mine", base.Spec.Template.Spec.Extra.SchedulerName)
}

func ExampleNew() {
	j := job.New("pi", "perl:5.34").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(4)
	fmt.Println(j)
	// Output:
	// {"kind":"Job","apiVersion":"batch/v1","metadata":{"name":"pi"},"spec":{"backoffLimit":4,"template":{"spec":{"containers":[{"name":"pi","image":"perl:5.34"}],"restartPolicy":"OnFailure"}}}}
}
