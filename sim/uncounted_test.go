package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// The Job controller records a deleted pod as failed before it removes the pod's finalizer. If that
// call fails, the pod still has the finalizer when it succeeds, but its work counts no more.
func TestTheSuccessOfAPodThatIsRecordedAsFailedIsWasted(t *testing.T) {
	j := job.New("a", "app").WithCompletions(2)
	j.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(600))
	c := newCluster(t, sim.Config{
		Workload: workload.IgnoreTerm(workload.MustParseRun("deleted after 1m, succeed after 5m")),
		Faults:   []sim.Fault{{Component: sim.ComponentJobController, Verb: sim.VerbPatch, Kind: pod.Kind, Until: 6 * time.Minute}},
	}, j)
	require.NoError(t, c.Run())
	r := c.Result("", "a")
	assert.Equal(t, []int{1, 2}, []int{r.Failed, r.Succeeded})
	assert.Equal(t, 5*time.Minute, r.WastedTime)
}
