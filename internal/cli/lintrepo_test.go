package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// lintJSON runs lint, and returns "file:fieldLine rule" for each finding.
func lintJSON(t *testing.T, args string) (status int, brief, stderr string) {
	status, stdout, stderr := invoke(strings.Fields("lint -o json " + args)...)
	var findings []finding
	require.NoError(t, json.Unmarshal([]byte(stdout), &findings), stderr)
	var list []string
	for _, f := range findings {
		list = append(list, fmt.Sprintf("%s:%d %s", f.File, f.FieldLine, f.Rule))
	}
	return status, strings.Join(list, ", "), stderr
}

// inRepository changes to a new directory with the given files.
func inRepository(t testing.TB, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	}
}

func TestLintCases(t *testing.T) {
	for _, c := range []struct {
		dir, args string
		status    int
		want      string
	}{
		{"feb31", "cron.yaml", 0, ""},
		{"default-limit", "job.yaml", 0, ""},
		{"forbid-5min", "cron.yaml", 0, "cron.yaml:6 forbid-no-deadline"},
		{"forbid-5min", "cron.yaml --do hang", 1, "cron.yaml:6 forbid-starves"},
		{"one-bad-file", ".", 2, "template.yaml:3 invalid-manifest, a.yaml:5 limit-unreachable"},
		{"one-bad-file", ". --exclude template.yaml", 1, "a.yaml:5 limit-unreachable"},
		{"one-bad-file", "gone.yaml a.yaml", 2, "gone.yaml:0 invalid-manifest, a.yaml:5 limit-unreachable"},
		{"changed-files", "--skip-other-files deployment.yaml values.yaml", 0, ""},
		{"changed-files", "--skip-other-files deployment.yaml job.yaml values.yaml", 0, ""},
		{"finding-line", "job.yaml", 1, "job.yaml:5 limit-unreachable"},
		{"other-namespace", ".", 0, ""},
		{"other-environment", "-R .", 0, ""},
	} {
		t.Run(c.dir+" "+c.args, func(t *testing.T) {
			t.Chdir(filepath.Join("testdata", "lint", c.dir))
			status, got, stderr := lintJSON(t, c.args)
			assert.Equal(t, c.status, status, stderr)
			assert.Equal(t, c.want, got)
			assert.Equal(t, c.status == exitUsage, strings.Contains(stderr, "error: "), stderr)
			if c.status != exitUsage {
				assert.Regexp(t, `^\d+ Jobs? checked.* skipped.*\n$`, stderr)
			}

			status, text, _ := invoke(strings.Fields("lint " + c.args)...)
			assert.Equal(t, c.status, status)
			for one := range strings.SplitSeq(c.want, ", ") {
				if place, rule, ok := strings.Cut(one, " "); ok {
					assert.Regexp(t, `(?m)^`+strings.TrimSuffix(place, ":0")+`: .*`+rule+`$`, text)
				}
			}
		})
	}
}

// hurried is a Job with an error in line 5.
const hurried = `apiVersion: batch/v1
kind: Job
metadata: {name: short}
spec:
  backoffLimit: 4
  activeDeadlineSeconds: 5
  template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}
`

