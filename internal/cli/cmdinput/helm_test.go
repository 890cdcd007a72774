package cmdinput_test

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func needHelm(t *testing.T) { clitest.NeedProgram(t, "helm") }

func chartFile(name string) string { return "apiVersion: v2\nname: " + name + "\nversion: 0.1.0\n" }

// seedTemplate is a CronJob whose lines move when it is rendered.
const seedTemplate = `{{- if .Values.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-seed
  labels: {{- toYaml .Values.labels | nindent 4 }}
spec:
  schedule: {{ .Values.schedule | quote }}
  jobTemplate:
    spec:
      backoffLimit: {{ .Values.retries }}
      template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}
{{- end }}
`

// shopChart returns the files of a chart in the folder, with more files added. Its schedule never fires.
func shopChart(folder string, more map[string]string) map[string]string {
	files := map[string]string{
		folder + "/Chart.yaml":          chartFile("shop"),
		folder + "/values.yaml":         "{enabled: true, retries: 0, schedule: '0 0 31 2 *', labels: {a: b, c: d, e: f}}\n",
		folder + "/templates/seed.yaml": seedTemplate,
	}
	maps.Copy(files, more)
	return files
}

func TestLintRendersCharts(t *testing.T) {
	needHelm(t)
	type files = map[string]string
	const never = "app/templates/seed.yaml:8 never-fires"
	const hook = "apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: a\n  annotations:\n    helm.sh/hook: pre-install\n" +
		"spec: {template: {spec: {serviceAccountName: db, restartPolicy: Never, containers: [{name: main, image: app}]}}}\n"
	const account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: db}}\n"
	const quota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: {{ .Release.Namespace }}}, spec: {hard: {pods: '0'}}}\n"
	const fromValues = "{apiVersion: example.com/v1, kind: Thing, metadata: {name: a, annotations: {helm.sh/hook: {{ .Values.hook }} }}}\n"
	inNamespace := strings.Replace(hook, "name: a\n", "name: a\n  namespace: {{ .Release.Namespace }}\n", 1)
	for _, c := range []struct {
		name, args string
		files      files
		want       string
		stderr     string
	}{
		{"repository", "-R . --helm", nil, never, "1 Job checked, 0 files skipped.\n"},
		{"folder without -R", "app --helm", nil, never, "1 Job checked, 0 files skipped.\n"},
		{"one template", "app/templates/seed.yaml --helm", nil, never, ""},
		{"without the flag", "-R .", nil, "app/templates/seed.yaml:1 not-checked", ""},
		{"values", "app --helm-values a,b.yaml", files{"a,b.yaml": "schedule: 0 0 * * *"}, "", "1 Job checked, 0 files skipped.\n"},
		{"invalid value", "app --helm-values v.yaml", files{"v.yaml": "retries: -1"}, "app/templates/seed.yaml:11 invalid-manifest", ""},
		{"turned off", "-R . --helm-values v.yaml", files{"v.yaml": "enabled: false", "job.yaml": clitest.CopyJob}, "app/templates/seed.yaml:2 not-checked", "(1 with a Job)"},
		{"excluded template", "-R . --helm --exclude app/templates", files{"job.yaml": clitest.CopyJob}, "", "1 Job checked"},
		{"library", "-R . --helm", files{"lib/Chart.yaml": chartFile("lib") + "type: library\n"}, never, ""},
		{"broken chart", "-R . --helm", files{"bad/Chart.yaml": chartFile("bad"), "bad/templates/a.yaml": "kind: {{ fail 1 }}"},
			"bad/Chart.yaml:1 not-checked, " + never, "1 chart not rendered"},
		{"subchart with an alias", "-R . --helm --exclude app", shopChart("top/charts/folder", files{
			"top/Chart.yaml": chartFile("top") + "dependencies: [{name: shop, version: 0.1.0, alias: store}]\n",
		}), "top/charts/folder/templates/seed.yaml:8 never-fires", "1 Job checked"},
		{"objects of one chart", "-R . --helm", files{"app/templates/z/hook.yaml": hook, "app/templates/account.yaml": account},
			never + ", app/templates/z/hook.yaml:6 needed-too-early", ""},
		{"objects of two charts with one name", "-R . --helm", files{
			"b/Chart.yaml": chartFile("shop"), "b/templates/hook.yaml": inNamespace, "app/templates/account.yaml": account,
			"c/Chart.yaml": chartFile("shop"), "c/templates/quota.yaml": quota,
		}, never, ""},
		{"quota of the same chart", "b --helm", files{
			"b/Chart.yaml": chartFile("b"), "b/templates/job.yaml": hook, "b/templates/limits/quota.yaml": quota,
		}, "b/templates/job.yaml:7 pods-refused", ""},
		{"unknown hook", "app --helm", files{"app/templates/hook.yaml": strings.Replace(hook, "pre-install", "pre-update", 1)},
			"app/templates/hook.yaml:6 unknown-hook, " + never, ""},
		{"ignored unknown hook", "app --helm --ignore unknown-hook", files{"app/templates/hook.yaml": strings.Replace(hook, "pre-install", "pre-update", 1)}, never, ""},
		{"unknown hook in the values", "app --helm-values v.yaml", files{"app/templates/hook.yaml": fromValues, "v.yaml": "hook: pre-update"},
			"app/Chart.yaml:1 not-checked, " + never, ""},
		{"hook for CRDs", "app --helm-values v.yaml", files{"app/templates/hook.yaml": fromValues, "v.yaml": "hook: crd-install"}, never, ""},
		{"release of Kubernetes", "app --helm --kubernetes 1.29", files{"app/Chart.yaml": chartFile("shop") + "kubeVersion: ~1.29.0\n"}, never, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			clitest.InRepository(t, shopChart("app", c.files))
			_, got, stderr := clitest.LintJSON(t, c.args)
			assert.Equal(t, c.want, got)
			if strings.HasSuffix(c.stderr, "\n") {
				assert.Equal(t, c.stderr, stderr)
			}
			assert.Contains(t, stderr, c.stderr)
		})
	}
}

