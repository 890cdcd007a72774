package laws

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

// runCronJobs runs the CronJobs in one cluster, and returns the result of each CronJob's only Job.
func runCronJobs(t *testing.T, list ...ordinary.Job) map[string]sim.Result {
	c := newCluster(t, ordinary.Config(list...))
	for _, j := range list {
		require.NoError(t, c.Create(j.CronJob()), j)
	}
	results := map[string]sim.Result{}
	for _, slot := range simtest.Slots(t, c, 3*time.Hour) {
		results[slot.CronJob] = c.Result("", slot.Job)
	}
	require.Len(t, results, len(list))
	return results
}

func TestARuleForOneCronJobChangesNoOther(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+60; seed++ {
		list := ordinary.DrawCronJobs(seed)
		together := runCronJobs(t, list...)
		for _, j := range list {
			require.Equal(t, figures(runCronJobs(t, j)[j.Name]), figures(together[j.Name]), "seed %d, %s:\n%s", seed, j.Name, list)
		}
	}
}

// Chance follows a Job's name, and RunJob has no budget, so the Jobs have neither. A CronJob's Job
// begins 100ms after a whole second, from which its back-offs and deadlines count. So the first
// back-off is 9.9s, and those 100ms decide if something happens exactly at a deadline.
func TestACronJobsJobEndsAsItsTemplateDoes(t *testing.T) {
	compared := 0
	for seed := *firstSeed; seed < *firstSeed+60; seed++ {
		list := ordinary.DrawCronJobs(seed)
		for i := range list {
			list[i].HasBudget = false
			withoutChance(&list[i])
			failOnTerm(&list[i])
		}
		results := runCronJobs(t, list...)
		for _, j := range list {
			got := results[j.Name]
			if !hasFinished(got) {
				continue
			}
			want := runTemplate(t, j, 0)
			if isTie := !endAlike(want, runTemplate(t, j, 1), 2*time.Second); isTie {
				continue
			}
			compared++
			require.True(t, endAlike(want, got, time.Second), "seed %d:\n%s\n%s\n%s", seed, want, got, j)
		}
	}
	assert.Greater(t, compared, 120)
}

// runTemplate passes the CronJob's template to RunJob, with deadlines that are some seconds shorter.
func runTemplate(t *testing.T, j ordinary.Job, shorter int64) sim.Result {
	for _, deadline := range []**int64{&j.Deadline, &j.PodDeadline} {
		if *deadline != nil {
			*deadline = new(**deadline - shorter)
		}
	}
	r, err := sim.RunJob(j.Object(), ordinary.Config(j).Workload)
	require.NoError(t, err, j)
	return r
}

func endAlike(a, b sim.Result, tolerance time.Duration) bool {
	return a.Reason == b.Reason && a.Succeeded == b.Succeeded && (a.Duration-b.Duration).Abs() <= tolerance
}
