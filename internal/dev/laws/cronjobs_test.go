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

// cronTime is how long the CronJobs run.
const cronTime = 3 * time.Hour

// runCronJobs runs the CronJobs in one cluster, and returns the result of each CronJob's only Job.
func runCronJobs(t *testing.T, list ...ordinary.Job) map[string]sim.Result {
	c := newCluster(t, ordinary.Config(list...))
	for _, j := range list {
		require.NoError(t, c.Create(j.CronJob()), j)
	}
	results := map[string]sim.Result{}
	for _, slot := range simtest.Slots(t, c, cronTime) {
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
			if !hasFinished(got) || isDecidedByASecond(t, j) {
				continue
			}
			compared++
			want, err := sim.RunJob(j.Object(), ordinary.Config(j).Workload)
			require.NoError(t, err, "seed %d:\n%s", seed, j)
			require.True(t, endAlike(want, got, time.Second), "seed %d:\n%s\n%s\n%s", seed, want, got, j)
		}
	}
	assert.Greater(t, compared, 120)
}

// isDecidedByASecond reports whether the Job ends differently if its deadlines are a second shorter.
func isDecidedByASecond(t *testing.T, j ordinary.Job) bool {
	hurried := j
	if j.Deadline != nil {
		hurried.Deadline = new(*j.Deadline - 1)
	}
	if j.PodDeadline != nil {
		hurried.PodDeadline = new(*j.PodDeadline - 1)
	}
	return !endAlike(runAlone(t, j, cronTime), runAlone(t, hurried, cronTime), 2*time.Second)
}

func endAlike(a, b sim.Result, tolerance time.Duration) bool {
	return a.Reason == b.Reason && a.Succeeded == b.Succeeded && (a.Duration-b.Duration).Abs() <= tolerance
}
