package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/story"
	"github.com/jobsim/jobsim/sim/workload"
)

// byIndex ends each pod of an Indexed Job in a sync of its own. The pods end in order, because
// status.completedIndexes otherwise grows with the Job, and each sync must read and write it.
var byIndex = workload.Func(func(a workload.Attempt) workload.Outcome {
	return workload.Outcome{After: time.Hour + time.Duration(a.Index)*2*time.Second}
})

func indexedWithLimit(j *job.Job) {
	j.Spec.CompletionMode, j.Spec.BackoffLimitPerIndex = new(job.Indexed), new(int32(3))
}

// cronJobSlots follows the slots of n hourly CronJobs for two hours.
func cronJobSlots(b *testing.B, n int) (*sim.Cluster, func()) {
	c := newCluster(b, sim.Config{})
	for i := range n {
		require.NoError(b, c.Create(cronjob.New(fmt.Sprintf("c%d", i), fmt.Sprintf("%d * * * *", 1+i%50), task(""))))
	}
	return c, func() {
		slots := 0
		for _, err := range c.AllSlots(2 * time.Hour) {
			require.NoError(b, err)
			slots++
		}
		require.Equal(b, 2*n, slots)
	}
}

// longStory creates, runs and checks n Jobs, one after the other.
func longStory(b *testing.B, n int) (*sim.Cluster, func()) {
	return nil, func() {
		var s story.Session
		for i := range n {
			for _, command := range []string{fmt.Sprintf("job j%d", i), "run", fmt.Sprintf("expect job/j%d status=Complete", i)} {
				answer, err := s.Do(b.Context(), command)
				require.NoError(b, err)
				require.NoError(b, answer.Refused)
			}
		}
	}
}
