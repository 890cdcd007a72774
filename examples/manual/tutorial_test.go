package demo

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/simtest"
)

// tutorialCode matches a block of Go, and the file that the line before the block names last.
var tutorialCode = regexp.MustCompile("`(\\w+_test\\.go)`[^`\n]*\n\n```go\n((?s).*?)```")

// A reader who pastes each block into the file that the tutorial names gets the files of this package, whose tests run here.
func TestTutorialBuildsTheTestedFiles(t *testing.T) {
	page, err := os.ReadFile("../../docs/tutorial.md")
	require.NoError(t, err)
	blocks := tutorialCode.FindAllStringSubmatch(string(page), -1)
	require.NotEmpty(t, blocks)
	require.Len(t, blocks, len(regexp.MustCompile("```go\n").FindAll(page, -1)), "each block of Go needs the name of its file")

	pasted := map[string]string{}
	for _, block := range blocks {
		name, code := block[1], block[2]
		if pasted[name] != "" {
			pasted[name] += "\n"
		}
		pasted[name] += code
	}
	for name, code := range pasted {
		tested, err := os.ReadFile(name)
		require.NoError(t, err)
		assert.Equal(t, string(tested), code, name)
	}
}

// The tutorial asks its reader to lower the limit to 2, and says which row then fails.
func TestTutorialWithALowerLimit(t *testing.T) {
	for policy, want := range map[pod.RestartPolicy]job.ConditionType{
		pod.RestartNever:     job.Complete,
		pod.RestartOnFailure: job.Failed,
	} {
		r := simtest.RunJob(t, migrate.WithBackoffLimit(2).WithRestartPolicy(policy), failsTwice)
		assert.Equal(t, want, r.Status, policy)
	}
}
