package laws

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// withIgnoredFailure lets the Job's general rule always fail with a code that the policy ignores. The rest of the
// pod then decides whether the Job ends.
func withIgnoredFailure(j ordinary.Job) ordinary.Job {
	j.RestartPolicy, j.Deadline = pod.RestartNever, nil
	j.General.Trouble, j.General.After = "exit 42", 7*time.Minute
	j.General.Times, j.General.Percent = 0, 0
	codes := &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{42}}
	j.Policy = append(j.Policy, job.PodFailurePolicyRule{Action: job.ActionIgnore, OnExitCodes: codes})
	return j
}

func TestAJobThatWouldRetryForeverHasNotEndedAfterTwelveHours(t *testing.T) {
	endless := 0
	for seed, j := range jobs(400) {
		if seed%2 == 0 {
			j = withIgnoredFailure(j)
		}
		cfg := ordinary.Config(j)
		cfg.DetectEndlessRetries, cfg.MaxTime = true, time.Hour
		c := newCluster(t, cfg)
		require.NoError(t, c.Create(j.Object()))
		if idle, ok := errors.AsType[*sim.IdleError](c.Run()); ok && len(idle.Retrying) > 0 {
			endless++
			require.Equal(t, sim.JobRunning, runAlone(t, j, patience).Status, "seed %d:\n%s", seed, j)
		}
	}
	assert.Greater(t, endless, 30)
}
