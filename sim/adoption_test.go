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

// A pod that the Job would adopt is gone, and the controller's cache does not show it
// yet. It is not one of the Job's pods: another is made at once, and the Job counts
// only that.
func TestAPodThatIsGoneIsNotAdopted(t *testing.T) {
	c, err := sim.New(sim.Config{
		Workload: workload.After(time.Hour, workload.Succeed()),
		Intercept: func(call sim.Call, _ func() error) error {
			if call.Component == sim.ComponentJobController && call.Verb == sim.VerbPatch && call.Name == "stray" {
				return &sim.APIError{Reason: "NotFound", Message: `pods "stray" not found`}
			}
			return nil
		},
	})
	require.NoError(t, err)
	j := job.New("pi", "perl:5.34.0")
	labels := map[string]string{"app": "pi"}
	j.Spec.Selector, j.Spec.ManualSelector = &jobsim.LabelSelector{MatchLabels: labels}, new(bool)
	*j.Spec.ManualSelector, j.Spec.Template.Labels = true, labels
	stray := &pod.Pod{Spec: j.Spec.Template.Spec}
	stray.Name, stray.Labels = "stray", labels
	require.NoError(t, c.Create(stray, j))
	require.NoError(t, c.RunFor(time.Second))
	assert.Equal(t, int32(1), c.Job("default", "pi").Status.Active)
	assert.Len(t, c.PodsOf("default", "pi"), 1)
	assert.Empty(t, c.Pod("default", "stray").OwnerReferences)
}

// The Job controller takes its finalizer off no pod that another controller is in charge of
// (upstream: handleSingleOrphanPod).
func TestPodsOfOtherControllersKeepTheFinalizer(t *testing.T) {
	foreign := task("foreign", func(j *job.Job) { j.Spec.ManagedBy = new("example.com/other") })
	c := newCluster(t, sim.Config{}, foreign)
	foreign = c.Job("default", "foreign")
	now := c.Now()
	foreign.Status = job.Status{StartTime: &now, Conditions: []job.Condition{
		{Type: job.FailureTarget, Status: jobsim.ConditionTrue}, {Type: job.Failed, Status: jobsim.ConditionTrue},
	}}
	require.NoError(t, c.UpdateStatus(foreign))
	for name, owner := range map[string]jobsim.OwnerReference{
		"of-a-finished-job": foreign.ControllerReference(),
		"of-another-kind":   {APIVersion: "example.com/v1", Kind: "Other", Name: "other", UID: "7", Controller: new(true)},
	} {
		p := labelledPod(0)
		p.Name, p.OwnerReferences, p.Finalizers = name, []jobsim.OwnerReference{owner}, []string{job.TrackingFinalizer}
		require.NoError(t, c.Create(p))
		require.NoError(t, c.DeletePod("default", name, nil))
		require.NoError(t, c.RunFor(time.Minute))
		assert.NotNil(t, c.Pod("default", name), name)
	}
}

// A pod without labels queues no Job, also none whose selector matches it (upstream: GetPodJobs).
// Such a Job adopts it at a sync that it has for another reason.
func TestAPodWithoutLabelsQueuesNoJob(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang()}, task("x", parallel(9, 1), func(j *job.Job) {
		j.Spec.ManualSelector = new(true)
		j.Spec.Selector = &jobsim.LabelSelector{MatchExpressions: []jobsim.LabelSelectorRequirement{{Key: "other", Operator: "DoesNotExist"}}}
	}))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Create(&pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "bare"}, Spec: task("x").Spec.Template.Spec}))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Nil(t, c.Pod("default", "bare").ControllerOf())
	require.NoError(t, c.UpdateJob("default", "x", parallel(9, 2)))
	require.NoError(t, c.RunFor(0))
	assert.NotNil(t, c.Pod("default", "bare").ControllerOf())
}

// The controller lists the pods of a Job before those without a controller, and claims them
// one by one (upstream: FilterPodsByOwner, ClaimPods).
func TestASyncOrphansBeforeItAdopts(t *testing.T) {
	var patched []string
	c := newCluster(t, sim.Config{
		Workload: workload.Hang(),
		Intercept: func(call sim.Call, _ func() error) error {
			if call.Verb == sim.VerbPatch && call.Kind == pod.Kind {
				patched = append(patched, call.Name)
			}
			return nil
		},
	}, task("x"))
	require.NoError(t, c.RunFor(time.Minute))
	own := c.Pods("default")[0]
	stray := &pod.Pod{Spec: c.Job("default", "x").Spec.Template.Spec}
	stray.Name, stray.Labels = "stray", own.Labels
	require.NoError(t, c.Create(stray))
	require.NoError(t, c.Update(pod.Kind, "default", own.Name, func(o jobsim.Object) { o.GetObjectMeta().Labels = nil }))
	require.NoError(t, c.RunFor(time.Second))
	assert.Equal(t, []string{own.Name, "stray"}, patched)
}
