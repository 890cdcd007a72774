package storycmd_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

func TestShellTimeline(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	status, stdout, stderr := clitest.ShellWith("job old\nrun 1s\nseed 1\ndo fail x2, succeed\njob pi\nrun\ntimeline\ntimeline pi.svg\n")
	require.Zero(t, status, stderr)
	assert.Contains(t, stdout, "10s + 20s")
	assert.NotContains(t, stdout, "Job old", "seed starts a new cluster")
	assert.Contains(t, clitest.ReadText(t, "pi.svg"), "Timeline. Job pi")

	require.NoError(t, os.WriteFile("notes.txt", []byte("mine"), 0o600))
	for lines, want := range map[string]string{
		"timeline\n":                   "nothing has happened yet",
		"job pi\ntimeline pi.png\n":    "FILE.html",
		"job pi\ntimeline notes.txt\n": "the file exists",
	} {
		status, _, stderr := clitest.ShellWith(lines)
		assert.Equal(t, cmdutil.ExitUsage, status, lines)
		assert.Contains(t, stderr, want)
	}
}

func TestShellTimelineIsBounded(t *testing.T) {
	slow.Test(t)
	_, stdout, stderr := clitest.ShellWith("do succeed\njob pi completions=30000 parallelism=500\nrun\nget jobs\ntimeline\n")
	assert.Contains(t, stdout, "30000/30000")
	assert.Contains(t, stderr, "at most 100000 changes")
}
