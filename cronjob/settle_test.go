package cronjob_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// A caller stores the result of each read in Plan.Replace, even if the read has failed.
func TestSettleAfterAFailedRead(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	c := cronjob.New("sync", "@hourly", job.New("sync", "app")).WithConcurrencyPolicy(cronjob.ReplaceConcurrent)
	c.UID, c.CreationTimestamp = "cronjob", start
	c.SetDefaults()
	o := cronjob.Observation{Now: start.Add(time.Hour), CronJob: c}
	for _, name := range []string{"first", "second"} {
		j := c.NewJob(start, time.UTC)
		j.Name, j.UID = name, jobsim.UID(name)
		o.Jobs = append(o.Jobs, j)
		c.Status.Active = append(c.Status.Active, jobsim.ObjectReference{Namespace: j.Namespace, Name: name, UID: j.UID})
	}
	for name, test := range map[string]struct {
		stored  *job.Job
		wantWhy string
	}{
		"nil":                             {nil, "an active Job could not be read"},
		"an empty Job, as from client-go": {new(job.Job), "an active Job could not be read"},
		"the Job that Plan listed":        {o.Jobs[1], "Job second could not be deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			plan := cronjob.Controller{}.Plan(o)
			require.Len(t, plan.Replace, 2)
			plan.Replace[1] = test.stored
			results := cronjob.Results{Replace: []error{nil, &cronjob.GetError{Err: errors.New("timeout")}}}
			outcome := cronjob.Controller{}.Settle(o, plan, results)
			assert.True(t, outcome.Failed)
			assert.Contains(t, fmt.Sprint(outcome.Why), test.wantWhy)
			require.Len(t, outcome.Events, 2)
			assert.Equal(t, "FailedGet", outcome.Events[1].Reason)
			assert.Equal(t, c.Status.Active[1:], outcome.Status.Active, "only the deleted Job leaves the list")
		})
	}
}
