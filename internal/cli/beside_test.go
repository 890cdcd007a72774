package cli_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// This file tests Jobs whose pods must run beside other pods, or away from them.

const wikiRelease = "---\n{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: wiki}, spec: {chartRef: {kind: OCIRepository, name: wiki}}}\n"

// affinityFor returns the field with which a pod must run on the node of a pod with that label app. term has further
// fields of the affinity.
func affinityFor(app, term string) string {
	return "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + term +
		"topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: " + app + "}}}]}},"
}

func jobBeside(name, app, term string) string {
	return "---\n" + strings.Replace(clitest.JobWith("activeDeadlineSeconds: 1800,", affinityFor(app, term), ""), "name: pi", "name: "+name, 1)
}

func deploymentOf(app string) string {
	return "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: " + app + "}, spec: {template: {metadata: {labels: {app: " + app + "}}}}}\n"
}

// inWikiRepository changes to a repository whose backup must run beside a chart's application. The files replace its own.
func inWikiRepository(t *testing.T, files map[string]string) {
	all := map[string]string{
		"wiki/backup.yaml":      jobBeside("backup", "wiki", ""),
		"wiki/release.yaml":     wikiRelease,
		"cache/deployment.yaml": deploymentOf("cache"),
	}
	maps.Copy(all, files)
	clitest.InRepository(t, all)
}

func TestJobBesideTheApplicationOfAChart(t *testing.T) {
	objectOf := func(apiVersion, kind string) map[string]string {
		return map[string]string{"wiki/release.yaml": "{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: wiki}}\n"}
	}
	labeledJob := strings.Replace(clitest.JobWith("suspend: true,", "", ""), "template: {", "template: {metadata: {labels: {app: wiki}}, ", 1)
	for name, test := range map[string]struct {
		files     map[string]string
		isAssumed bool
	}{
		"a HelmRelease":               {isAssumed: true},
		"a HelmChart":                 {files: objectOf("helm.cattle.io/v1", "HelmChart"), isAssumed: true},
		"an Application":              {files: objectOf("argoproj.io/v1alpha1", "Application"), isAssumed: true},
		"an ApplicationSet":           {files: objectOf("argoproj.io/v1alpha1", "ApplicationSet"), isAssumed: true},
		"another Job and its own app": {files: map[string]string{"cache/job.yaml": jobBeside("flush", "cache", "")}, isAssumed: true},

		"no chart":                    {files: objectOf("v1", "ConfigMap")},
		"another kind of Application": {files: objectOf("app.k8s.io/v1beta1", "Application")},
		"deployed with another app":   {files: map[string]string{"wiki/deployment.yaml": deploymentOf("wikki")}},
		"listed nodes":                {files: map[string]string{"cluster.yaml": clitest.ClusterDocument("nodes: [{name: a}]")}},
		"a Job with the labels":       {files: map[string]string{"other/job.yaml": labeledJob}},
		"a wrong namespace":           {files: map[string]string{"wiki/backup.yaml": jobBeside("backup", "cache", "namespaces: [shop], ")}},
	} {
		t.Run(name, func(t *testing.T) {
			inWikiRepository(t, test.files)
			_, output := outcomeOf("run -R . --do succeed -- get job backup")
			assert.Equal(t, test.isAssumed, strings.Contains(output, "assuming that an application with the labels"), output)
			if test.isAssumed {
				assert.Regexp(t, `backup +Complete`, output)
			} else {
				assert.Regexp(t, `backup +Failed`, output)
			}
		})
	}
}

func TestAllCommandsAssumeTheApplicationOfAChart(t *testing.T) {
	assertSameAsInItsFolder := func(command string) {
		_, want, _ := clitest.Invoke(strings.Fields(command + " -R wiki")...)
		status, got, stderr := clitest.Invoke(strings.Fields(command + " -R .")...)
		assert.Zero(t, status, stderr)
		assert.Contains(t, got+stderr, "assuming that an application with the labels app=wiki", command)
		assert.Equal(t, strings.NewReplacer("-f wiki", "-f .", "-R wiki", "-R .").Replace(want), got, command)
	}
	inWikiRepository(t, map[string]string{"wiki/backup.yaml": clitest.PollWithPod(strings.TrimSuffix(affinityFor("wiki", ""), ","))})
	assertSameAsInItsFolder("cron --for 1h")

	inWikiRepository(t, nil)
	for _, command := range []string{"run", "sweep --runs 2", "bounds"} {
		assertSameAsInItsFolder(command)
	}
	status, output := outcomeOf("whatif -R . --only drain --fail-on not-checked")
	assert.Equal(t, 1, status, "the application is only assumed: %s", output)
}

func TestBoundsRefusesPodsThatTakeTurnsInOneZone(t *testing.T) {
	const affinity = "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"{nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [ZONES]}]}]}}, " +
		"podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {app: a}}}]}},"
	job := strings.Replace(clitest.JobWith("completions: 2, parallelism: 2,", affinity, ""), "template: {", "template: {metadata: {labels: {app: a}}, ", 1)
	for zones, wantStatus := range map[string]int{"a": 2, "a, b": 0} {
		status, _, stderr := clitest.OnFile(t, strings.Replace(job, "ZONES", zones, 1), "bounds")
		assert.Equal(t, wantStatus, status, stderr)
	}
}
