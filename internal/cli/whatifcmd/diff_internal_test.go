package whatifcmd

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWhatifWritesFileNamesAsGitDoes(t *testing.T) {
	for path, want := range map[string]string{
		"a/job.yaml":      "a/job.yaml",
		"a/no retry.yaml": "a/no retry.yaml\t",
		"a/\x1b\t\"é":     `"a/\033\t\"\303\251"`,
	} {
		assert.Equal(t, want, gitName(path))
	}
}
