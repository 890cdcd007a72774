package load_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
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

func TestOwnKindWithGuessedVersionIsRefused(t *testing.T) {
	const rules, nodes = "kind: Workload\nrules: [{run: fail}]\n", "kind: Cluster\nnodes: [{name: a}]\n"
	for _, document := range []string{
		rules,
		nodes,
		"kind: Cluster\nsteps: []\n",
		"apiVersion: v1\n" + rules,
		"apiVersion: v1\n" + nodes,
		"apiVersion: batch/v1\n" + rules,
		"apiVersion: apps/v1\nkind: Workload\nspec: {rules: []}\n",
		"apiVersion: v1alpha1\nkind: Cluster\nlatency: {}\n",
		"apiVersion: workload/v1\n" + rules,
		"apiVersion: v1\nkind: workload\n",
	} {
		t.Run(document, func(t *testing.T) {
			dir := folderWithJobAnd(t, document)
			for _, path := range []string{"job.yaml", "."} {
				_, err := load.Loader{Dir: dir}.Files(path)
				require.ErrorContains(t, err, "apiVersion: "+workload.APIVersion, path)
				assert.ErrorContains(t, err, "job.yaml:3:", path)
			}
			in, err := load.Loader{Dir: dir, Lint: true}.Files(".")
			require.NoError(t, err)
			require.Len(t, in.Invalid, 1)
			assert.ErrorContains(t, in.Invalid[0], workload.APIVersion)
		})
	}
}

func TestWorkloadsAndClustersOfOtherToolsAreSkipped(t *testing.T) {
	for _, document := range []string{
		"apiVersion: kueue.x-k8s.io/v1beta1\nkind: Workload\nspec: {}\n",
		"apiVersion: scheduling.k8s.io/v1alpha1\nkind: Workload\nspec: {}\n",
		"apiVersion: cluster.x-k8s.io/v1beta1\nkind: Cluster\nspec: {}\n",
		"apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\nnodes: [{role: worker}]\n",
		"apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nspec: {}\n",
		"apiVersion: kops/v1alpha2\nkind: Cluster\nspec: {}\n",
		"apiVersion: kops/v1alpha2\nkind: Cluster\nmetadata: {name: a}\n",
		"apiVersion: v1\nkind: Cluster\nspec: {region: north}\n",
	} {
		t.Run(document, func(t *testing.T) {
			in, err := load.Loader{Dir: folderWithJobAnd(t, document)}.Files("job.yaml")
			require.NoError(t, err)
			assert.Len(t, in.Objects, 1)
			require.Len(t, in.Warnings, 1)
			assert.Contains(t, in.Warnings[0].Text, "skipped")
		})
	}
}

func TestSettingNamedKindIsSkippedInAFolder(t *testing.T) {
	in, err := load.Loader{Dir: folderWithJobAnd(t, "kind: Cluster\nreplicas: 3\n")}.Files(".")
	require.NoError(t, err)
	assert.Len(t, in.Objects, 1)
}

// folderWithJobAnd returns a folder whose file job.yaml has a Job, and the document from line 3 on.
func folderWithJobAnd(t *testing.T, document string) string {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "job.yaml"), []byte(migrate+"---\n"+document), 0o600))
	return dir
}
