package forecast_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestParallelPodsWithRandomNames checks that failures in the export use up the workload's failures, although
// the names of the pods do not show their order.
func TestParallelPodsWithRandomNames(t *testing.T) {
	for _, policy := range []pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure} {
		for _, line := range []string{"fail x3, succeed after 1m", "fail after 2s..4s x2, succeed after 1m"} {
			for seed := range uint64(5) {
				w := workload.MustParseRun(line)
				c, err := sim.New(sim.Config{Workload: w, Seed: seed})
				require.NoError(t, err)
				require.NoError(t, c.Create(job.New("j", "app:1").WithCompletions(5).WithParallelism(5).WithBackoffLimit(4).WithRestartPolicy(policy)))
				require.NoError(t, c.RunFor(10*time.Second))

				f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: w}, export(t, objectsOf(c)))
				require.NoError(t, err)
				require.NoError(t, c.RunFor(time.Hour))
				assert.Equal(t, job.Complete, f.Jobs[0].Status, "%s, %s, seed %d", policy, line, seed)
				assert.WithinDuration(t, c.Start().Add(c.Result("", "j").Duration), f.Jobs[0].End, 2*time.Second, "%s, %s, seed %d", policy, line, seed)
			}
		}
	}
}
