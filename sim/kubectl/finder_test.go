package kubectl_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
	"github.com/jobsim/jobsim/sim/workload"
)

// A sim.Cluster selects objects and events itself. The output must be the same as if kubectl had listed them all.
func TestLookupsAgreeWithLists(t *testing.T) {
	c, err := sim.New(sim.Config{NumberedPods: true, Workload: workload.MustParseRun("fail, succeed")})
	require.NoError(t, err)
	elsewhere := job.New("a", "perl")
	elsewhere.Namespace = "other"
	require.NoError(t, c.Create(job.New("a", "perl").WithTTLSecondsAfterFinished(0)))
	require.NoError(t, c.Run())
	indexed := job.New("wide", "perl").WithCompletions(100).WithParallelism(100).WithCompletionMode(job.Indexed).WithBackoffLimit(100)
	require.NoError(t, c.Create(job.New("a", "perl"), elsewhere, indexed))
	require.NoError(t, c.Run())
	podOfA := c.PodOf("default", "a", 1).Name
	require.NoError(t, c.Create(job.New(podOfA, "perl"))) // a Job and a pod with one name
	require.NoError(t, c.Run())

	onlyLists := struct{ kubectl.Cluster }{c}
	for _, line := range []string{
		"describe job a", "describe job a -n other", "describe pod " + podOfA, "describe job " + podOfA,
		"events --for job/a", "events --for job/a -A", "events --for job/a -n other", "events --for pod/" + podOfA,
		"events --for job/a --types=Warning", "events --for job/missing",
		"get pods -l job-name=a", "get pods -l job-name=a -A", "get pods -l job-name!=wide -o name", "get jobs -l job-name=wide",
		"get pods -l batch.kubernetes.io/job-completion-index=77", "get pods -l batch.kubernetes.io/job-completion-index>97",
		"logs job/a", "logs job/wide", "logs job/a -n other",
	} {
		var want, got strings.Builder
		require.NoError(t, kubectl.Run(onlyLists, &want, strings.Fields(line)...), line)
		require.NoError(t, kubectl.Run(c, &got, strings.Fields(line)...), line)
		assert.NotEmpty(t, want.String(), line)
		assert.Equal(t, want.String(), got.String(), line)
	}
}
