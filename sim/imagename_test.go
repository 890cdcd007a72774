package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func pullingBy(policy string, image string) *job.Job {
	j := job.New("a", image)
	j.Spec.Template.Spec.Containers[0].ImagePullPolicy = policy
	return j
}

// lastWait runs the Job until it waits forever, and returns the waiting state of its latest container.
func lastWait(t *testing.T, j *job.Job, w workload.Workload) *pod.ContainerStateWaiting {
	c := newCluster(t, sim.Config{Workload: w}, j)
	var idle *sim.IdleError
	require.ErrorAs(t, c.Run(), &idle)
	pods := c.PodsOf("default", j.Name)
	return pods[len(pods)-1].Status.ContainerStatuses[0].State.Waiting
}

func TestAnInvalidImageNameNeverStarts(t *testing.T) {
	for name, why := range map[string]string{
		"app:":                "invalid reference format",
		"app:<no value>":      "invalid reference format",
		"“busybox”":           "invalid reference format",
		"'app'":               "invalid reference format",
		"app:1.0+build":       "invalid reference format",
		"example.com/Acme/ap": "invalid reference format: repository name (Acme/ap) must be lowercase",
	} {
		for _, policy := range []string{pod.PullIfNotPresent, pod.PullAlways, pod.PullNever} {
			want := `Failed to apply default image tag "` + name + `": couldn't parse image name "` + name + `": ` + why
			assert.Equal(t, &pod.ContainerStateWaiting{Reason: pod.ReasonInvalidImageName, Message: want}, lastWait(t, pullingBy(policy, name), nil))
		}
	}
	assert.Equal(t, pod.ReasonInvalidImageName, lastWait(t, job.New("a", "my app"), nil).Reason)
	r := resultOf(t, job.New("a", "app:"), workload.Succeed())
	assert.Equal(t, sim.JobRunning, r.Status)
	assert.Contains(t, r.String(), pod.ReasonInvalidImageName)
}

func TestAPlaceholderForAnImageRuns(t *testing.T) {
	for _, name := range []string{"app:1", "${IMAGE}", "app:${TAG}", "fakeImage", "my_Image-1.0", "gcr.io/PROJECT_ID/app", "ko://github.com/Acme/app"} {
		assert.Equal(t, job.Complete, resultOf(t, job.New("a", name), nil).Status, name)
	}
}

func TestAnImageThatCannotBePulledIsNotOnTheNode(t *testing.T) {
	later := workload.MustParseRun("fail after 1m, imageCannotBePulled")
	for _, restart := range []pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure} {
		for policy, want := range map[string][]string{
			pod.PullIfNotPresent: {pod.ReasonErrImagePull, pod.ReasonImagePullBackOff},
			pod.PullNever:        {pod.ReasonErrImageNeverPull},
		} {
			assert.Contains(t, want, lastWait(t, pullingBy(policy, "app:1").WithRestartPolicy(restart), later).Reason)
		}
	}
}

func TestARegistryOutageSparesAnImageOnTheNode(t *testing.T) {
	outage := workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Replica == 1 {
			return workload.Outcome{After: time.Minute, ExitCode: 1}
		}
		return workload.Outcome{PullError: "i/o timeout"}
	})
	assert.Equal(t, job.Complete, resultOf(t, job.New("a", "app:1"), outage).Status)
}

func TestAnImageThatMustNotBePulledMayAppear(t *testing.T) {
	r := resultOf(t, pullingBy(pod.PullNever, "app:1"), workload.MustParseRun("imageCannotBePulled until 3m, succeed"))
	assert.Equal(t, job.Complete, r.Status)
	assert.InDelta(t, 3*time.Minute, r.Duration, float64(15*time.Second))
}
