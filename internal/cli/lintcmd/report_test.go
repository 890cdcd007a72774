package lintcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestLintPrintsACommonNoteOnce(t *testing.T) {
	noted := strings.Replace(clitest.GoodJob, "Never", "OnFailure", 1)
	clitest.InRepository(t, map[string]string{"a.yaml": noted, "b.yaml": noted, "c.yaml": noted, "d.yaml": noted})
	_, stdout, _ := clitest.Invoke("lint", ".", "--exclude", "d.yaml")
	assert.Equal(t, 3, strings.Count(stdout, "with OnFailure"))
	_, stdout, _ = clitest.Invoke("lint", ".")
	assert.Equal(t, 1, strings.Count(stdout, "with OnFailure"))
	assert.Contains(t, stdout, "0 errors and 4 notes")
	assert.Contains(t, stdout, "    c.yaml:9: job default/pi\n    d.yaml:9: job default/pi\n")
}
