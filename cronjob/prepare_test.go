package cronjob_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

var preparedAt = time.Date(2026, 1, 1, 0, 30, 0, 0, time.UTC)

func unprepared(name string) *cronjob.CronJob {
	return cronjob.New(name, "@hourly", job.New(name, "restic"))
}

func TestPrepare(t *testing.T) {
	c := unprepared("backup")
	c.TypeMeta = jobsim.TypeMeta{}
	c.Status.LastScheduleTime = &preparedAt
	require.NoError(t, c.Prepare(preparedAt.Add(time.Millisecond).In(time.FixedZone("", 3600))))
	assert.Equal(t, jobsim.TypeMeta{APIVersion: "batch/v1", Kind: "CronJob"}, c.TypeMeta)
	assert.Equal(t, "default", c.Namespace)
	assert.Equal(t, preparedAt, c.CreationTimestamp)
	assert.Equal(t, int32(3), *c.Spec.SuccessfulJobsHistoryLimit)
	assert.Zero(t, c.Status)

	own := unprepared("backup")
	own.Namespace, own.UID = "batch", "7"
	require.NoError(t, own.Prepare(preparedAt))
	assert.Equal(t, "batch/7", own.Namespace+"/"+string(own.UID))
}

func TestPrepareDerivesTheUID(t *testing.T) {
	uid := func(name string, now time.Time) jobsim.UID {
		c := unprepared(name)
		require.NoError(t, c.Prepare(now))
		return c.UID
	}
	assert.Equal(t, uid("a", preparedAt), uid("a", preparedAt))
	assert.NotEqual(t, uid("a", preparedAt), uid("b", preparedAt))
	assert.NotEqual(t, uid("a", preparedAt), uid("a", preparedAt.Add(time.Second)))
}

func TestPrepareLeavesAnInvalidCronJobUnchanged(t *testing.T) {
	for want, spoil := range map[string]func(*cronjob.CronJob){
		"spec.schedule: Invalid value":       func(c *cronjob.CronJob) { c.Spec.Schedule = "hourly" },
		"spec.jobTemplate.spec.backoffLimit": func(c *cronjob.CronJob) { c.Spec.JobTemplate.Spec.BackoffLimit = new(int32(-1)) },
		"does not use generateName":          func(c *cronjob.CronJob) { c.Name, c.GenerateName = "", "backup-" },
	} {
		c, before := unprepared("backup"), unprepared("backup")
		spoil(c)
		spoil(before)
		var invalid *jobsim.InvalidError
		require.ErrorAs(t, c.Prepare(preparedAt), &invalid, want)
		assert.ErrorContains(t, invalid, want)
		assert.Equal(t, cronjob.Kind, invalid.Kind, want)
		assert.Equal(t, before, c, want)
	}
}

// With Plan and Settle, the concurrency policy depends on the namespace and the UIDs.
func TestPreparedCronJobForbidsASecondJob(t *testing.T) {
	c := unprepared("backup").WithConcurrencyPolicy(cronjob.ForbidConcurrent)
	require.NoError(t, c.Prepare(preparedAt))
	o := cronjob.Observation{Now: preparedAt.Add(time.Hour), CronJob: c}
	plan := cronjob.Controller{}.Plan(o)
	require.NoError(t, plan.Create.Prepare())
	c.Status = *cronjob.Controller{}.Settle(o, plan, cronjob.Results{Created: plan.Create}).Status

	o.Now, o.Jobs = o.Now.Add(time.Hour), []*job.Job{plan.Create}
	assert.Nil(t, cronjob.Controller{}.Plan(o).Create)
}
