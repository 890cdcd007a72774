package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// inDirectoryWithJobs changes to a new directory in which each file holds a Job, and w.yaml holds
// a workload that fails.
func inDirectoryWithJobs(t *testing.T, files ...string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for i, name := range files {
		manifest := strings.Replace(good, "name: pi", "name: pi"+strings.Repeat("x", i), 1)
		require.NoError(t, os.WriteFile(name, []byte(manifest), 0o600))
	}
	require.NoError(t, os.WriteFile("w.yaml", []byte("{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: fail}]}"), 0o600))
}

func TestDeprecatedCommandLines(t *testing.T) {
	inDirectoryWithJobs(t, "a.yaml", "b", "-x.yaml", "-seed", "get", "help", "-n")
	for _, c := range []struct {
		line, means string
		status      int
	}{
		{"-until 2s a.yaml", "--until 2s a.yaml", exitBound},
		{"a.yaml -until=2s", "a.yaml --until 2s", exitBound},
		{"-seed 7 a.yaml -show pods", "--seed 7 a.yaml --show pods", exitComplete},
		{"a.yaml -start 2030-01-01T00:00:00Z --o json", "a.yaml --start 2030-01-01T00:00:00Z -o json", exitComplete},
		{"--w -workload w.yaml a.yaml", "-w --workload w.yaml a.yaml", exitFailed},
		{"-w -seed=7 --w=false --o=watch a.yaml", "--seed 7 -o watch a.yaml", exitComplete},
		{"-help", "--help", exitComplete},
		{"--h", "--help", exitComplete},
		{"-- a.yaml", "a.yaml", exitComplete},
		{"a.yaml -- b -seed 7", "a.yaml b --seed 7", exitComplete},
		{"-- -x.yaml -- b", "./-x.yaml b", exitComplete},
		{"-- missing.yaml", "missing.yaml", exitUsage},

		// The values of flags and kubectl commands are not respelled.
		{"-f -seed", "--filename=-seed", exitComplete},
		{"-wf -seed", "-w --filename=-seed", exitComplete},
		{"--filename -seed", "--filename=-seed", exitComplete},
		{"-fb -seed 7", "b --seed 7", exitComplete},
		{"a.yaml -- get pods", "a.yaml -- kubectl get pods", exitComplete},
		{"a.yaml -- help", "a.yaml -- kubectl help", exitComplete},
		{"a.yaml -- -n default get pods", "a.yaml -- kubectl get pods", exitComplete},
		{"a.yaml -- gte pods", "a.yaml -- kubectl gte pods", exitFailed},
	} {
		status, stdout, stderr := invoke(strings.Fields("run " + c.line)...)
		wantStatus, wantStdout, wantStderr := invoke(strings.Fields("run " + c.means)...)
		assert.Equal(t, c.status, status, "%s: %s", c.line, stderr)
		assert.Equal(t, wantStatus, status, c.line)
		assert.Equal(t, wantStdout, stdout, c.line)
		assert.Equal(t, wantStderr, stderr, c.line)
	}
}

func TestEveryKubectlCommandOverridesAFileOfItsName(t *testing.T) {
	verbs := strings.Fields("annotate apply create delete describe events get label logs patch replace run scale version wait")
	inDirectoryWithJobs(t, verbs...)
	for _, verb := range verbs {
		status, stdout, stderr := invoke("run", "get", "--", verb, "--help")
		assert.Zero(t, status, stderr)
		assert.Contains(t, stdout, "kubectl "+verb)
		assert.False(t, startsWithFile([]string{verb}), verb)
	}
}

func TestHelpOmitsDeprecatedSpellings(t *testing.T) {
	_, help, _ := invoke("run", "--help")
	for spelling := range deprecatedSpellings {
		assert.NotContains(t, strings.Fields(help), spelling)
	}
}