func TestLintReadsPastInvalidInput(t *testing.T) {
	badName := strings.Replace(hurried, "short", "Short", 1)
	for name, text := range map[string]string{
		"syntax":         "kind: Job\nspec: [\n",
		"unknown field":  strings.Replace(hurried, "backoffLimit", "backofLimit", 1),
		"no name":        strings.Replace(hurried, "{name: short}", "{}", 1),
		"invalid name":   badName,
		"invalid quota":  quotaDocument("default", "pods: -1"),
		"bad Workload":   "{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: nonsense}]}\n",
		"bad Cluster":    clusterDocument("nodez: []"),
		"hundreds wrong": strings.Repeat("---\n"+badName, 300),
	} {
		inRepository(t, map[string]string{"a.yaml": text, "b.yaml": hurried})
		status, got, _ := lintJSON(t, ".")
		assert.Equal(t, exitUsage, status, name)
		assert.Regexp(t, `^(a.yaml:\d+ invalid-manifest, )+b.yaml:5 limit-unreachable$`, got, name)
	}

	inRepository(t, map[string]string{"all.yaml": badName + "---\n" + hurried})
	_, got, _ := lintJSON(t, "all.yaml")
	assert.Equal(t, "all.yaml:3 invalid-manifest, all.yaml:13 limit-unreachable", got)

	var out, errOut strings.Builder
	assert.Equal(t, exitUsage, Run(t.Context(), []string{"lint", "-"}, strings.NewReader(badName+"---\n"+hurried), &out, &errOut))
	assert.Contains(t, out.String(), "STDIN:3: error: job Short: invalid-manifest")
	assert.Contains(t, out.String(), "STDIN:13: error: job default/short: limit-unreachable")
}

func TestLintExclude(t *testing.T) {
	inRepository(t, map[string]string{"a.yaml": hurried, "x/a.yaml": hurried, "x/.y/b.yaml": hurried})
	for args, want := range map[string]string{
		". --exclude a.yaml":                    "x/.y/b.yaml",
		". --exclude ./a.yaml":                  "x/.y/b.yaml x/a.yaml",
		". --exclude x":                         "a.yaml",
		". --exclude x/":                        "a.yaml",
		". --exclude x/**":                      "a.yaml",
		". --exclude x/*.yaml":                  "a.yaml x/.y/b.yaml",
		". --exclude **/b.*":                    "a.yaml x/a.yaml",
		". --exclude .*":                        "a.yaml x/a.yaml",
		". --exclude b.yaml --exclude ./a.*":    "x/a.yaml",
		"x --exclude .y/*":                      "x/a.yaml",
		"a.yaml x/.y/b.yaml --exclude x":        "a.yaml",
		"a.yaml --exclude * --skip-other-files": "",
	} {
		_, got, _ := lintJSON(t, "-R "+args)
		assert.Equal(t, want, strings.NewReplacer(":5 limit-unreachable", "", ",", "").Replace(got), args)
	}
	status, _, stderr := invoke("lint", ".", "--exclude", "[a")
	assert.Equal(t, exitUsage, status)
	assert.Contains(t, stderr, `cannot exclude "[a"`)
}

func TestLintSkipOtherFiles(t *testing.T) {
	inRepository(t, map[string]string{
		"README.md": hurried, "empty.yaml": "", "ci.yaml": "on: [\n", "job.yaml": hurried, "typo.yaml": strings.Replace(hurried, "Never", "never", 1),
		"crd.yaml":                "{apiVersion: example.com/v1, kind: Thing}",
		"prod/kustomization.yaml": "patches: [{path: jobs/limit.yaml}]",
		"prod/jobs/limit.yaml":    "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\nspec: {backoffLimit: 1}\n",
	})
	const others = "--skip-other-files README.md empty.yaml ci.yaml crd.yaml prod/kustomization.yaml "
	status, got, stderr := lintJSON(t, others)
	assert.Zero(t, status)
	assert.Equal(t, "0 Jobs checked, 2 files skipped.\n", got+stderr)

	status, got, _ = lintJSON(t, others+"job.yaml typo.yaml")
	assert.Equal(t, exitUsage, status)
	assert.Equal(t, "typo.yaml:7 invalid-manifest, job.yaml:5 limit-unreachable", got)

	status, _, stderr = lintJSON(t, "--skip-other-files prod/jobs/limit.yaml")
	assert.Zero(t, status)
	assert.Contains(t, stderr, "kubectl kustomize")
}

