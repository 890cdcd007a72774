package job_test

//lint:file-ignore SA1019 This file tests the deprecated names.

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// freshObservation returns a new Job that wants five pods.
func freshObservation() job.Observation {
	j := job.New("pi", "perl")
	j.UID, j.Spec.Parallelism = "1", new(int32(5))
	j.SetDefaults()
	j.GenerateSelector()
	return job.Observation{Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Job: j}
}

func TestDeprecatedGenerateSelector(t *testing.T) {
	j := freshObservation().Job
	assert.Equal(t, map[string]string{job.ControllerUIDLabel: "1"}, j.Spec.Selector.MatchLabels)
	assert.True(t, j.Spec.Selector.Matches(j.Spec.Template.Labels))
}

func TestDeprecatedSettings(t *testing.T) {
	old := job.Controller{MaxPodsPerSync: 2, SyncBatchPeriod: -1, Retry: backoff.Exponential{Initial: 40 * time.Second}}
	assert.Len(t, old.Plan(freshObservation()).Create, 2)
	assert.Zero(t, old.SyncDelay())
	assert.Equal(t, 40*time.Second, old.RetryAfter(1))
	assert.Equal(t, time.Minute, old.RetryAfter(2), "a zero Max is the default")
	assert.Empty(t, old.Validate())
	assert.Len(t, job.Controller{MaxPodsPerSync: -1}.Validate(), 1)

	both := old
	both.MaxPodCreateDeletePerSync, both.SyncJobBatchPeriod, both.APIBackOff = 3, new(time.Hour), &backoff.Exponential{}
	assert.Len(t, both.Plan(freshObservation()).Create, 3, "the current fields override")
	assert.Equal(t, time.Hour, both.SyncDelay())
	assert.Zero(t, both.RetryAfter(1))
}

func TestDeprecatedWithDefaults(t *testing.T) {
	assert.Equal(t, job.Controller{
		PodFailureDelay: backoff.Exponential{Initial: 10 * time.Second, Max: 10 * time.Minute},
		Retry:           backoff.Exponential{Initial: time.Second, Max: time.Minute},
		MaxPodsPerSync:  500, MaxUncountedPods: 500, SyncBatchPeriod: time.Second,
	}, job.Controller{}.WithDefaults())
	old := job.Release12().WithDefaults()
	assert.Zero(t, old.PodFailureDelay.Initial)
	assert.Zero(t, old.SyncBatchPeriod)
}

func TestDeprecatedRequeue(t *testing.T) {
	o := freshObservation()
	failed := o.Job.NewPod(job.Creation{})
	failed.UID, failed.CreationTimestamp, failed.Status.Phase = "2", o.Now, pod.Failed
	o.Pods = []*pod.Pod{failed}
	d := job.Controller{PodFailureDelay: backoff.Exponential{Initial: 7 * time.Second}}.Reconcile(o)
	assert.Equal(t, 7*time.Second, d.Requeue)
	assert.Empty(t, d.Create)
	assert.Len(t, job.Release12().Reconcile(o).Create, 5)
}

func TestDeprecatedRefused(t *testing.T) {
	for refused, active := range map[int]int32{-1: 5, 0: 5, 2: 3, 9: 0} {
		o := freshObservation()
		o.Refused = refused
		d := job.Controller{}.Reconcile(o)
		assert.Len(t, d.Create, 5)
		require.NotNil(t, d.Status)
		assert.Equal(t, active, d.Status.Active, "%d refused", refused)
	}
}

func TestDeprecatedFieldsAreNotInJSON(t *testing.T) {
	text, err := json.Marshal([]any{job.Controller{}, job.Observation{}, job.Decision{}})
	require.NoError(t, err)
	assert.NotRegexp(t, `"(PodFailureDelay|MaxPodsPerSync|SyncBatchPeriod|Retry|Refused|Requeue)"`, string(text))
}
