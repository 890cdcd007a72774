package explore_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestASearchInGoHasTheSlowestPodButNoOtherCaseOfWhatif(t *testing.T) {
	j := job.New("pay", "pay:1").WithCompletionMode(job.Indexed).WithCompletions(9).WithParallelism(9)
	ignore75 := job.PodFailurePolicyRule{Action: job.ActionIgnore, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{75}}}
	j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{ignore75}}
	work := workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Index == 2 {
			return workload.Outcome{After: time.Hour}
		}
		return workload.Outcome{After: time.Second}
	})
	cases := names(mustExplore(t, explore.Search{Disruptions: explore.Named("lose-node", "fail-always"), Run: func(trial *explore.Trial) error {
		_, err := play(trial, sim.Config{Workload: work}, func(c *sim.Cluster) error { return c.Create(j) })
		return err
	}}))
	assert.Subset(t, cases, []string{"lose-node@59m59s:pod=3", "lose-node@1s", "lose-node@1s:pod=5", "lose-node@1s:pod=9", "fail-always@0s"})
	assert.NotContains(t, cases, "lose-node@49m59s:pod=3")
	assert.NotContains(t, cases, "fail-always@0s:exit=75")
}

func TestOnlyFailAlwaysTakesAnExitCode(t *testing.T) {
	for _, name := range []string{"oom@1s:exit=3", "fail-always@0s:exit=0", "fail-always@0s:exit=256"} {
		_, err := explore.Search{Disruptions: explore.All(), Case: name, Run: completes(job.New("pay", "pay:1"))}.Explore(t.Context())
		assert.ErrorContains(t, err, "must follow fail-always, and have a code from 1 to 255")
	}
}
