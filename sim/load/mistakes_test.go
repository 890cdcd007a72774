package load_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/load"
)

const migrate = "{apiVersion: batch/v1, kind: Job, metadata: {name: m}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: x}]}}}}\n"

func TestMistypedOwnKindIsOneError(t *testing.T) {
	for kind, advice := range map[string]string{
		"cluster": "did you mean Cluster?", "Workloads": "did you mean Workload?", "Scenario": "jobsim's own kinds are Cluster and Workload",
	} {
		_, err := load.Loader{Stdin: strings.NewReader(migrate + "---\napiVersion: jobsim.dev/v1alpha1\nkind: " + kind + "\nnodes: []\n")}.Files("-")
		require.ErrorContains(t, err, advice)
		assert.NotContains(t, err.Error(), "\n")
	}
}

func TestSameJobInTwoFoldersSuggestsSeparateRuns(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"dev", "prod"} {
		require.NoError(t, os.Mkdir(filepath.Join(dir, name), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name, "job.yaml"), []byte(migrate), 0o600))
	}
	_, err := load.Loader{Dir: dir, Recursive: true}.Files(".")
	assert.ErrorContains(t, err, "run each folder by itself")

	in, err := load.Loader{Dir: dir, SkipOtherFiles: true}.Files(".")
	require.NoError(t, err)
	assert.Equal(t, []string{"no Jobs, CronJobs or Pods were found; -R also reads subdirectories"}, in.Summary())
}
