package cronjob_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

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
	assert.NotContains(t, why(time.Time{}), "more than 100 slots")
	assert.Contains(t, why(now.AddDate(-1, 0, 0)), "more than 100 slots")
}
