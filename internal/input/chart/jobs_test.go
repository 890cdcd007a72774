package chart_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/input/chart"
)

type files map[string]string

func (f files) fs() fstest.MapFS {
	all := fstest.MapFS{}
	for name, text := range f {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return all
}

// open writes the files to a new folder, and opens it as a chart.
func (f files) open(t *testing.T) *chart.Source {
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, f.fs()))
	return chart.Open(folder)
}

// packed returns an archive with the chart db, which has one template.
func packed(t *testing.T, template string) string {
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	entries := tar.NewWriter(zipped)
	require.NoError(t, entries.AddFS(files{"db/Chart.yaml": "name: db", "db/templates/a.yaml": template}.fs()))
	require.NoError(t, entries.Close())
	require.NoError(t, zipped.Close())
	return archive.String()
}

func TestAFailedChartCountsIfItMayHaveAJob(t *testing.T) {
	const needsDB = "dependencies: [{name: db}]"
	for name, c := range map[string]struct {
		files files
		want  bool
	}{
		"other kind":          {files{"templates/a.yaml": "kind: Secret\ndata: {{ toYaml .Values.a }}"}, false},
		"templated reference": {files{"templates/a.yaml": "kind: RoleBinding\nroleRef:\n  kind: {{ .Values.kind }}"}, false},
		"notes and helpers":   {files{"templates/NOTES.txt": "{{ .Values.a }}", "templates/_a.tpl": "{{ .Values.a }}"}, false},
		"Job":                 {files{"templates/a.yaml": "kind: Job"}, true},
		"indented CronJob":    {files{"templates/a.yaml": "  kind: CronJob"}, true},
		"JobSet":              {files{"templates/a.yaml": "kind: JobSet"}, true},
		"ScaledJob":           {files{"templates/a.yaml": "kind: ScaledJob"}, true},
		"Job in a helper":     {files{"templates/_a.tpl": "kind: Job"}, true},
		"templated kind":      {files{"templates/a.yaml": "kind: {{ .Values.kind }}"}, true},
		"List":                {files{"templates/a.yaml": "kind: List\nitems: {{ toJson .Values.a }}"}, true},
		"pasted objects":      {files{"templates/a.yaml": "{{ toYaml .Values.extra }}"}, true},
		"missing dependency":  {files{"Chart.yaml": needsDB}, true},
		"old requirements":    {files{"requirements.yaml": needsDB}, true},
		"missing at depth":    {files{"Chart.yaml": needsDB, "charts/x/Chart.yaml": "name: db\n" + needsDB}, true},
		"packed Secret":       {files{"Chart.yaml": needsDB, "charts/db-1.tgz": packed(t, "kind: Secret")}, false},
		"packed Job":          {files{"Chart.yaml": needsDB, "charts/db-1.tgz": packed(t, "kind: Job")}, true},
		"damaged archive":     {files{"charts/db-1.tgz": "a pointer of Git LFS"}, true},
		"empty archive":       {files{"charts/db-1.tgz": ""}, true},
	} {
		assert.Equal(t, c.want, len(c.files.open(t).Failed("no").Omissions) > 0, name)
	}
}

func TestJobsThatAreTurnedOff(t *testing.T) {
	const secret = "kind: Secret\n---\n"
	job := func(name string) string { return "kind: Job\nmetadata:\n  name: " + name + "\n---\n" }
	helpers := "{{ define \"job\" }}\nkind: Job\n{{ end }}{{ define \"all\" }}{{ include \"job\" . }}{{ end }}{{ define \"name\" }}a{{ end }}"
	for name, c := range map[string]struct {
		template, output string
		line             int
	}{
		"rendered":              {job("a"), job("a"), 0},
		"only a comment":        {"# License\n" + job("a"), "# License\n", 2},
		"beside another kind":   {secret + job("a"), secret, 3},
		"first of two":          {job("a-{{ . }}") + job("b-{{ . }}"), job("b-1"), 1},
		"beside a range":        {job("{{ . }}-a") + job("{{ . }}-b"), job("x-a") + job("y-a"), 5},
		"both":                  {job(`"{{ . }}-a" # first`) + job("b"), job("b") + job("x-a"), 0},
		"unknown names":         {job("{{ .a }}") + job("{{ .b }}"), job("a"), 5},
		"either kind":           {"kind: CronJob\n{{ else }}\n" + job("a"), job("a"), 0},
		"templated kind":        {"kind: {{ .kind }}\nrestartPolicy: {{ .a }}", "", 1},
		"became a Deployment":   {"kind: {{ .kind }}\nrestartPolicy: {{ .a }}", "kind: Deployment\n", 0},
		"included":              {`{{ include "job" . }}`, secret, 1},
		"included and rendered": {`{{ include "job" . }}`, job("a"), 0},
		"included at depth":     {`{{ template "all" . }}`, "", 1},
		"library":               {`{{ include "lib" . }}`, secret, 0},
		"library, no output":    {`{{ include "lib" . }}`, "", 1},
		"entry point":           {`{{ include "all" . }}`, secret, 1},
		"JSON":                  {`{"kind": "Job", "metadata": {}}`, "", 1},
		"reference":             {`targetRef: {kind: Job, name: a}`, "", 0},
		"other definition":      {`{{ include "name" . }}`, "", 0},
	} {
		source := files{
			"templates/a.yaml": c.template, "templates/_helpers.tpl": helpers,
			"charts/lib/Chart.yaml": "name: lib", "charts/lib/templates/_a.tpl": `{{ define "lib" }}{{ include "job" . }}{{ end }}`,
		}.open(t)
		line := 0
		for _, o := range source.Rendered([]byte("---\n# Source: app/templates/a.yaml\n"+c.output), nil).Omissions {
			line += o.Line
		}
		assert.Equal(t, c.line, line, name)
	}
}

func TestHowToTurnAJobOn(t *testing.T) {
	for condition, want := range map[string]string{
		".Values.on":         "on with --helm-enable or with --helm-values FILE,",
		".Release.IsUpgrade": "on with --helm-arg=--is-upgrade,",
		"and .Values.on (not .Release.IsInstall)":    "--is-upgrade or with --helm-enable",
		`.Capabilities.APIVersions.Has "keda.sh/v1"`: "on with --helm-arg=--api-versions",
	} {
		template := "{{ if " + condition + " }}\nkind: Job"
		assert.Empty(t, files{"charts/db-1.tgz": packed(t, template)}.open(t).Rendered(nil, nil).Omissions, "a packed dependency")
		omissions := files{"templates/a.yaml": template}.open(t).Rendered(nil, nil).Omissions
		require.Len(t, omissions, 1)
		assert.Contains(t, omissions[0].Cause, want)
	}
}
