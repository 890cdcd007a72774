package timeline_test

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
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// If each Job takes as long as the schedule's period, the second Job waits for about a second.
func TestAJobThatWaitedIsLateHoweverBriefly(t *testing.T) {
	for policy, wantLate := range map[cronjob.ConcurrencyPolicy]int{cronjob.ForbidConcurrent: 4, cronjob.AllowConcurrent: 0} {
		cj := cronjob.New("backup", "*/2 * * * *", job.New("backup", "busybox")).WithConcurrencyPolicy(policy)
		c := simtest.New(t, sim.Config{Workload: workload.After(2*time.Minute, workload.Succeed())}, cj)
		r := timeline.Record(c)
		require.NoError(t, c.RunFor(11*time.Minute))
		assert.Len(t, r.Picture().Groups[0].Own.Spans, wantLate, policy)
		if wantLate > 0 {
			assert.Contains(t, c.Explain(), fmt.Sprintf("%d scheduled runs were late or skipped", wantLate))
		}
	}
}
