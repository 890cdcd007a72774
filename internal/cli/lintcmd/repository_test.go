package lintcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestLintReadsPastInvalidInput(t *testing.T) {
	badName := strings.Replace(clitest.HurriedJob, "short", "Short", 1)
	for name, text := range map[string]string{
		"syntax":         "kind: Job\nspec: [\n",
		"unknown field":  strings.Replace(clitest.HurriedJob, "backoffLimit", "backofLimit", 1),
		"no name":        strings.Replace(clitest.HurriedJob, "{name: short}", "{}", 1),
		"invalid name":   badName,
		"invalid quota":  clitest.QuotaDocument("default", "pods: -1"),
		"bad Workload":   "{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: nonsense}]}\n",
		"bad Cluster":    clitest.ClusterDocument("nodez: []"),
		"hundreds wrong": strings.Repeat("---\n"+badName, 300),
	} {
		clitest.InRepository(t, map[string]string{"a.yaml": text, "b.yaml": clitest.HurriedJob})
		status, got, _ := clitest.LintJSON(t, ".")
		assert.Equal(t, cmdutil.ExitUsage, status, name)
		assert.Regexp(t, `^(a.yaml:\d+ invalid-manifest, )+b.yaml:5 limit-unreachable$`, got, name)
	}

	clitest.InRepository(t, map[string]string{"all.yaml": badName + "---\n" + clitest.HurriedJob})
	_, got, _ := clitest.LintJSON(t, "all.yaml")
	assert.Equal(t, "all.yaml:3 invalid-manifest, all.yaml:13 limit-unreachable", got)

	var out, errOut strings.Builder
	assert.Equal(t, cmdutil.ExitUsage, cli.Run(t.Context(), []string{"lint", "-"}, strings.NewReader(badName+"---\n"+clitest.HurriedJob), &out, &errOut))
	assert.Contains(t, out.String(), "STDIN:3: error: job Short: invalid-manifest")
	assert.Contains(t, out.String(), "STDIN:13: note: job default/short: limit-unreachable")
}

func TestLintExclude(t *testing.T) {
	clitest.InRepository(t, map[string]string{"a.yaml": clitest.HurriedJob, "x/a.yaml": clitest.HurriedJob, "x/.y/b.yaml": clitest.HurriedJob})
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
		_, got, _ := clitest.LintJSON(t, "-R "+args)
		assert.Equal(t, want, strings.NewReplacer(":5 limit-unreachable", "", ",", "").Replace(got), args)
	}
	status, _, stderr := clitest.Invoke("lint", ".", "--exclude", "[a")
	assert.Equal(t, cmdutil.ExitUsage, status)
	assert.Contains(t, stderr, `cannot exclude "[a"`)
}

func TestLintSkipOtherFiles(t *testing.T) {
	clitest.InRepository(t, map[string]string{
		"README.md": clitest.HurriedJob, "empty.yaml": "", "ci.yaml": "on: [\n", "job.yaml": clitest.HurriedJob, "typo.yaml": strings.Replace(clitest.HurriedJob, "Never", "never", 1),
		"crd.yaml":                "{apiVersion: example.com/v1, kind: Thing}",
		"web/kustomization.yaml":  "resources: []",
		"prod/kustomization.yaml": "patches: [{path: jobs/limit.yaml}]",
		"prod/jobs/limit.yaml":    "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\nspec: {backoffLimit: 1}\n",
	})
	const others = "--skip-other-files README.md empty.yaml ci.yaml crd.yaml web/kustomization.yaml "
	status, got, stderr := clitest.LintJSON(t, others)
	assert.Zero(t, status)
	assert.Equal(t, "0 Jobs checked, 2 files skipped.\n", got+stderr)

	status, got, _ = clitest.LintJSON(t, others+"job.yaml typo.yaml")
	assert.Equal(t, cmdutil.ExitUsage, status)
	assert.Equal(t, "typo.yaml:7 invalid-manifest, job.yaml:5 limit-unreachable", got)

	status, _, stderr = clitest.LintJSON(t, "--skip-other-files prod/jobs/limit.yaml")
	assert.Zero(t, status)
	assert.Contains(t, stderr, "install kustomize or kubectl", "the patch brings in its kustomization")
}

func TestLintUsesTheNearestQuotas(t *testing.T) {
	none, roomy := clitest.QuotaDocument("default", "pods: 0"), clitest.QuotaDocument("default", "pods: 9")
	clitest.InRepository(t, map[string]string{
		"apps/quota.yaml": none, "apps/deep/er/job.yaml": clitest.GoodJob,
		"apps/own/quota.yaml": roomy, "apps/own/job.yaml": clitest.GoodJob,
		"apps/other/quota.yaml": clitest.QuotaDocument("other", "pods: 9"), "apps/other/job.yaml": clitest.GoodJob,
		"beside/job.yaml": clitest.GoodJob,
	})
	_, got, _ := clitest.LintJSON(t, "-R .")
	assert.Regexp(t, `^apps/deep/er/job.yaml:\d+ pods-refused, apps/other/job.yaml:\d+ pods-refused$`, got)
	_, text, _ := clitest.Invoke("lint", "-R", ".")
	assert.Equal(t, 2, strings.Count(text, "; see apps/quota.yaml\n"), text)
}

func TestLintWarnsOnlyOfNamespacesWithJobs(t *testing.T) {
	clitest.InRepository(t, map[string]string{"job.yaml": clitest.GoodJob, "web.yaml": clitest.ReadText(t, "testdata/lint/other-namespace/namespace.yaml") +
		"---\n{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: web}, spec: {containers: [{name: c, image: app}]}}\n"})
	_, _, stderr := clitest.LintJSON(t, ".")
	assert.Equal(t, "1 Job checked, 0 files skipped.\n", stderr)
	_, _, stderr = clitest.LintJSON(t, ". -n web")
	assert.Contains(t, stderr, "Pod Security")
}
