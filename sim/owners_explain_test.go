package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestExplanationNamesAMissingOwner(t *testing.T) {
	for _, c := range []struct{ apiVersion, kind, want string }{
		{"batch/v1", "CronJob", "completed"},
		{"batch/v1", "Job", "(?s)its owner, Job nightly, was deleted or never existed.*remove metadata.ownerReferences"},
		{"v1", "Pod", "its owner, Pod nightly,"},
		{"example.com/v1", "Backup", "completed"},
	} {
		j := job.New("pi", "app")
		j.OwnerReferences = []jobsim.OwnerReference{{APIVersion: c.apiVersion, Kind: c.kind, Name: "nightly", UID: "1"}}
		r, err := sim.RunJob(j, workload.Succeed())
		require.NoError(t, err)
		assert.Regexp(t, c.want, r.String())
	}
}

func TestExplanationBlamesOnlyADeletedOwner(t *testing.T) {
	for _, policy := range []jobsim.DeletionPropagation{jobsim.PropagateBackground, jobsim.PropagateForeground} {
		for _, deleted := range []string{"parent", "child"} {
			c := twentyMinutes(t, job.New("parent", "app"))
			j := job.New("child", "app")
			j.OwnerReferences = []jobsim.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: "parent", UID: c.Job("", "parent").UID}}
			require.NoError(t, c.Create(j))
			require.NoError(t, c.RunFor(time.Minute))
			require.NoError(t, c.DeleteJob("", deleted, policy))
			require.NoError(t, c.RunFor(time.Minute))
			text := c.Result("", "child").String()
			assert.Contains(t, text, "deleted")
			assert.NotContains(t, text, "ownerReferences")
			if deleted == "parent" {
				assert.Contains(t, text, "its owner, Job parent,", policy)
			} else {
				assert.NotContains(t, text, "owner", policy)
			}
		}
	}
}

func TestJobFromAClusterRunsAsTheErrorAdvises(t *testing.T) {
	c := newCluster(t, sim.Config{Seed: 1, Workload: workload.Succeed()}, cronjob.New("nightly", "@daily", job.New("pi", "app")))
	require.NoError(t, c.RunFor(24*time.Hour))
	require.Empty(t, c.Jobs(""), "as the comment of RunFor says")
	require.NoError(t, c.RunFor(time.Second))
	require.Len(t, c.Jobs(""), 1)
	require.NoError(t, c.RunFor(time.Minute))
	j := c.Jobs("")[0]
	work := workload.MustParseRun("fail, succeed")
	_, err := sim.RunJob(j, work)
	require.ErrorContains(t, err, "set Spec.ManualSelector to true and OwnerReferences to nil")
	assert.ErrorAs(t, err, new(*jobsim.InvalidError))

	j.Spec.ManualSelector, j.OwnerReferences = new(true), nil
	r, err := sim.RunJob(j, work)
	require.NoError(t, err)
	assert.Equal(t, job.Complete, r.Status)
	assert.EqualValues(t, 2, r.Pods)
}
