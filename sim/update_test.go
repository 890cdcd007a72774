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

func TestUpdates(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x"), barePod("p"))
	created := c.Job("default", "x").ResourceVersion
	require.NoError(t, c.UpdateJob("default", "x", func(*job.Job) {}))
	before := c.Job("default", "x").ResourceVersion
	assert.NotEqual(t, created, before, "the first update stores the labels that a Job without any has by default when it is read")
	require.NoError(t, c.UpdateJob("default", "x", func(*job.Job) {}))
	assert.Equal(t, before, c.Job("default", "x").ResourceVersion, "a change that changes nothing is no revision")
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.ResourceVersion, j.Spec.Suspend = "", new(true) }))

	var refused *sim.APIError
	require.ErrorAs(t, c.UpdateJob("default", "x", func(j *job.Job) { j.ResourceVersion = before }), &refused)
	assert.Equal(t, "Conflict", refused.Reason)
	require.ErrorAs(t, c.UpdateJob("default", "y", func(*job.Job) {}), &refused)
	assert.Equal(t, "NotFound", refused.Reason)
	require.NoError(t, c.Update("Pod", "default", "p", func(o jobsim.Object) { o.GetObjectMeta().Labels = map[string]string{"a": "b"} }))
	assert.Equal(t, map[string]string{"a": "b"}, c.Pod("default", "p").Labels)
	require.ErrorContains(t, c.Update("Pod", "default", "p", func(o jobsim.Object) { o.(*pod.Pod).Spec.Hostname = "x" }),
		`Pod "p" is invalid: spec: Forbidden: this change to a pod's spec is not simulated`)
	require.ErrorContains(t, c.Update("Deployment", "default", "p", func(jobsim.Object) {}),
		`sim: Update: kind: Unsupported value: "Deployment": supported values: Job, Pod`)
}

// Writing an unchanged status creates no revision, even if a custom Reconciler writes it in every sync.
func TestAWriteThatChangesNothingIsNoRevision(t *testing.T) {
	revisions := func(cfg sim.Config) (n int) {
		cfg.Workload = workload.After(time.Minute, workload.Succeed())
		c := newCluster(t, cfg, task("x"))
		c.Watch(func(sim.WatchEvent) { n++ })
		require.NoError(t, c.Run())
		return n
	}
	assert.Equal(t, revisions(sim.Config{}), revisions(sim.Config{Reconciler: sameStatus{}}))
}

func TestAnUpdateSetsDefaults(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x", parallel(3, 2)))
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Parallelism, j.Spec.BackoffLimit = nil, nil }))
	assert.Equal(t, int32(1), *c.Job("default", "x").Spec.Parallelism)
	assert.Equal(t, int32(6), *c.Job("default", "x").Spec.BackoffLimit)
}
