package kube_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestDocs runs the code that docs/reference/operators.md shows.
func TestDocs(t *testing.T) {
	ctx, job := context.Background(), exampleJob()

	k, err := kube.New(sim.Config{Workload: workload.Sequence(workload.Fail(), workload.Succeed())})
	require.NoError(t, err)
	c := k.Clientset()
	_, err = c.BatchV1().Jobs("default").Create(ctx, job, metav1.CreateOptions{}) // the code under test
	require.NoError(t, err)
	err = k.Run()
	require.NoError(t, err)
	j, err := c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{}) // Complete, as Kubernetes would
	require.NoError(t, err)

	assert.EqualValues(t, 1, j.Status.Failed)
	assert.EqualValues(t, 1, j.Status.Succeeded)
}

func TestTypedJob(t *testing.T) {
	typed := exampleJob()

	r := simtest.RunJob(t, kube.FromJob(typed), workload.MustParseRun("fail x2, succeed"))
	assert.Equal(t, job.Complete, r.Status, r)
	assert.Equal(t, 2, r.Failed)
}

// checkAwait runs the table test that docs/functions.md shows.
func checkAwait(t *testing.T, Await awaitFunc) {
	for run, want := range map[string]error{"fail, succeed after 5m": nil, "fail": errFailed, "hang": errTimeout} {
		t.Run(run, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k, err := kube.New(sim.Config{Workload: workload.MustParseRun(run)})
				require.NoError(t, err)
				defer k.Follow(sim.RealClock{})()

				client := k.Clientset()
				j := kube.ToJob(job.New("export", "export:1"), nil)
				_, err = client.BatchV1().Jobs("default").Create(t.Context(), j, metav1.CreateOptions{})
				require.NoError(t, err)
				assert.ErrorIs(t, Await(t.Context(), client, "export", time.Hour), want) // Await is your code
			})
		})
	}
}

// checkEveryStatus runs the loop that docs/testing.md shows.
func checkEveryStatus(t *testing.T, HasFailed func(*batchv1.Job) bool) {
	c := simtest.New(t, sim.Config{Workload: workload.MustParseRun("fail, succeed")}, job.New("export", "export:1"))
	for e, err := range c.Revisions() {
		require.NoError(t, err)
		if j, ok := e.Object.(*job.Job); ok {
			assert.False(t, HasFailed(kube.ToJob(j, nil)), "at %v: %v", e.At, j.Status) // HasFailed is your code
		}
	}
}

// docs/testing.md advises KubeletCadence for a function that reads the pods of an OnFailure Job.
func TestOnlyKubeletCadenceShowsATerminatedContainerBeforeItsRestart(t *testing.T) {
	for _, cadence := range []bool{false, true} {
		config := sim.Config{Workload: workload.MustParseRun("fail x2, succeed"), KubeletCadence: cadence}
		c := simtest.New(t, config, job.New("export", "export:1").WithRestartPolicy(pod.RestartOnFailure))
		showsFailure := false
		for e, err := range c.Revisions() {
			require.NoError(t, err)
			if p, ok := e.Object.(*pod.Pod); ok {
				for _, s := range p.Status.ContainerStatuses {
					showsFailure = showsFailure || s.State.Terminated != nil && s.State.Terminated.ExitCode != 0
				}
			}
		}
		assert.Equal(t, cadence, showsFailure)
	}
}
