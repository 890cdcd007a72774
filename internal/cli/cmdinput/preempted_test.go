package cmdinput_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestRandomPreemptionsNeedTheRunTimeUnderEachRestartPolicy(t *testing.T) {
	for _, policy := range []pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure} {
		for line, want := range map[string]string{"10% fail": "a longer run is preempted more often", "10% fail else succeed after 10m": ""} {
			cfg := sim.Config{PreemptEvery: time.Hour, Workload: workload.MustParseRun(line)}
			why := cmdinput.WhyRunTimeMatters(&cfg, job.New("pay", "pay:1").WithRestartPolicy(policy), func() int64 { return 0 })
			assert.Equal(t, want, why, "%s: %s", policy, line)
		}
	}
}
