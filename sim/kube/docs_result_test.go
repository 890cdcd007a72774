package kube_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// BuildJob returns a Job for spot nodes. It has no retries, ignores disruptions, and is deleted as soon as it finishes.
func BuildJob() *batchv1.Job {
	return &batchv1.Job{GenerateName: "train-", Spec: batchv1.JobSpec{
		BackoffLimit:            new(int32(0)),
		TTLSecondsAfterFinished: new(int32(0)),
		PodFailurePolicy: &batchv1.PodFailurePolicy{Rules: []batchv1.PodFailurePolicyRule{{
			Action:          batchv1.PodFailurePolicyActionIgnore,
			OnPodConditions: []batchv1.PodFailurePolicyOnPodConditionsPattern{{Type: corev1.DisruptionTarget}},
		}}},
		Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "train", Image: "train:1"}},
		}},
	}}
}

// StateOf returns the state that a service shows for a Job.
func StateOf(j *batchv1.Job) string {
	for _, c := range j.Status.Conditions {
		switch {
		case c.Type == batchv1.JobComplete && c.Status == corev1.ConditionTrue:
			return "done"
		case c.Type == batchv1.JobFailed && c.Status == corev1.ConditionTrue:
			return "failed"
		}
	}
	return "running"
}

// TestStateAfterDisruptions is the table test that docs/testing.md shows.
func TestStateAfterDisruptions(t *testing.T) {
	convert := func(from, to any) {
		data, err := json.Marshal(from)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(data, to))
	}
	for run, want := range map[string]struct {
		state  string
		wasted time.Duration
	}{
		"preempted after 1m x3, succeed after 10m": {"done", 3 * time.Minute},
		"drained after 5m, succeed after 10m":      {"done", 5 * time.Minute},
		"deleted after 1m, succeed after 10m":      {"failed", time.Minute}, // a deletion sets no DisruptionTarget
	} {
		typed, j := BuildJob(), new(job.Job) // BuildJob and StateOf are your code
		convert(typed, j)
		r := simtest.RunJob(t, j, workload.MustParseRun(run))
		convert(r.JobStatus, &typed.Status)
		assert.Equal(t, want.state, StateOf(typed), run)
		assert.Equal(t, want.wasted, r.WastedTime, run)
	}
}
