package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// files holds the contents of a repository's files by their names.
type files = map[string]string

// gate is the command with which CI checks a repository. One failure is enough for Jobs that only differ in whether they run.
const gate = "whatif -R . --fail-on critical,not-checked --only drain -o github"

// outcomeOf runs a command, and returns its exit status and all that it prints.
func outcomeOf(command string) (status int, output string) {
	status, stdout, stderr := clitest.Invoke(strings.Fields(command)...)
	return status, stdout + stderr
}

// assertVerdict checks that the command fails with the text, or that it passes if the text is empty.
func assertVerdict(t *testing.T, command, failure string) {
	t.Helper()
	status, output := outcomeOf(command)
	if failure == "" {
		assert.Zero(t, status, "%s: %s", command, output)
		return
	}
	assert.Equal(t, 1, status, "%s: %s", command, output)
	assert.Contains(t, output, failure, command)
}

func TestJobThatMayRunPassesLint(t *testing.T) {
	for name, c := range map[string]struct{ manifest, flags string }{
		"a placeholder in the image": {manifest: strings.Replace(clitest.JobWith("", "", ""), "perl", "'shop:${TAG}'", 1)},
		"a placeholder as the limit": {manifest: clitest.JobWith("", "", "resources: {limits: {memory: '${MEMORY}'}},")},
		"no memory limit":            {manifest: clitest.JobWith("", "", "resources: {limits: {memory: 0}},")},
		"a tiny request":             {manifest: clitest.JobWith("", "", "resources: {requests: {memory: 300m}},")},
		"logs that vanish":           {manifest: strings.Replace(clitest.JobWith("", "", ""), "Never", "OnFailure", 1)},
		"a cluster with the version": {manifest: strings.Replace(clitest.PayCronJob("", ""), "batch/v1", "batch/v1beta1", 1), flags: "--kubernetes 1.24"},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, c.manifest)
			assertVerdict(t, "lint in.yaml "+c.flags, "")
		})
	}
}

func TestFluxIgnoresHooks(t *testing.T) {
	const (
		fluxObject  = "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: a}, spec: {path: ./apps}}"
		application = "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: a}, spec: {source: {path: apps}}}"
	)
	hook := strings.Replace(clitest.JobWith("", "", "envFrom: [{secretRef: {name: db}}],"), "name: pi", "name: pi, annotations: {helm.sh/hook: pre-install}", 1) +
		"---\n{apiVersion: v1, kind: Secret, metadata: {name: db}}"
	for name, c := range map[string]struct {
		input         files
		tool, failure string
	}{
		"a plain folder": {input: files{"apps/in.yaml": hook, "flux.yaml": fluxObject}},
		"an overlay":     {input: files{"apps/in.yaml": hook, "apps/kustomization.yaml": "resources: [in.yaml]", "flux.yaml": fluxObject}, tool: "kustomize"},
		"another folder": {input: files{"db/in.yaml": hook, "flux.yaml": fluxObject}, failure: "needed-too-early"},
		"Argo CD too":    {input: files{"apps/in.yaml": hook, "flux.yaml": fluxObject, "argo.yaml": application}, failure: "needed-too-early"},
		"a chart": {
			input:   files{"apps/shop/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}", "apps/shop/templates/in.yaml": hook, "flux.yaml": fluxObject},
			tool:    "helm",
			failure: "needed-too-early",
		},
	} {
		t.Run(name, func(t *testing.T) {
			flag := ""
			if c.tool != "" {
				clitest.NeedProgram(t, c.tool)
				flag = " --" + c.tool
			}
			clitest.InRepository(t, c.input)
			assertVerdict(t, "lint -R ."+flag, c.failure)
			assertVerdict(t, gate+flag, c.failure)
		})
	}
}

func TestEachNameOfAKustomizationMarksItsPatches(t *testing.T) {
	for _, name := range []string{"kustomization.yaml", "kustomization.yml", "Kustomization"} {
		clitest.InRepository(t, files{
			name:         "resources: [job.yaml]\npatches: [{path: whole.yaml}]",
			"job.yaml":   clitest.PayJob(""),
			"whole.yaml": clitest.JobWith("", "", rootUser),
		})
		assertVerdict(t, "lint .", "")
		assertVerdict(t, "lint . --fail-on not-checked", "whole.yaml:2: note: not-checked")
	}
}

func TestScriptThatMaySurviveAFileWithoutExecuteBit(t *testing.T) {
	const (
		fatal    = "error"
		doubtful = "note"
		handled  = ""
	)
	for script, want := range map[string]string{
		"/s/r.sh":                          fatal,
		"/s/r.sh && /app/work":             fatal,
		"set -e; /s/r.sh; /app/work":       fatal,
		"/s/r.sh || { echo no; exit 1; }":  fatal,
		"exec /s/r.sh || true":             fatal,
		"/s/a.sh || true; /s/r.sh":         fatal,
		"/s/a.sh; exec /s/r.sh":            fatal,
		"/s/r.sh; /app/work":               doubtful,
		"/s/r.sh; c=$?; /app/end; exit $c": doubtful,
		"/s/r.sh || sh /s/r.sh":            handled,
		"/s/r.sh || true; /app/work":       handled,
		"set -e; /s/r.sh || :; /app/work":  handled,
	} {
		t.Run(script, func(t *testing.T) {
			container := "command: [sh, -c, '" + script + "'], volumeMounts: [{name: s, mountPath: /s}],"
			clitest.InDirectory(t, clitest.JobWith("", "volumes: [{name: s, configMap: {name: s}}],", container))
			status, output := outcomeOf("lint in.yaml")
			assert.Equal(t, want == fatal, status != 0, output)
			assert.Equal(t, want != handled, strings.Contains(output, "cannot run /s/r.sh"), output)
			status, output = outcomeOf("whatif in.yaml --fail-on critical --only drain")
			assert.Equal(t, want == fatal, status != 0, output)
			status, output = outcomeOf(gate)
			assert.Equal(t, want != handled, status != 0, output)
		})
	}
}

func TestQuotaThatRefusesTheObjectItself(t *testing.T) {
	other := strings.Replace(clitest.PayCronJob("concurrencyPolicy: Forbid,", ""), "metadata: {", "metadata: {namespace: other, ", 1)
	for resource, object := range map[string]string{
		"count/jobs.batch":     clitest.PayJob(""),
		"count/cronjobs.batch": clitest.PayCronJob("concurrencyPolicy: Replace,", ""),
	} {
		quota := "\n---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {" + resource + ": "
		clitest.InRepository(t, files{"a.yaml": object + quota + "0}}}", "b.yaml": other})
		const bothFiles = "whatif -R . --fail-on critical -o github"
		assertVerdict(t, bothFiles, "file=a.yaml")
		assertVerdict(t, bothFiles, "limited: "+resource+"=0")
		assertVerdict(t, bothFiles, "file=b.yaml")
		for _, flags := range []string{"", "--case none", "-o json", "-o diff --fail-on critical"} {
			status, output := outcomeOf("whatif a.yaml " + flags)
			assert.NotEqual(t, 2, status, "%s: %s", flags, output)
		}

		const sharedCluster = "\n---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, nodes: [{name: east}, {name: west}]}"
		clitest.InRepository(t, files{"a.yaml": object + quota + "0}}}" + sharedCluster, "b.yaml": other})
		assertVerdict(t, bothFiles, "refuses to create it")
		assertVerdict(t, bothFiles, "blocks all later runs")
		assertVerdict(t, gate, "cannot run beside the other objects")

		clitest.InRepository(t, files{"a.yaml": object + quota + "10}}}"})
		assertVerdict(t, gate, "")
	}
}
