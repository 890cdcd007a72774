package demo

import (
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestCrashLoop(t *testing.T) {
	j := job.New("pi", "perl:5.34").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(4)
	r := simtest.RunJob(t, j, workload.MustParseRun("fail after 1s"))
	waits := []time.Duration{0, 10 * time.Second, 20 * time.Second, 40 * time.Second}
	if r.Reason != job.ReasonBackoffLimitExceeded || !slices.Equal(r.Waits(), waits) {
		t.Error(r)
	}
}
