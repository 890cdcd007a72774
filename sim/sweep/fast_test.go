package sweep_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// A failure rate may replace a run's outcome with another of the workload. The command's trap still answers SIGTERM.
func TestATrapAnswersUnderAFailureRate(t *testing.T) {
	j := job.New("a", "app:1", "sh", "-c", "trap 'sleep 20; exit 75' TERM; sleep 600 & wait")
	ignores75 := job.PodFailurePolicyRule{Action: job.ActionIgnore, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{75}}}
	for name, c := range map[string]struct {
		job       *job.Job
		line      string
		staysFast bool
	}{
		"a deadline":   {job: j.WithActiveDeadlineSeconds(100), line: "50% fail after 1m else succeed after 10m"},
		"a disruption": {job: j, line: "30% drained after 10s, 30% fail after 1m, succeed after 10m"},
		"a quick trap": {
			job:       job.New("a", "app:1", "sh", "-c", "trap 'exit 75' TERM; sleep 600 & wait").WithBackoffLimit(0).WithPodFailurePolicy(ignores75),
			line:      "30% drained after 10s, 30% fail after 1m, succeed after 10m",
			staysFast: true,
		},
		"no SIGTERM": {job: j, line: "50% fail after 1m else succeed after 10m", staysFast: true},
	} {
		fallbacks := 0
		s := sweep.Sweep{Runs: 100, Workers: 1, Fallback: func(string) { fallbacks++ }, Scenario: sweep.Scenario{
			Objects: []jobsim.Object{c.job},
			Config:  sim.Config{Workload: sweep.Failing(0.3, workload.MustParseRun(c.line))},
		}}
		got, err := s.Run(t.Context())
		require.NoError(t, err)
		assert.Equal(t, c.staysFast, fallbacks == 0, name)
		s.FullSimulator = true
		want, err := s.Run(t.Context())
		require.NoError(t, err)
		assert.Equal(t, want.Points[0].ContainerHours, got.Points[0].ContainerHours, name)
		assert.Equal(t, want.Points[0].Duration.Quantile(1, 2), got.Points[0].Duration.Quantile(1, 2), name)
		assert.Equal(t, want.Points[0].Failed, got.Points[0].Failed, name)
	}
}
