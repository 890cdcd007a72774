package cmdinput_test

import (
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestGatesNameTheFoldersThatTheyDoNotRead(t *testing.T) {
	clitest.InDirectory(t, clitest.PayJob(""))
	for _, c := range []struct {
		folder, command string
		noted           bool
	}{
		{".git", "lint .", false},
		{"shop", "lint .", true},
		{"shop", "whatif . --only pull", true},
		{"shop", "lint -R .", false},
		{"shop", "lint in.yaml", false},
	} {
		require.NoError(t, os.MkdirAll(c.folder, 0o755))
		status, _, stderr := clitest.Invoke(append(strings.Fields(c.command), "--fail-on-warning")...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, c.noted, strings.Contains(stderr, "Note: the subfolders of . were not read; add -R"), c.command)
	}
}

func TestLargeFileIsRefusedBySize(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, clitest.Save("large", "a: "))
	require.NoError(t, os.Truncate("large", cmdutil.MaxSaved+1))
	for _, command := range []string{"forecast", "forecast none.yaml --workload", "learn", "timeline", "merge", "run", "lint", "play"} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		status, _, stderr := clitest.Invoke(append(strings.Fields(command), "large")...)
		runtime.ReadMemStats(&after)
		assert.Equal(t, cmdutil.ExitUsage, status, command)
		assert.Contains(t, stderr, "large: request entity too large: limit is ", command)
		assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(16<<20), command)
	}
}

func TestASkippedResourceWithAJobTemplateIsNamed(t *testing.T) {
	const scaledJob = `{apiVersion: keda.sh/v1alpha1, kind: ScaledJob, metadata: {name: s}, spec: {jobTargetRef: {template: {spec: {containers: [{name: c}]}}}}}`
	const rollout = `{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: r}, spec: {template: {spec: {containers: [{name: c}]}}}}`
	const wrapper = `{apiVersion: workload.codeflare.dev/v1beta2, kind: AppWrapper, metadata: {name: w}, spec: {components: [{template:
  {apiVersion: apps/v1, kind: Deployment, spec: {template: {spec: {containers: [{name: c}]}}}}}]}}`
	status, _, stderr := clitest.RunProgram(t, nil, clitest.GoodJob+"---\n"+scaledJob+"\n---\n"+rollout+"\n---\n"+wrapper)
	assert.Zero(t, status)
	assert.Contains(t, stderr, "ScaledJob s: it contains a Job template, but its controller is not simulated; to run one such Job, copy spec.jobTargetRef")
	assert.Equal(t, 1, strings.Count(stderr, "Job template"))
}

func TestServerTemplateIsNoJobTemplate(t *testing.T) {
	template := func(jobFields, podFields string) string {
		return "{spec: {" + jobFields + "template: {spec: {" + podFields + "containers: [{name: c}]}}}}"
	}
	plain, ending := template("", ""), template("", "restartPolicy: Never, ")
	for spec, want := range map[string]struct {
		path   string
		status int
	}{
		"deploymentTemplate: " + plain:                                {},
		"template: " + template("", "restartPolicy: Always, "):        {},
		"jobManager: {template: " + plain + "}":                       {},
		"jobTemplate: " + plain:                                       {path: "spec.jobTemplate.spec"},
		"jobs: [{template: " + plain + "}]":                           {path: "spec.jobs[0].template.spec"},
		"jobSpec: {template: {spec: {containers: []}}}":               {path: "spec.jobSpec"},
		"template: " + template("backoffLimit: 1, ", ""):              {path: "spec.template.spec"},
		"template: " + ending:                                         {path: "spec.template.spec", status: 1},
		"deploymentTemplate: " + plain + ", setupTemplate: " + ending: {path: "spec.setupTemplate.spec", status: 1},
	} {
		resource := "{apiVersion: example.com/v1, kind: Reader, metadata: {name: r}, spec: {" + spec + "}}"
		clitest.InRepository(t, map[string]string{"a.yaml": clitest.GoodJob + "---\n" + resource})
		status, stdout, stderr := invoke("lint a.yaml --fail-on not-checked")
		assert.Equal(t, want.status, status, spec)
		if want.path == "" {
			assert.NotContains(t, stdout+stderr, "Job template", spec)
		} else {
			assert.Contains(t, stdout+stderr, want.path, spec)
		}
	}
}

