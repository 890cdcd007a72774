package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/lint"
)

func TestLint(t *testing.T) {
	bad := strings.Replace(good, "backoffLimit: 0", "backoffLimit: 6\n  activeDeadlineSeconds: 60", 1)
	inDirectory(t, bad)
	status, stdout, stderr := invoke("lint", "in.yaml")
	assert.Equal(t, exitFailed, status, stderr)
	assert.Equal(t, `1 error and 0 notes in 1 manifest.

in.yaml:6: error: job default/pi: limit-unreachable
  spec.backoffLimit: a backoffLimit of 6 is never reached: activeDeadlineSeconds ends the Job first; a limit above 2 makes no difference
  the waits before the limit are 10s + 20s + 40s + … + 5m20s = 10m30s, and the deadline is 1m0s

To silence a rule, use --ignore RULE or the annotation jobsim.dev/lint-ignore: RULE.
`, stdout)

	status, stdout, _ = invoke("lint", "in.yaml", "-o", "json")
	assert.Equal(t, exitFailed, status)
	var findings []lint.Finding
	require.NoError(t, json.Unmarshal([]byte(stdout), &findings))
	assert.Len(t, findings, 1)

	status, stdout, _ = invoke("lint", "in.yaml", "--ignore", "limit-unreachable", "-o", "json")
	assert.Zero(t, status)
	assert.Equal(t, "[]\n", stdout)

	inDirectory(t, strings.Replace(bad, "{name: pi}", "{name: pi, annotations: {jobsim.dev/lint-ignore: limit-unreachable}}", 1))
	status, stdout, _ = invoke("lint", "in.yaml")
	assert.Zero(t, status)
	assert.Empty(t, stdout)
}

func TestLintRefusals(t *testing.T) {
	inDirectory(t, good)
	for args, want := range map[string]string{
		"lint":                         "no FILE given",
		"lint in.yaml --ignore nosuch": `--ignore: Unsupported value: "nosuch"`,
		"lint in.yaml -o xml":          `-o, --output: Unsupported value: "xml"`,
		"lint none.yaml":               "error: none.yaml: no such file",
	} {
		status, stdout, stderr := invoke(strings.Fields(args)...)
		assert.Equal(t, exitUsage, status, args)
		assert.Empty(t, stdout, args)
		assert.Contains(t, stderr, want, args)
	}
}

func TestLintReportFitsATerminal(t *testing.T) {
	findings := []finding{{File: "jobs/nightly.yaml", Line: 3, name: "nightly", Finding: lint.Finding{
		Rule: lint.LogsVanish, Severity: lint.Note, Kind: "CronJob", Namespace: "default",
		Field: "spec.jobTemplate.spec.template.spec.restartPolicy", Message: strings.Repeat("several words ", 20), Arithmetic: "1 + 1 = 2",
	}}}
	report := lintReport(findings, 2, screen{terminal: true, width: 60})
	for line := range strings.Lines(report) {
		assert.LessOrEqual(t, len(line), 61, line)
	}
	assert.Equal(t, strings.Fields(lintReport(findings, 2, screen{})), strings.Fields(report), "no word is broken")
	assert.Equal(t, "No findings in 2 manifests.\n", lintReport(nil, 2, screen{terminal: true, width: 60}))
}
