package sim_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// When removing the last finalizer deletes a pod, the DELETED watch event still shows that finalizer. The event
// carries the last stored version of the pod (upstream: Store.deleteWithoutFinalizers).
func TestLastLookAtAHeldPod(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x"))
	var last *pod.Pod
	c.Watch(func(e sim.WatchEvent) {
		if p, ok := e.Object.(*pod.Pod); ok && e.Type == sim.Deleted {
			last = p
		}
	})
	require.NoError(t, c.RunFor(0))
	require.NoError(t, c.DeletePod("default", c.Pods("")[0].Name, new(int64)))
	err := c.Run()
	require.NoError(t, err)
	require.NotNil(t, last)
	assert.Equal(t, []string{job.TrackingFinalizer}, last.Finalizers)
	assert.Equal(t, int64(0), *last.DeletionGracePeriodSeconds)
}

// A binding sets the PodScheduled condition without observedGeneration. The kubelet's first status update fills in
// that field (upstream: BindingREST.setPodNodeAndMetadata).
func TestBindingSetsNoGeneration(t *testing.T) {
	c := newCluster(t, sim.Config{}, barePod("p"))
	var seen []int64
	c.Watch(func(e sim.WatchEvent) {
		if cond := e.Object.(*pod.Pod).Status.Condition(pod.Scheduled); cond != nil {
			seen = append(seen, cond.ObservedGeneration)
		}
	})
	require.NoError(t, c.RunFor(0))
	require.NotEmpty(t, seen)
	assert.Equal(t, int64(0), seen[0])
	assert.Equal(t, int64(1), seen[len(seen)-1])
}

// If a Job is stored without labels, reads return it with its pod template's labels, including the generated labels.
// The first update stores those labels, so it changes the resourceVersion even if it edits nothing.
func TestFirstWriteStoresLabels(t *testing.T) {
	for name, labels := range map[string]map[string]string{"none": nil, "own": {"a": "b"}} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, sim.Config{}, task("x", func(j *job.Job) { j.Labels = labels }))
			created := c.Job("default", "x").ResourceVersion
			require.NoError(t, c.Update(job.Kind, "default", "x", func(jobsim.Object) {}))
			first := c.Job("default", "x").ResourceVersion
			require.NoError(t, c.Update(job.Kind, "default", "x", func(jobsim.Object) {}))
			second := c.Job("default", "x").ResourceVersion
			assert.Equal(t, labels == nil, created != first)
			assert.Equal(t, first, second)
		})
	}
}

// The API server checks the quota before the name. If a pod exceeds a quota and its name is taken, the error is
// about the quota.
func TestQuotaGoesBeforeTheName(t *testing.T) {
	c := newCluster(t, sim.Config{}, barePod("p"))
	require.ErrorContains(t, c.Create(barePod("p")), `pods "p" already exists`)
	require.NoError(t, c.SetPodQuota("", "few", 1))
	require.ErrorContains(t, c.Create(barePod("p")), `pods "p" is forbidden: exceeded quota: few`)
}

// The name of a terminating pod is still taken, and the error says that the pod is being deleted.
func TestNameOfADeletedPod(t *testing.T) {
	c := newCluster(t, sim.Config{}, barePod("p"))
	require.NoError(t, c.RunFor(0))
	require.NoError(t, c.DeletePod("default", "p", nil))
	require.EqualError(t, c.Create(barePod("p")), `object is being deleted: pods "p" already exists`)
}
