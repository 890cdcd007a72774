package cli_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// This file tests the labels among which an annotation has landed by mistake.

// cronJobWithLabel returns a CronJob whose Job template has a label with the value.
func cronJobWithLabel(value string) string {
	return strings.Replace(cronJobAt("0 3 * * *"), "jobTemplate: {", fmt.Sprintf("jobTemplate: {metadata: {labels: {a: %q}}, ", value), 1)
}

func TestInvalidLabelShowsItsMistake(t *testing.T) {
	for value, want := range map[string]string{
		"https://example.com/T01/§":       `"https:..."`,
		`{"postgres": {"password": "§"}}`: `"{\"postgres\"..."`,
		"postgres://app:§@db/app":         `"postgres:..."`,
		"1.2.3+build.5":                   `"1.2.3+build.5"`,
		"feature/x":                       `"feature/x"`,
		"my team":                         `"my ..."`,
		"a@example.com":                   `"a@..."`,
	} {
		t.Run(value, func(t *testing.T) {
			job := strings.Replace(jobWithLines(), "{name: a}", fmt.Sprintf("{name: a, labels: {a: %q}}", value), 1)
			inPlantedRepository(t, map[string]string{"job.yaml": job, "cron.yaml": cronJobWithLabel(value)})
			for _, command := range []string{"lint job.yaml", "whatif job.yaml", "lint cron.yaml", "whatif cron.yaml --only drain", "cron cron.yaml --for 1d"} {
				assert.Contains(t, strings.Join(strings.Fields(reportOf(t, command)), " "), want, command)
			}
		})
	}
}

func TestDiagnoseAbridgesTheLabelInAnEvent(t *testing.T) {
	clitest.InDirectory(t, plant(cronJobWithLabel("postgres://app:§@db/app")))
	_, export, _ := clitest.Invoke("run", "in.yaml", "--until", "4h", "--", "get", "cronjobs,events", "-o", "json")
	require.Regexp(t, `"message": "[^\n]*`+markedValue, export, "the simulated kubectl keeps the words of Kubernetes")
	require.NoError(t, os.WriteFile("export.json", []byte(export), 0o600))
	assert.Contains(t, reportOf(t, "diagnose export.json"), `"postgres:..."`)
	reportOf(t, "diagnose export.json -o json")

	cutOff := regexp.MustCompile(`(Invalid value: [^\n]*@db)[^\n]*"`).ReplaceAllString(export, `$1"`)
	require.NotEqual(t, export, cutOff)
	require.NoError(t, os.WriteFile("export.json", []byte(cutOff), 0o600))
	assert.Contains(t, reportOf(t, "diagnose export.json"), "Invalid value")
}

// Kubernetes quotes all labels if one that it sets itself has another value.
func TestErrorAboutOneLabelAbridgesTheOthers(t *testing.T) {
	const labels = "template: {metadata: {labels: {job-name: old, webhook: 'https://example.com/T01/§'}}, "
	inPlantedRepository(t, map[string]string{
		"job.yaml":  strings.Replace(clitest.PayJob(""), "template: {", labels, 1),
		"cron.yaml": strings.Replace(cronJobAt("0 3 * * *"), "template: {", strings.Replace(labels, "https://example.com/T01/§", "a", 1), 1),
	})
	assert.Contains(t, reportOf(t, "lint job.yaml"), `"job-name":"old","webhook":"https:..."}: must be 'pay'`)

	_, export, _ := clitest.Invoke("run", "cron.yaml", "--until", "4h", "--", "get", "cronjobs,events", "-o", "json")
	export = strings.ReplaceAll(export, `\"webhook\":\"a\"`, plant(`\"webhook\":\"https://example.com/T01/§\"`))
	require.Contains(t, export, markedValue)
	require.NoError(t, os.WriteFile("export.json", []byte(export), 0o600))
	assert.Contains(t, reportOf(t, "diagnose export.json"), "job-name")
	reportOf(t, "diagnose export.json -o json")
}

func TestPlaceholderInALabelPassesLint(t *testing.T) {
	for _, value := range []string{"${VERSION}", "%VERSION%", "__TAG__"} {
		status, stdout, stderr := clitest.OnFile(t, cronJobWithLabel(value), "lint")
		assert.Zero(t, status, stdout+stderr)
	}
}
