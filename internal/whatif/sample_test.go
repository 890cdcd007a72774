package whatif

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// Only a disruption near the end of the last run leaves no time for a retry. A sidecar adds later moments, which lose nothing.
func TestASampleStopsARunJustBeforeItsEnd(t *testing.T) {
	j := job.New("a", "x").WithRestartPolicy(pod.RestartOnFailure).WithActiveDeadlineSeconds(3600).WithSidecar("proxy", "x")
	work := workload.IfSidecar(workload.Hang(), workload.MustParseRun("fail x4 after 30s, succeed after 30m"))
	in := Input{Config: sim.Config{Workload: work}, Objects: []jobsim.Object{j}, HasWorkload: true}
	for _, name := range []string{"evict", "preempt", "drain", "delete"} {
		report, err := in.Explore(t.Context(), explore.Search{Budget: 9, Disruptions: explore.Named(name)}, nil)
		require.NoError(t, err)
		harms := map[string]bool{}
		for _, c := range report.Cases {
			kinds(harms, c)
		}
		assert.Contains(t, harms, "DeadlineExceeded", name)
	}
}
