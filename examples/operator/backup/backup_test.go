package backup

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/fakeclient"
	"github.com/jobsim/jobsim/sim/workload"
)

// The operator's Jobs run in the simulation, and the workload decides how their pods end.
func TestBackup(t *testing.T) {
	for _, test := range []struct {
		name    string
		runs    workload.Workload
		phase   Phase
		jobs    int
		message string
	}{
		{"works at once", workload.Succeed(), Done, 1, ""},
		{"works with more memory", workload.PerJob(map[string]workload.Workload{"nightly-1": workload.OOMKilled()}).Else(workload.Succeed()), Done, 2, ""},
		{"never has enough memory", workload.OOMKilled(), Failed, 2, "OOMKilled (exit code 137)"},
		{"is broken", workload.Exit(3), Failed, 1, "Error (exit code 3)"},
	} {
		t.Run(test.name, func(t *testing.T) {
			k, err := kube.New(sim.Config{Workload: test.runs})
			require.NoError(t, err)
			c := fakeclient.NewClientBuilder(k, newScheme(t)).WithObjects(nightly()).WithStatusSubresource(nightly()).Build()

			b := reconciled(t, c)
			for b.Status.Phase == Running {
				require.NoError(t, k.Run())
				b = reconciled(t, c)
			}

			assert.Equal(t, test.phase, b.Status.Phase)
			assert.Contains(t, b.Status.Message, test.message)
			var jobs batchv1.JobList
			require.NoError(t, c.List(t.Context(), &jobs))
			assert.Len(t, jobs.Items, test.jobs)
		})
	}
}
