package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func hourlyCronJob(name string) *cronjob.CronJob {
	return cronjob.New(name, "10 * * * *", job.New("main", "app").WithBackoffLimit(0))
}

// failOnly returns a workload that fails the Jobs that the rule's field job selects.
func failOnly(pattern string) workload.Workload {
	return &workload.Script{Rules: []workload.ScriptRule{{Job: pattern, Run: workload.Fail()}}, Else: workload.Succeed()}
}

func TestANameSelectsTheJobsOfACronJob(t *testing.T) {
	type keys = map[string]workload.Workload
	fail, succeed := workload.Fail(), workload.Succeed()
	for name, test := range map[string]struct {
		config sim.Config
		want   string // the results of backup, of backup-prod, of a Job from backup, and of a Job with eight digits
	}{
		"a rule":          {sim.Config{Workload: failOnly("backup")}, "FF CC F C"},
		"a key":           {sim.Config{Workload: workload.PerJob(keys{"backup": fail}).Else(succeed)}, "FF CC F C"},
		"one Job's key":   {sim.Config{Workload: workload.PerJob(keys{"backup": fail, "backup-29453830": succeed}).Else(succeed)}, "FC CC F C"},
		"an empty key":    {sim.Config{Workload: workload.PerJob(keys{"": fail}).Else(succeed)}, "CC CC C C"},
		"in 1970":         {sim.Config{Workload: failOnly("backup"), Start: time.Unix(0, 0)}, "FF CC F C"},
		"a prefix":        {sim.Config{Workload: failOnly("backup-*")}, "FF FF C F"},
		"a Job's pattern": {sim.Config{Workload: failOnly("*-prod")}, "CC CC C C"},
	} {
		t.Run(name, func(t *testing.T) {
			numbered := job.New("backup-31415926", "app").WithBackoffLimit(0)
			c := simtest.New(t, test.config, hourlyCronJob("backup"), hourlyCronJob("backup-prod"), numbered)
			manual := job.New("manual", "app").WithBackoffLimit(0)
			manual.OwnerReferences = append(manual.OwnerReferences, c.CronJob("default", "backup").ControllerReference())
			require.NoError(t, c.Create(manual))
			got := map[string]string{}
			for _, s := range simtest.Slots(t, c, 2*time.Hour) {
				got[s.CronJob] += string(s.Result[:1])
			}
			status := func(j *job.Job) job.ConditionType { return c.Result("default", j.Name).Status[:1] }
			assert.Equal(t, test.want, fmt.Sprintf("%s %s %s %s", got["backup"], got["backup-prod"], status(manual), status(numbered)))
		})
	}
}

func TestASlotPrintsItsOutcome(t *testing.T) {
	c := simtest.New(t, sim.Config{Workload: workload.MustParseRun("succeed after 1m")}, hourlyCronJob("backup"))
	assert.Equal(t, "[Thu 2026-01-01 00:10:00 UTC: Run 100ms later, Complete after 1m1s]", fmt.Sprint(simtest.Slots(t, c, time.Hour)))
}

func TestOneJobOfACronJobRunsAlone(t *testing.T) {
	j := hourlyCronJob("backup").NewJob(sim.DefaultStart, nil)
	assert.Equal(t, job.Complete, simtest.RunJob(t, j, workload.Succeed()).Status)
	assert.Equal(t, job.Failed, simtest.RunJob(t, j, failOnly("backup")).Status)
	simtest.Explore(t, j.WithBackoffLimit(3), workload.MustParseRun("succeed after 1m"), func(t testing.TB, r sim.Result) {
		assert.Equal(t, job.Complete, r.Status)
	})
	assert.Len(t, j.OwnerReferences, 1)
}
