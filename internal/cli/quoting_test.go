package cli_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestPrintedCommandsQuoteFileNames(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	require.NoError(t, clitest.Save("my job.yaml", clitest.GoodJob))
	require.NoError(t, clitest.Save("-x.yaml", clitest.GoodJob))
	for want, args := range map[string][]string{
		"$ kubectl apply -f 'my job.yaml'\n": {"run", "my job.yaml"},
		" 'my job.yaml'\n":                   {"sweep", "--runs", "1", "my job.yaml"},
		" ./-x.yaml\n":                       {"sweep", "--runs", "1", "-f", "-x.yaml"},
		"jobsim run ./-x.yaml\n":             {"play", "-f", "-x.yaml"},
	} {
		_, stdout, stderr := clitest.Invoke(args...)
		assert.Contains(t, stdout+stderr, want)
	}
	_, stdout, _ := clitest.ShellWith("job pi\nsave -x.story\n")
	assert.Contains(t, stdout, "jobsim play ./-x.story\n")
}
