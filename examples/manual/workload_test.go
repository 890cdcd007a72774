package demo

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestOneLine(t *testing.T) {
	line := workload.MustParseRun("exit 3 after 10s, succeed after 2m")
	r := simtest.RunJob(t, job.New("report", "app:1"), line)

	assert.Equal(t, job.Complete, r.Status)
	assert.Equal(t, 2*time.Minute+21*time.Second, r.Duration)
}

func TestOneIndexFails(t *testing.T) {
	j := job.New("shard", "app:1").WithCompletionMode(job.Indexed).WithCompletions(5).WithBackoffLimitPerIndex(1)

	work := workload.PerIndex(map[int]workload.Workload{
		3: workload.MustParseRun("oomKilled after 1m"),
	}).Else(workload.MustParseRun("succeed after 5m..8m"))

	r := simtest.RunJob(t, j, work)
	assert.Equal(t, []int{3}, r.FailedIndexes)
	assert.Equal(t, 4, r.Succeeded)
}

func TestAnInitContainerFailsTwice(t *testing.T) {
	j := job.New("backup", "uploader:1").WithInitContainer("dump", "db-tools:1")
	work := workload.PerContainer(map[string]workload.Workload{
		"dump": workload.MustParseRun("fail x2, succeed after 50m"),
	}).Else(workload.MustParseRun("succeed after 15m"))
	r := simtest.RunJob(t, j, work) // r.Failed is 2

	assert.Equal(t, job.Complete, r.Status)
	assert.Equal(t, 2, r.Failed)
	assert.InDelta(t, 65*time.Minute, r.Duration, float64(time.Minute))
}

func TestAPreemptedProgramExitsWith75(t *testing.T) {
	ignore75 := job.PodFailurePolicyRule{
		Action:      job.ActionIgnore,
		OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{75}},
	}
	j := job.New("train", "app:1").WithBackoffLimit(0).WithPodFailurePolicy(ignore75)

	line := workload.MustParseRun("preempted after 1m, succeed after 10m")

	work := workload.OnTerm(workload.Termination{After: 20 * time.Second, ExitCode: 75}, line)

	assert.Equal(t, job.Failed, simtest.RunJob(t, j, line).Status)
	assert.Equal(t, job.Complete, simtest.RunJob(t, j, work).Status)
}