func TestHelmFailures(t *testing.T) {
	needHelm(t)
	defer func(was int) { cmdinput.MaxRenderOutput = was }(cmdinput.MaxRenderOutput)
	cmdinput.MaxRenderOutput = 1 << 20
	for template, want := range map[string]string{
		`{{ required "set the \x1b password" .Values.password }}`: `set the \x1b password`,
		`a: {{ repeat 2000000 "x" }}`:                             "its output exceeds 1 MiB",
	} {
		clitest.InRepository(t, shopChart("app", map[string]string{"app/templates/a.yaml": template, "job.yaml": clitest.CopyJob}))
		status, stdout, _ := clitest.Invoke("lint", "-R", ".", "--helm")
		assert.Equal(t, cmdutil.ExitComplete, status)
		assert.Contains(t, stdout, want)
		_, _, stderr := clitest.Invoke("whatif", "app", "--helm")
		assert.Contains(t, stderr, want)
	}

	defer func(was time.Duration) { cmdinput.RenderTimeout = was }(cmdinput.RenderTimeout)
	cmdinput.RenderTimeout = time.Second
	clitest.InRepository(t, shopChart("app", map[string]string{"app/templates/a.yaml": "{{ range until 99999 }}{{ range until 99999 }}{{ end }}{{ end }}"}))
	_, stdout, _ := clitest.Invoke("lint", "app", "--helm-arg=--set=password=secret")
	assert.Contains(t, stdout, "it did not finish within 1s")
}

func TestHelmDownloadsNoSchema(t *testing.T) {
	needHelm(t)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("Helm has asked for the schema") }))
	defer server.Close()
	for schema, want := range map[string]string{
		`{"$ref": "` + server.URL + `/schema.json"}`:                                  "app/templates/seed.yaml:8 never-fires",
		`{"$schema": "http://json-schema.org/draft-07/schema#", "required": ["key"]}`: "app/templates/seed.yaml:1 not-checked, app/Chart.yaml:1 not-checked",
	} {
		clitest.InRepository(t, shopChart("app", map[string]string{"app/values.schema.json": schema}))
		_, got, _ := clitest.LintJSON(t, "app --helm")
		assert.Equal(t, want, got)
	}
}

func TestWhatifRendersCharts(t *testing.T) {
	needHelm(t)
	clitest.InRepository(t, shopChart("app", map[string]string{"few.yaml": "schedule: 0 0 * * *", "many.yaml": "retries: 6"}))
	args := strings.Fields("whatif app --helm-values few.yaml --only oom --require completes")
	status, stdout, stderr := clitest.Invoke(append(args, "-o", "diff")...)
	assert.Equal(t, cmdutil.ExitFailed, status)
	assert.Empty(t, stdout)
	assert.Contains(t, stderr, "app/templates/seed.yaml:2: CronJob")
	assert.Contains(t, stderr, "does not edit Helm templates")
	assert.NotContains(t, stderr, "no case breaks")
	assert.NotContains(t, stderr, "add -R")

	_, stdout, _ = clitest.Invoke(append(args, "-o", "json")...)
	assert.Contains(t, stdout, "jobsim whatif app --helm --helm-values few.yaml --case ")

	status, _, stderr = clitest.Invoke(append(args, "--helm-values", "many.yaml")...)
	assert.Equal(t, cmdutil.ExitComplete, status, stderr)
}

func TestDisabledSubchart(t *testing.T) {
	needHelm(t)
	for _, c := range []struct {
		command, template string
		status            int
	}{
		{"whatif --fail-on serious", jobWithRetries("a", "0"), 1},
		{"whatif --fail-on serious", jobWithRetries("a", "6"), 0},
		{"whatif --fail-on not-checked", jobWithRetries("a", "6"), 1},
		{"lint", jobWithRetries("a", "-1"), 0},
		{"lint --kubernetes 1.30", cronJobOf("batch/v1beta1", "a"), 0},
	} {
		clitest.InRepository(t, map[string]string{
			"Chart.yaml":                 chartFile("app") + "dependencies: [{name: db, version: 0.1.0, condition: db.enabled}]\n",
			"values.yaml":                "db: {enabled: false}",
			"templates/a.yaml":           jobWithRetries("ok", "6"),
			"charts/db/Chart.yaml":       chartFile("db"),
			"charts/db/templates/a.yaml": c.template,
		})
		status, stdout, stderr := invokeWith(t, c.command+" . --helm", "")
		assert.Equal(t, c.status, status, "%s: %s", c.command, stderr)
		assert.Regexp(t, `is turned off|1 skipped file`, stdout+stderr, c.command)
	}
}

func TestHelmIsMissing(t *testing.T) {
	clitest.InRepository(t, shopChart("app", nil))
	t.Setenv("PATH", t.TempDir())
	for _, command := range []string{"lint", "whatif"} {
		status, _, stderr := clitest.Invoke(command, "app", "--helm")
		assert.Equal(t, cmdutil.ExitUsage, status)
		assert.Contains(t, stderr, "install Helm")
		_, _, stderr = clitest.Invoke(command, "app", "--helm-values", "gone.yaml")
		assert.Contains(t, stderr, "there is no such file")
		_, _, stderr = clitest.Invoke(command, "-R", "app")
		assert.Contains(t, stderr, "with --helm")
	}
}
