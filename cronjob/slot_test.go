package cronjob_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

func TestReconcileNamesMissingCreationTime(t *testing.T) {
	now := time.Date(2026, 1, 1, 9, 0, 0, 0, time.UTC)
	why := func(created time.Time) string {
		cj := cronjob.New("daily", "@daily", job.New("work", "app:1"))
		cj.CreationTimestamp = created
		return fmt.Sprint(cronjob.Controller{}.Reconcile(cronjob.Observation{CronJob: cj, Now: now}).Why)
	}
	assert.Contains(t, why(time.Time{}), "no creation time")
	assert.NotContains(t, why(time.Time{}), "more than 100 scheduled times")
	assert.Contains(t, why(now.AddDate(-1, 0, 0)), "more than 100 scheduled times")
}

func TestObservedSchedule(t *testing.T) {
	halfPast, err := cronjob.ParseSchedule("30 * * * *", "")
	require.NoError(t, err)
	o := cronjob.Observation{Now: moment(t, "2026-01-01T00:10:00Z"), CronJob: newCronJob(), Jobs: newJobs("a"), Schedule: &halfPast}
	assert.Equal(t, 20*time.Minute+100*time.Millisecond, cronjob.Controller{}.Reconcile(o).RequeueAfter, "the observed schedule is not parsed again")

	o.Reads.CronJob = newCronJob(schedule("45 * * * *"), active("a"))
	assert.Equal(t, 35*time.Minute+100*time.Millisecond, cronjob.Controller{}.Reconcile(o).RequeueAfter, "a fresh CronJob has its own schedule")
}

func TestReasonForAStuckSchedule(t *testing.T) {
	cj := newCronJob(schedule("54 3 * * *"), zone("Pacific/Chatham"), last(t, "2034-04-02T02:54:00+12:45"))
	why := cronjob.Controller{}.Reconcile(cronjob.Observation{Now: moment(t, "2034-04-05T00:00:00Z"), CronJob: cj}).Why
	require.Len(t, why, 1)
	assert.Contains(t, why[0].String(), "after a clock change, the schedule keeps returning the same time")
}
