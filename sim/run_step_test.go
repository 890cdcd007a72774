package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// Calling Step until Done returns true produces the same revisions as Run.
func TestStepsAreARun(t *testing.T) {
	history := func(run func(*sim.Cluster) error) (revisions []string) {
		c := newCluster(t, sim.Config{})
		c.Watch(func(e sim.WatchEvent) {
			revisions = append(revisions, e.At.String()+" "+string(e.Type)+" "+e.Object.GetObjectMeta().Name)
		})
		require.NoError(t, c.Create(job.New("pi", "perl")))
		require.NoError(t, run(c))
		return revisions
	}
	stepped := history(func(c *sim.Cluster) error {
		for {
			if done, err := c.Done(); done || err != nil {
				return err
			}
			at, ok := c.Next()
			require.True(t, ok)
			if err := c.Step(); err != nil {
				return err
			}
			require.Equal(t, at, c.Elapsed())
		}
	})
	assert.NotEmpty(t, stepped)
	assert.Equal(t, history((*sim.Cluster).Run), stepped)
}

func TestStepsOfClustersThatHaveNone(t *testing.T) {
	for name, c := range map[string]*sim.Cluster{"nil": nil, "zero": {}} {
		_, ok := c.Next()
		assert.False(t, ok, name)
		assert.Error(t, c.Step(), name)
		_, err := c.Done()
		assert.Error(t, err, name)
		assert.Error(t, c.UpdateStatus(job.New("pi", "perl")), name)
	}
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	require.NoError(t, c.Create(&cronjob.CronJob{
		ObjectMeta: job.New("tick", "perl").ObjectMeta,
		Spec:       cronjob.Spec{Schedule: "* * * * *", JobTemplate: cronjob.JobTemplate{Spec: job.New("tick", "perl").Spec}},
	}))
	_, err = c.Done()
	assert.ErrorAs(t, err, new(*sim.EndlessError))
}

// A test can act as the kubelet by setting a pod's phase with UpdateStatus, and the Job controller then
// counts the pod. UpdateStatus ignores changes to the spec, and rejects a stale resourceVersion.
func TestUpdateStatus(t *testing.T) {
	c := newCluster(t, sim.Config{Latency: sim.Latency{Schedule: time.Hour}}, job.New("pi", "perl"))
	require.NoError(t, c.RunFor(time.Second))
	stale := c.Pods("")[0]
	p := c.Pods("")[0]
	p.Spec.NodeName, p.Status.Phase = "ignored", pod.Succeeded
	require.NoError(t, c.UpdateStatus(p))
	assert.Empty(t, c.Pods("")[0].Spec.NodeName)

	stale.Status.Phase = pod.Running
	var refused *sim.APIError
	require.ErrorAs(t, c.UpdateStatus(stale), &refused)
	assert.Equal(t, "Conflict", refused.Reason)
	require.NoError(t, c.RunFor(2*time.Second))
	assert.True(t, c.Job("default", "pi").Status.Finished())
}

// The API server validates the status of a Job, but accepts any status for a CronJob (upstream:
// cronJobStatusStrategy.ValidateUpdate).
func TestTheStatusOfACronJobIsNotValidated(t *testing.T) {
	c := newCluster(t, sim.Config{})
	spec := job.New("tick", "perl").Spec
	require.NoError(t, c.Create(
		job.New("pi", "perl"),
		&cronjob.CronJob{ObjectMeta: job.New("tick", "perl").ObjectMeta, Spec: cronjob.Spec{Schedule: "@yearly", JobTemplate: cronjob.JobTemplate{Spec: spec}}},
	))
	j := c.Job("default", "pi")
	j.Status.Failed = -1
	assert.ErrorAs(t, c.UpdateStatus(j), new(*jobsim.InvalidError))
	cj := c.CronJob("default", "tick")
	cj.Status.Active = []jobsim.ObjectReference{{Name: "Not a name!"}, {Name: "Not a name!"}}
	assert.NoError(t, c.UpdateStatus(cj))
	assert.Equal(t, cj.Status, c.CronJob("default", "tick").Status)
}
