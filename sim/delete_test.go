package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestPodOfAnIndexedJobThatIsDeleted(t *testing.T) {
	indexed := func(j *job.Job) { j.Spec.CompletionMode = new(job.Indexed) }
	c := newCluster(t, sim.Config{Workload: workload.Hang()}, task("x", parallel(3, 3), indexed))
	check := func(when string) {
		for index := range 3 {
			assert.Equal(t, index, job.CompletionIndex(c.PodOf("default", "x", index+1)), when)
		}
	}
	require.NoError(t, c.RunFor(time.Minute))
	check("while they run")
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateBackground))
	require.Len(t, c.Pods("default"), 3)
	check("when the Job is gone")
	require.NoError(t, c.Run())
	check("when they are gone, too")
}

// The kubelet stops a deleted pod and marks it Failed, even if a third-party finalizer keeps the pod object around.
func TestAFinalizerHoldsAPodThatHasEnded(t *testing.T) {
	p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "p", Finalizers: []string{"example.com/x"}}, Spec: task("x").Spec.Template.Spec}
	c := newCluster(t, sim.Config{Workload: workload.Hang()}, p)
	c.At(time.Second, func(c *sim.Cluster) error { return c.DeletePod("default", "p", nil) })
	require.NoError(t, c.Run())
	require.NotNil(t, c.Pod("default", "p"))
	assert.Equal(t, pod.Failed, c.Pod("default", "p").Status.Phase)
}

func TestAJobGoesWithItsLastFinalizer(t *testing.T) {
	held := func(j *job.Job) { j.Finalizers = []string{"example.com/hold"} }
	c := newCluster(t, sim.Config{}, task("x", held))
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateBackground))
	require.NotNil(t, c.Job("default", "x"))
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Finalizers = nil }))
	assert.Nil(t, c.Job("default", "x"))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Empty(t, c.Pods(""))
}

// A foreground deletion waits only for pods whose owner reference sets blockOwnerDeletion (upstream: GraphBuilder,
// blockingDependents).
func TestForegroundWaitsForWhatBlocks(t *testing.T) {
	for _, test := range []struct {
		name   string
		blocks *bool
		after  time.Duration
	}{
		{"a pod that blocks", new(true), time.Second},
		{"a pod that does not block", nil, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newCluster(t, sim.Config{Workload: workload.Outcome{Hang: true, Term: &workload.Termination{After: time.Second}}},
				task("x", func(j *job.Job) { j.Spec.Suspend = new(true) }))
			j := c.Job("default", "x")
			require.NoError(t, c.Create(barePod("dependent", func(p *pod.Pod) {
				p.OwnerReferences = []jobsim.OwnerReference{{
					APIVersion: "batch/v1", Kind: "Job", Name: j.Name, UID: j.UID, BlockOwnerDeletion: test.blocks,
				}}
			})))
			require.NoError(t, c.RunFor(5*time.Second))
			require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateForeground))
			require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool { return c.Job("default", "x") == nil }))
			assert.Equal(t, 5*time.Second+test.after, c.Elapsed())
			require.NoError(t, c.RunFor(time.Minute))
			assert.Empty(t, c.Pods(""), "and it is deleted in either case")
		})
	}
}

// During a foreground deletion, another delete request with the same policy or with no policy leaves the Job
// unchanged, including its resourceVersion (upstream: deletionFinalizersForGarbageCollection).
func TestASecondDeletion(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Outcome{Hang: true, Term: &workload.Termination{Ignore: true}}}, task("x"))
	require.NoError(t, c.RunFor(5*time.Second))
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateForeground))
	require.NoError(t, c.RunFor(5*time.Second))
	before := c.Job("default", "x")
	require.NoError(t, c.DeleteJob("default", "x", ""))
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateForeground))
	assert.Equal(t, before, c.Job("default", "x"))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Nil(t, c.Job("default", "x"))
	assert.Empty(t, c.Pods(""))
}

// A grace period of more than 292 years overflows time.Duration, as it does in the real API server. The
// deletionTimestamp can then be in the past (upstream: BeforeDelete).
func TestGracePeriodsOfAnySize(t *testing.T) {
	for _, grace := range []int64{-1 << 63, -1, 0, 1, 1 << 33, 1 << 40, 1<<63 - 1} {
		c := newCluster(t, sim.Config{Workload: workload.Outcome{Hang: true, Term: &workload.Termination{Ignore: true}}}, barePod("x"))
		require.NoError(t, c.RunFor(time.Second))
		require.NoError(t, c.DeletePod("default", "x", &grace))
		if p := c.Pod("default", "x"); grace > 1 && assert.NotNil(t, p) {
			assert.Equal(t, c.Now().Add(time.Duration(grace)*time.Second).Truncate(time.Second), *p.DeletionTimestamp, "grace %d", grace)
		}
		require.NoError(t, c.RunFor(5*time.Second))
		assert.Equal(t, grace == 1<<33, c.Pod("default", "x") != nil, "grace %d", grace)
	}
}
