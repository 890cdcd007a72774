package load_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
)

// needsBucket returns a Job that needs the key bucket of the Secret db.
func needsBucket(metadata string) string {
	return "---\n{apiVersion: batch/v1, kind: Job, metadata: {" + metadata + "}, spec: {template: {spec: {restartPolicy: Never, " +
		"containers: [{name: main, image: app, env: [{name: B, valueFrom: {secretKeyRef: {name: db, key: bucket}}}]}]}}}}\n"
}

func secretWith(key string) string {
	return "---\n{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {" + key + ": x}}\n"
}

// loadFolder loads a new folder with the given files.
func loadFolder(t *testing.T, loader load.Loader, files map[string]string) *load.Input {
	t.Helper()
	loader.Dir, loader.Recursive = t.TempDir(), true
	for name, text := range files {
		path := filepath.Join(loader.Dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	}
	in, err := loader.Files(".")
	require.NoError(t, err)
	return in
}

// completedJobs returns the names of the Jobs that are complete after an hour.
func completedJobs(t *testing.T, c *sim.Cluster) (names []string) {
	t.Helper()
	require.NoError(t, c.RunFor(time.Hour))
	for _, j := range c.Jobs("") {
		if c.Result(j.Namespace, j.Name).Status == job.Complete {
			names = append(names, j.Name)
		}
	}
	return names
}

func TestPodWaitsForAMissingKey(t *testing.T) {
	const (
		ignores   = "name: b, annotations: {jobsim.dev/lint-ignore: missing-key}"
		patchesIt = "resources: [../base]\npatches: [{target: {kind: Job}, patch: '[{op: remove, path: /spec/template/spec/containers/0/env}]'}]"
	)
	a := needsBucket("name: a")
	for name, c := range map[string]struct {
		files       map[string]string
		namespace   string
		want        []string
		wantWarning string
	}{
		"the key exists": {files: map[string]string{"a.yaml": a + secretWith("bucket")}, want: []string{"a"}},
		"the key is missing": {
			files:       map[string]string{"a.yaml": a, "sample.yaml": secretWith("region")},
			wantWarning: `sample.yaml:2: Secret db has no key "bucket", which job a needs to start`,
		},
		"the loader sets the namespace": {
			files:       map[string]string{"a.yaml": a + secretWith("region")},
			namespace:   "shop",
			wantWarning: "job a needs to start",
		},
		"only one Job ignores the rule": {
			files:       map[string]string{"a.yaml": a + needsBucket(ignores) + secretWith("region")},
			want:        []string{"b"},
			wantWarning: "job a needs to start",
		},
		"another folder has the key": {
			files:       map[string]string{"a/a.yaml": a + secretWith("region"), "b/b.yaml": needsBucket("name: b") + secretWith("bucket")},
			want:        []string{"b"},
			wantWarning: "job a needs to start",
		},
		"another folder has no such Secret": {
			files:       map[string]string{"a/a.yaml": a + secretWith("region"), "b/b.yaml": needsBucket("name: b")},
			want:        []string{"b"},
			wantWarning: "job a needs to start",
		},
		"an overlay may repair the Job": {
			files: map[string]string{
				"base/a.yaml":             a + secretWith("region"),
				"base/kustomization.yaml": "resources: [a.yaml]",
				"prod/kustomization.yaml": patchesIt,
			},
			want: []string{"a"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := loadFolder(t, load.Loader{Namespace: c.namespace}, c.files)
			cluster, err := in.Cluster(sim.Config{})
			require.NoError(t, err)
			assert.Equal(t, c.want, completedJobs(t, cluster))

			warnings := strings.Join(in.Summary(), "\n")
			assert.Contains(t, warnings, c.wantWarning)
			assert.Equal(t, min(1, len(c.wantWarning)), strings.Count(warnings, "Secret"), warnings)
		})
	}
}

func TestCreatingTheSecretSuppliesItsKeys(t *testing.T) {
	in := loadFolder(t, load.Loader{}, map[string]string{"a.yaml": needsBucket("name: a") + secretWith("region")})
	c, err := in.Cluster(sim.Config{})
	require.NoError(t, err)
	require.Empty(t, completedJobs(t, c))
	require.NoError(t, c.SetMissing(sim.Reference{Kind: "Secret", Name: "db"}, false))
	assert.Equal(t, []string{"a"}, completedJobs(t, c))
}
