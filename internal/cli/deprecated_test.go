package cli_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// inDirectoryWithJobs changes to a new directory in which each file holds a Job, and w.yaml holds
// a workload that fails.
func inDirectoryWithJobs(t *testing.T, files ...string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for i, name := range files {
		manifest := strings.Replace(clitest.GoodJob, "name: pi", "name: pi"+strings.Repeat("x", i), 1)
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
		{"-until 2s a.yaml", "--until 2s a.yaml", cmdutil.ExitBound},
		{"a.yaml -until=2s", "a.yaml --until 2s", cmdutil.ExitBound},
		{"-seed 7 a.yaml -show pods", "--seed 7 a.yaml --show pods", cmdutil.ExitComplete},
		{"a.yaml -start 2030-01-01T00:00:00Z --o json", "a.yaml --start 2030-01-01T00:00:00Z -o json", cmdutil.ExitComplete},
		{"--w -workload w.yaml a.yaml", "-w --workload w.yaml a.yaml", cmdutil.ExitFailed},
		{"-w -seed=7 --w=false --o=watch a.yaml", "--seed 7 -o watch a.yaml", cmdutil.ExitComplete},
		{"-help", "--help", cmdutil.ExitComplete},
		{"--h", "--help", cmdutil.ExitComplete},
		{"-- a.yaml", "a.yaml", cmdutil.ExitComplete},
		{"a.yaml -- b -seed 7", "a.yaml b --seed 7", cmdutil.ExitComplete},
		{"-- -x.yaml -- b", "./-x.yaml b", cmdutil.ExitComplete},
		{"-- missing.yaml", "missing.yaml", cmdutil.ExitUsage},

		// The values of flags and kubectl commands are not respelled.
		{"-f -seed", "--filename=-seed", cmdutil.ExitComplete},
		{"-wf -seed", "-w --filename=-seed", cmdutil.ExitComplete},
		{"--filename -seed", "--filename=-seed", cmdutil.ExitComplete},
		{"-fb -seed 7", "b --seed 7", cmdutil.ExitComplete},
		{"a.yaml -- get pods", "a.yaml -- kubectl get pods", cmdutil.ExitComplete},
		{"a.yaml -- help", "a.yaml -- kubectl help", cmdutil.ExitComplete},
		{"a.yaml -- -n default get pods", "a.yaml -- kubectl get pods", cmdutil.ExitComplete},
		{"a.yaml -- gte pods", "a.yaml -- kubectl gte pods", cmdutil.ExitFailed},
	} {
		status, stdout, stderr := clitest.Invoke(strings.Fields("run " + c.line)...)
		wantStatus, wantStdout, wantStderr := clitest.Invoke(strings.Fields("run " + c.means)...)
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
		status, stdout, stderr := clitest.Invoke("run", "get", "--", verb, "--help")
		assert.Zero(t, status, stderr)
		assert.Contains(t, stdout, "kubectl "+verb)
		assert.False(t, cli.StartsWithFile([]string{verb}), verb)
	}
}

func TestHelpOmitsDeprecatedSpellings(t *testing.T) {
	_, help, _ := clitest.Invoke("run", "--help")
	for spelling := range cli.DeprecatedSpellings {
		assert.NotContains(t, strings.Fields(help), spelling)
	}
}