func TestLintUsesTheNearestQuotas(t *testing.T) {
	none, roomy := quotaDocument("default", "pods: 0"), quotaDocument("default", "pods: 9")
	inRepository(t, map[string]string{
		"apps/quota.yaml": none, "apps/deep/er/job.yaml": good,
		"apps/own/quota.yaml": roomy, "apps/own/job.yaml": good,
		"apps/other/quota.yaml": quotaDocument("other", "pods: 9"), "apps/other/job.yaml": good,
		"beside/job.yaml": good,
	})
	_, got, _ := lintJSON(t, "-R .")
	assert.Regexp(t, `^apps/deep/er/job.yaml:\d+ pods-refused, apps/other/job.yaml:\d+ pods-refused$`, got)
	_, text, _ := invoke("lint", "-R", ".")
	assert.Equal(t, 2, strings.Count(text, "; see apps/quota.yaml\n"), text)
}

func TestLintWarnsOnlyOfNamespacesWithJobs(t *testing.T) {
	inRepository(t, map[string]string{"job.yaml": good, "web.yaml": readText(t, "testdata/lint/other-namespace/namespace.yaml") +
		"---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: web}, spec: {scopes: [BestEffort], hard: {pods: 1}}}\n" +
		"---\n{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: web}, spec: {containers: [{name: c, image: app}]}}\n"})
	_, _, stderr := lintJSON(t, ".")
	assert.Equal(t, "1 Job checked, 0 files skipped.\n", stderr)
	_, _, stderr = lintJSON(t, ". -n web")
	assert.Contains(t, stderr, "Pod Security")
	assert.Contains(t, stderr, "spec.scopes")
}

func TestLintKubernetesFlag(t *testing.T) {
	inDirectory(t, strings.Replace(good, "backoffLimit: 0", "managedBy: example.com/other", 1))
	for release, want := range map[string]int{"1.31": 1, "v1.30.2-gke.1": 1, "1.32": 0, "1.40": 0, "1.3": 2, "latest": 2} {
		status, _, stderr := invoke("lint", "in.yaml", "--kubernetes", release)
		assert.Equal(t, want, status, "%s: %s", release, stderr)
	}
}

// oddFiles have names and contents that mean something in SARIF or in a workflow command.
var oddFiles = map[string]string{
	"a, b: 100%.yaml": hurried,
	"field.yaml":      strings.Replace(hurried, "backoffLimit", `"%0A{0} [a](b)\n::stop-commands::x"`, 1),
	"note.yaml":       strings.Replace(good, "Never", "OnFailure", 1),
	"##[error].yaml":  "values: 1",
}

// fillSARIFDefaults sets the optional properties that the library would otherwise encode as null or ""
// when it validates a report that it has decoded.
func fillSARIFDefaults(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		fillSARIFDefaults(v.Elem())
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, 0), v))
		for _, item := range v.Seq2() {
			fillSARIFDefaults(item)
		}
	case reflect.Struct:
		for f, value := range v.Fields() {
			if f.Name == "Language" && value.Kind() == reflect.String && value.IsZero() {
				value.SetString("en-US")
			}
			fillSARIFDefaults(value)
		}
	}
}

func TestLintSARIF(t *testing.T) {
	inRepository(t, oddFiles)
	dir, err := os.Getwd()
	require.NoError(t, err)
	sarifResults := func(args ...string) []*sarif.Result {
		_, stdout, _ := invoke(append([]string{"lint", "-o", "sarif"}, args...)...)
		var report sarif.Report
		decoder := json.NewDecoder(strings.NewReader(stdout))
		decoder.DisallowUnknownFields()
		require.NoError(t, decoder.Decode(&report))
		fillSARIFDefaults(reflect.ValueOf(&report))
		report.Runs[0].NewlineSequences = []string{"\n"}
		require.NoError(t, report.Validate())
		return report.Runs[0].Results
	}
	results := sarifResults(dir)
	var got []string
	for _, r := range results {
		at := r.Locations[0].PhysicalLocation
		got = append(got, fmt.Sprintf("%s %s %s:%d", r.Level, *r.RuleID, *at.ArtifactLocation.URI, *at.Region.StartLine))
	}
	require.Equal(t, []string{"error invalid-manifest field.yaml:5", "error limit-unreachable ./a,%20b:%20100%25.yaml:5", "note logs-vanish note.yaml:9"}, got)
	assert.Contains(t, *results[0].Message.Text, `%0A{{0}} [a\]\(b)`)
	assert.Empty(t, sarifResults("note.yaml", "--ignore", "logs-vanish"))
}

