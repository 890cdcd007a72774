package demo

import (
	"fmt"
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestCrashLoop(t *testing.T) {
	j := job.New("pi", "perl:5.34").WithRestartPolicy(pod.RestartPolicyOnFailure).WithBackoffLimit(4)
	r := simtest.RunJob(t, j, workload.MustParseRun("fail after 1s"))
	if r.Reason != job.ReasonBackoffLimitExceeded || fmt.Sprint(r.Waits()) != "[0s 10s 20s 40s]" {
		t.Error(r)
	}
}
