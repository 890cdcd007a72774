package runcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestNoteOnTooManyCompletions(t *testing.T) {
	// A pod with a nodeName takes the fewest steps.
	manifest := clitest.JobWith("completions: 50, parallelism: 50,", "nodeName: node-1,", "")
	for flags, want := range map[string]struct {
		status int
		note   bool
	}{
		"--do fail --set completions=2000000000":             {cmdutil.ExitFailed, true},
		"--do fail --set completions=2000000000 --until 10m": {cmdutil.ExitFailed, false},
		"--do fail --set completions=1000000":                {cmdutil.ExitFailed, false},
		"--do succeed --max-steps 301":                       {cmdutil.ExitBound, true},
		"--do succeed --max-steps 302":                       {cmdutil.ExitBound, false},
		"--do succeed --max-steps 400":                       {cmdutil.ExitComplete, false},
	} {
		status, _, stderr := clitest.RunProgram(t, strings.Fields(flags), manifest)
		require.Equal(t, want.status, status, flags)
		assert.Equal(t, want.note, strings.HasPrefix(stderr, "Note: job pi has more completions than a run can simulate"), flags)
	}
}

// The note is never false, and it is missing only if the Job nearly fits.
func TestNoteOnCompletionsAgreesWithTheRun(t *testing.T) {
	for parallelism, steps := range map[int]int{1: 900, 4: 750, 50: 704} {
		manifest := clitest.JobWith(fmt.Sprintf("completions: 100, parallelism: %d,", parallelism), "", "")
		for limit, want := range map[int]int{steps - 1: cmdutil.ExitBound, steps + 10: cmdutil.ExitComplete} {
			status, _, stderr := clitest.RunProgram(t, []string{"--do", "succeed", "--max-steps", fmt.Sprint(limit)}, manifest)
			assert.Equal(t, want, status, limit)
			assert.Equal(t, want == cmdutil.ExitBound, strings.Contains(stderr, "more completions"), limit)
		}
	}
}