func TestLintAnnotations(t *testing.T) {
	inRepository(t, oddFiles)
	status, stdout, stderr := invoke("lint", ".", "-o", "github")
	assert.Equal(t, exitUsage, status)
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	require.Len(t, lines, 3)
	assert.Regexp(t, `^::error file=field.yaml,line=5,title=job short%3A invalid-manifest::field.yaml:5: .*%250A`, lines[0])
	assert.Regexp(t, `^::error file=a%2C b%3A 100%25.yaml,line=5,title=job default/short%3A limit-unreachable::.*%0Athe waits`, lines[1])
	assert.Regexp(t, `^::notice file=note.yaml,line=9,`, lines[2])
	assert.Contains(t, stderr, "## [error].yaml")
}

func TestEveryRuleIsDescribed(t *testing.T) {
	page := readText(t, "../../docs/lint.md")
	for _, rule := range ignorableRules {
		assert.NotEmpty(t, ruleSummaries[rule], rule)
		assert.Contains(t, page, "| `"+string(rule)+"` |")
	}
}

func TestBoundsRefusesWithOneMessage(t *testing.T) {
	for field, want := range map[string]string{
		`livenessProbe: {exec: {command: ["false"]}}`:         "cannot bound container main: .* probe may stop the container; set --run and --ends",
		"securityContext: {runAsNonRoot: true, runAsUser: 0}": ".*must not be 0.*",
	} {
		inDirectory(t, strings.Replace(hurried, "image: app", "image: app, command: [sleep, '100'], "+field, 1))
		status, _, stderr := invoke("bounds", "in.yaml")
		assert.Equal(t, exitUsage, status)
		assert.Regexp(t, "^Note: following .*\nerror: "+want+"\n$", stderr)
	}
}

// manyNamespaces returns namespaces with a quota and a limit range each, and a Job in some of them.
func manyNamespaces(namespaces, jobs int) string {
	var b strings.Builder
	for i := range namespaces {
		b.WriteString(quotaDocument(fmt.Sprint("team-", i), "pods: 50"))
		fmt.Fprintf(&b, "---\n{apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: team-%d}, spec: {limits: [{type: Container, default: {memory: 1Gi}}]}}\n", i)
		if i < jobs {
			b.WriteString("---\n" + strings.Replace(good, "{name: pi}", fmt.Sprintf("{name: pi, namespace: team-%d}", i), 1))
		}
	}
	return b.String()
}

// Allocations stand for cost here, because they do not depend on the machine's load.
func TestLintCostFollowsTheInput(t *testing.T) {
	cost := func(namespaces, jobs int) float64 {
		inDirectory(t, manyNamespaces(namespaces, jobs))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		status, _, stderr := invoke("lint", "in.yaml")
		runtime.ReadMemStats(&after)
		require.Zero(t, status, stderr)
		return float64(after.Mallocs - before.Mallocs)
	}
	assert.Less(t, cost(1000, 10)/cost(1000, 1), 1.2, "a Job does not pay for other namespaces")
	assert.Less(t, cost(300, 300)/cost(30, 30), 12.0)
}

func BenchmarkLint(b *testing.B) {
	for _, n := range []int{300, 3000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			inRepository(b, map[string]string{"in.yaml": manyNamespaces(n, n)})
			for b.Loop() {
				status, _, stderr := invoke("lint", "in.yaml")
				require.Zero(b, status, stderr)
			}
		})
	}
}