func TestCRLineEnds(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	const text = "# check\rjob pi\rdo fail\rrun\rexpect job/pi status=Complete\r"
	for _, end := range []string{"", "\n"} {
		require.NoError(t, clitest.Save("cr.story", text+end))
		status, stdout, _ := clitest.Invoke("play", "cr.story")
		assert.Equal(t, cmdutil.ExitFailed, status)
		assert.Regexp(t, `^cr.story:5: expect .*\n.*\n  Job pi failed .*\n  7 pods failed.*\nFAIL  cr.story  4 commands\n$`, stdout)
	}
	status, stdout, _ := clitest.ShellWith(text)
	assert.Equal(t, cmdutil.ExitFailed, status)
	assert.Contains(t, stdout, "but status is Failed")
}

// jobsim warns about kinds and fields that it does not simulate. --warnings selects one warning per document, one per
// field, or none.
func TestWarningLines(t *testing.T) {
	const helm = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n---\n" + clitest.GoodJob +
		"      volumes: [{name: a, emptyDir: {mode: 0700}}, {name: b, secret: {secretName: b, defaultUser: 1}}]\n" +
		"      schedulingGroup: {podGroupName: g}\n      evictionResponders: [{name: example.com/r}]\n"
	for flag, want := range map[string][]string{
		"--warnings=document": {
			"Warning: in.yaml:15: Job pi: 4 fields are known to Kubernetes but not simulated; left out: spec.template.spec.volumes[0].emptyDir.mode, spec.template.spec.volumes[1].secret.defaultUser, spec.template.spec.schedulingGroup and 1 more (jobsim run --warnings=all lists them)",
			"Warning: in.yaml:1: ConfigMap settings: not simulated; skipped",
		},
		"--warnings=all":  {"emptyDir.mode", "defaultUser", "schedulingGroup", "evictionResponders", "ConfigMap"},
		"--warnings=none": nil,
	} {
		status, _, stderr := clitest.RunProgram(t, []string{flag, "--do", "succeed"}, helm)
		assert.Zero(t, status, stderr)
		assert.Equal(t, len(want), strings.Count(stderr, "Warning:"), "%s: %s", flag, stderr)
		for _, text := range want {
			assert.Contains(t, stderr, text)
		}
	}
}

// With --strict, jobsim refuses to run a container that no workload describes.
func TestStrict(t *testing.T) {
	status, stdout, stderr := clitest.RunProgram(t, []string{"--strict"}, clitest.GoodJob)
	assert.Equal(t, cmdutil.ExitUsage, status)
	assert.Empty(t, stdout)
	assert.Equal(t, "error: --strict: no Workload describes container main of job pi; describe it with --workload FILE, or --do 'fail x3, succeed after 2s'\n", stderr)
	status, _, stderr = clitest.RunProgram(t, []string{"--strict", "--do", "succeed"}, clitest.GoodJob)
	assert.Zero(t, status)
	assert.Empty(t, stderr)
}

// A workload file is read only once, even if it is both passed with --workload and discovered next to the manifest.
func TestWorkloadIsReadOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("in.yaml", []byte(clitest.GoodJob), 0o600))
	require.NoError(t, os.WriteFile("in.workload.yml", []byte("apiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{run: fail}]\n"), 0o600))
	status, _, stderr := clitest.Invoke("run", "in.yaml", "--workload", "./in.workload.yml")
	assert.Equal(t, cmdutil.ExitFailed, status)
	assert.Empty(t, stderr)
}

// A workload file next to the manifest is read only once, even if a glob such as flaky*.yaml also passes it as an
// argument.
func TestWorkloadAmongManifests(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("in.yaml", []byte(clitest.GoodJob), 0o600))
	require.NoError(t, os.WriteFile("in.workload.yaml", []byte("apiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{run: fail}]\n"), 0o600))
	for _, args := range [][]string{{"in.workload.yaml", "in.yaml"}, {"in.yaml", "-f", "./in.workload.yaml"}} {
		status, _, stderr := clitest.Invoke(append([]string{"run"}, args...)...)
		assert.Equal(t, cmdutil.ExitFailed, status)
		assert.Empty(t, stderr, "no rule is left over")
	}
}
