package cmdinput_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestServerWarningsNameFileAndObject(t *testing.T) {
	t.Chdir(t.TempDir())
	const spec = "{restartPolicy: Never, containers: [{name: main, image: app, resources: {requests: {memory: 1.2Gi}}}]}"
	const job = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: NAME}\nspec: {template: {spec: " + spec + "}}\n"
	for name, text := range map[string]string{
		"jobs.yaml": strings.Replace(job, "NAME", "a", 1) + "---\n" + strings.Replace(job, "NAME", "b.c", 1),
		"pod.yaml":  "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: " + spec,
		"cron.yaml": "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: c}\nspec: {schedule: '@hourly', jobTemplate: {spec: {template: {spec: " + spec + "}}}}",
	} {
		require.NoError(t, clitest.Save(name, text))
	}
	const fractional = `spec.containers[0].resources.requests[memory]: fractional byte value "1288490188800m" is invalid, must be an integer`
	ofJobs := []string{
		"jobs.yaml:1: Job a: spec.template." + fractional,
		"jobs.yaml:6: Job b.c: metadata.name: this is used in Pod names",
		"jobs.yaml:6: Job b.c: spec.template." + fractional,
	}
	ofCronJob := []string{"cron.yaml:1: CronJob c: spec.jobTemplate.spec.template." + fractional}
	for command, want := range map[string][]string{
		"run jobs.yaml":               ofJobs,
		"get jobs -f jobs.yaml":       ofJobs,
		"sweep -q --runs 2 jobs.yaml": ofJobs,
		"run pod.yaml":                {"pod.yaml:1: Pod p: " + fractional},
		"run cron.yaml --until 2h":    ofCronJob,
		"cron cron.yaml":              ofCronJob,
	} {
		status, _, stderr := clitest.Invoke(append(strings.Fields(command), "--do", "succeed")...)
		assert.Zero(t, status, command)
		assert.Equal(t, len(want), strings.Count(stderr, "Warning: "), "%s\n%s", command, stderr)
		for _, text := range want {
			assert.Contains(t, stderr, "Warning: "+text, command)
		}
	}
}

func TestWarningAboutAPreferredNodeHidesTheValue(t *testing.T) {
	const affinity = "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, " +
		"preference: {matchExpressions: [{key: a, operator: In, values: [ssd, 'https://chat.invalid/hunter2']}]}}]}}"
	for command, manifest := range map[string]string{"run": clitest.JobWith("", affinity+",", ""), "cron": clitest.PollWithPod(affinity)} {
		status, stdout, stderr := clitest.OnFile(t, manifest, command, "--do", "succeed")
		assert.Zero(t, status, stderr)
		assert.Contains(t, stderr, "matchExpressions[0].values[1]: the value is invalid, a valid label must", command)
		assert.NotContains(t, stdout+stderr, "hunter2", command)
	}
}
