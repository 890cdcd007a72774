package sim_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// An UnhealthyAfter close to the largest Duration must not overflow and make the liveness probe fail.
func TestAProbeThatWillNeverFail(t *testing.T) {
	probed := func(j *job.Job) {
		j.Spec.Template.Spec.Containers[0].LivenessProbe = &pod.Probe{Exec: &pod.ExecAction{Command: []string{"true"}}}
	}
	for _, healthy := range []time.Duration{math.MaxInt64, math.MaxInt64 - 2*time.Second} {
		c := newCluster(t, sim.Config{
			Latency: sim.Latency{Start: time.Second}, Workload: workload.OnProbe(workload.Health{UnhealthyAfter: healthy}, workload.After(time.Hour, workload.Succeed())),
		}, task("a", probed))
		require.NoError(t, c.RunFor(2*time.Hour))
		assert.Equal(t, pod.Succeeded, c.PodOf("default", "a", 1).Status.Phase)
	}
}
