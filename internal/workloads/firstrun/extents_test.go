package firstrun

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestExtentsAllowForASuccessAtTheLimit(t *testing.T) {
	one := job.New("pi", "perl:5.34").WithRestartPolicy(pod.RestartOnFailure)
	flaky := workload.MustParseRun("30% fail")
	for name, test := range map[string]struct {
		job       *job.Job
		work      workload.Workload
		isWidened bool
	}{
		"one pod":                   {one, flaky, false},
		"one pod that stops slowly": {one, workload.IgnoreTerm(flaky), true},
		"pods in turn":              {one.WithCompletions(2), flaky, true},
		"a work queue":              {one.WithParallelism(2), flaky, true},
		"Never":                     {one.WithCompletions(2).WithRestartPolicy(pod.RestartNever), flaky, false},
		"no failure":                {one.WithCompletions(2), workload.Succeed(), false},
		"a stated time":             {one.WithCompletions(2), workload.After(0, flaky), false},
	} {
		runs, err := Extents(test.job, test.work)
		require.NoError(t, err)
		assert.Equal(t, test.isWidened, runs[0].IsWidened, name)
		assert.Equal(t, test.isWidened, runs[0].Longest == 2*time.Second, name)
	}
	_, err := Extents(one, workload.Drained())
	assert.ErrorContains(t, err, "container pi: ")
}
