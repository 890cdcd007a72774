package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/sim/workload"
)

// The examples of the help topics work as they are printed.
func TestHelpTopicExamples(t *testing.T) {
	for _, topic := range []string{"workload", "cluster"} {
		status, help, stderr := clitest.Invoke("help", topic)
		require.Zero(t, status, stderr)
		document := regexp.MustCompile(`(?m)^  apiVersion:.*\n(  .*\n)+`).FindString(help)
		require.NotEmpty(t, document, topic)
		clitest.InDirectory(t, clitest.GoodJob+"---\n"+strings.ReplaceAll("\n"+document, "\n  ", "\n"))
		status, _, stderr = clitest.Invoke("run", "in.yaml", "--until", "30m")
		assert.Zero(t, status, stderr)
	}
	lines := regexp.MustCompile(`--do '(.*)'(?: +the same as: (.*))?`).FindAllStringSubmatch(cli.WorkloadHelp, -1)
	require.NotEmpty(t, lines)
	for _, line := range lines {
		_, err := workload.ParseRun(line[1])
		require.NoError(t, err)
		if line[2] != "" {
			assert.Equal(t, sweepOf(t, line[2]), sweepOf(t, line[1]), line[1])
		}
	}
}

// sweepOf returns the table that sweep prints for the Job in the working directory under a line.
func sweepOf(t *testing.T, line string) string {
	status, stdout, stderr := clitest.Invoke("sweep", "in.yaml", "--runs", "200", "-o", "csv", "--do", line)
	require.Zero(t, status, stderr)
	return stdout
}
