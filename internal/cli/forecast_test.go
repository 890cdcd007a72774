package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/forecast"
)

func TestForecast(t *testing.T) {
	const export = "../../examples/exports/migrate.yaml"
	picture, work := filepath.Join(t.TempDir(), "t.svg"), filepath.Join(t.TempDir(), "w.yaml")
	require.NoError(t, os.WriteFile(work, []byte("apiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules:\n- run: fail x4, succeed\n"), 0o644))
	status, stdout, stderr := invoke("forecast", export, "-o", "json", "--workload", work, "--timeline", picture)
	require.Zero(t, status, stderr)
	var f forecast.Forecast
	require.NoError(t, json.Unmarshal([]byte(stdout), &f))
	assert.True(t, f.NowInferred)
	assert.EqualValues(t, "Complete", f.Jobs[0].Status)
	assert.Equal(t, 2, f.Jobs[0].NewPods)
	assert.Contains(t, readText(t, picture), `<line class="m-now"`)

	_, stdout, _ = invoke("forecast", export, "--timeline", "-")
	assert.Regexp(t, `(?m)^migrate-\w+ +█✗ +┊ +failed`, stdout, "a pod of the past")
	assert.Regexp(t, `(?m)^migrate-\w+ +┊ +█✗ +failed`, stdout, "a pod of the future")

	for want, args := range map[string][]string{
		"no FILE given":                {},
		"must be a time such as":       {export, "--now", "10:00"},
		"cannot be combined":           {export, "--do", "fail", "--workload", work},
		"already uses standard output": {export, "-o", "json", "--timeline", "-"},
		"use jobsim run":               {"../../examples/manifests/flaky.yaml"},
	} {
		status, _, stderr := invoke(append([]string{"forecast"}, args...)...)
		assert.Equal(t, exitUsage, status)
		assert.Contains(t, stderr, want)
	}
}
