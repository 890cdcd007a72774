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

const validJob = `apiVersion: batch/v1
kind: Job
metadata:
  name: report
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox
`

const jobPatch = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: report}\nspec: {backoffLimit: 1}\n"

func editedJob(old, replacement string) string {
	return strings.Replace(strings.Replace(validJob, old, replacement, 1), "name: report\n", "name: other\n", 1)
}

// folderWith returns a Loader for a directory that has a valid Job and the given files.
func folderWith(t *testing.T, files map[string]string) load.Loader {
	dir := t.TempDir()
	files["z.yaml"] = validJob
	for name, content := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return load.Loader{Dir: dir, Recursive: true}
}

func TestFolderSkipsWhatIsNotAManifest(t *testing.T) {
	for _, c := range []struct{ name, content, way string }{
		{"values.yaml", "job:\n  kind: Job\n", ""},
		{"package.json", `{"name": "x"}`, ""},
		{"operations.yaml", "- {op: remove, path: /spec}\n", ""},
		{"broken.yaml", "a: [\n", ""},
		{"Chart.yaml", "apiVersion: v2\nname: app\n", "helm template"},
		{"if.yaml", "{{- if .Values.enabled }}\n" + validJob + "{{- end }}\n", "helm template"},
		{"quoted.yaml", editedJob("name: report", `name: "{{ .Release.Name }}"`), "helm template"},
		{"variable.yaml", editedJob("name: report", "name: report-${ID}"), "envsubst"},
		{"job-patch.yaml", jobPatch, "kubectl kustomize"},
		{"patches/limit.yaml", jobPatch, "kubectl kustomize"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in, err := folderWith(t, map[string]string{c.name: c.content}).Files(".")
			require.NoError(t, err)
			require.Len(t, in.Objects, 1)
			assert.Equal(t, "z.yaml", in.Origins[0].File)
			require.Len(t, in.Warnings, 1)
			assert.Contains(t, in.Warnings[0].Text, filepath.FromSlash(c.name))
			assert.Contains(t, in.Warnings[0].Text, c.way)
			assert.Equal(t, c.way != "", strings.Contains(in.Warnings[0].Text, "to include them"), in.Warnings[0].Text)
		})
	}
}

func TestFolderSkipsPatchesOfAKustomization(t *testing.T) {
	in, err := folderWith(t, map[string]string{
		"prod/kustomization.yaml": "patches: [{path: a.yaml}]\npatchesStrategicMerge: [./b.yaml]\n",
		"prod/a.yaml":             jobPatch,
		"prod/b.yaml":             validJob,
	}).Files(".")
	require.NoError(t, err)
	assert.Len(t, in.Objects, 1)
	require.Len(t, in.Warnings, 1)
	assert.Contains(t, in.Warnings[0].Text, "3 files")
}

func TestFolderRefusesABrokenJob(t *testing.T) {
	const script = "        args:\n        - |\n          oc get -o go-template='{{ .status }}' $NAME\n"
	for want, content := range map[string]string{
		`unknown field "spec.template.spec.restartPolcy"`: editedJob("restartPolicy", "restartPolcy") + script,
		`no matches for kind "Jobb"`:                      editedJob("kind: Job", "kind: Jobb"),
		`no matches for kind "Job" in version "v1"`:       editedJob("batch/v1", "v1"),
		"Object 'apiVersion' is missing":                  editedJob("apiVersion: batch/v1\n", ""),
		"Object 'Kind' is missing":                        editedJob("kind: Job\n", ""),
		"containers: Required value":                      strings.Replace(jobPatch, "report", "other", 1),
		"line 6 is indented with a tab":                   editedJob("  template", "\ttemplate") + script,
		"line 1 is a Markdown code fence":                 "```yaml\n" + validJob + "```\n",
		"line 4 has a no-break space (U+00A0)":            editedJob("  name", "\u00a0\u00a0name"),
		"line 2 has a no-break space (U+00A0)":            editedJob("kind: ", "kind:\u00a0"),
	} {
		_, err := folderWith(t, map[string]string{"dispatch.yaml": content}).Files(".")
		assert.ErrorContains(t, err, want)
	}
}

func TestIndependentDocuments(t *testing.T) {
	const cluster = "apiVersion: jobsim.dev/v1alpha1\nkind: Cluster\n"
	l := folderWith(t, map[string]string{
		"a.yaml": validJob, "a.cluster.yaml": cluster, "z.cluster.yaml": cluster,
		"pod.yaml": "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\n",
	})
	_, err := l.Files(".")
	require.Error(t, err)
	l.Independent = true
	in, err := l.Files(".")
	require.NoError(t, err)
	assert.Len(t, in.Objects, 2)
}

func TestMissingSeparatorIsNamed(t *testing.T) {
	_, err := folderWith(t, map[string]string{"two.yaml": validJob + editedJob("busybox", "alpine")}).Files("two.yaml")
	assert.EqualError(t, err, "two.yaml:12: a second object begins here, but the separator is missing; add a line with --- before this line")
}
