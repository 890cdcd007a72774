package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// All clusters of a process share what jobsim has read from their scripts.
func TestParallelTestsGetTheResponsesOfTheirOwnScripts(t *testing.T) {
	for test := range int32(8) {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			t.Parallel()
			code := 70 + test%4 // two tests share each script
			for _, script := range []string{"trap 'exit %d' TERM; ./work & wait", "trap './a; ./b; ./c; ./d; ./e; ./f; exit %d' TERM; sleep 600 & wait"} {
				j := job.New("load", "tools:1", "sh", "-c", fmt.Sprintf(script, code)).WithBackoffLimit(1)
				j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{{
					Action: job.ActionIgnore, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: "In", Values: []int32{code}},
				}}}
				for range 10 {
					r, err := sim.RunJob(j, workload.MustParseRun("preempted after 1m x3, succeed after 10m"))
					require.NoError(t, err)
					assert.Equal(t, 1, r.Succeeded, r.String())
				}
			}
		})
	}
}
