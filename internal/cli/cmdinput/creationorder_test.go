package cmdinput_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestSimulationsNoteTheOrderOfCreation(t *testing.T) {
	t.Chdir("../lintcmd/testdata/lint/hook-needs-later-object")
	const note = "Note: chart.yaml:20: Job migrate: on a first install, the Job never starts its work"
	status, _, stderr := clitest.Invoke("run", "chart.yaml")
	assert.Zero(t, status, stderr)
	assert.Equal(t, 1, strings.Count(stderr, note), stderr)

	_, _, stderr = clitest.Invoke("run", "ok.yaml")
	assert.NotContains(t, stderr, "first install")

	_, stdout, stderr := clitest.Invoke("whatif", "chart.yaml")
	assert.Equal(t, 1, strings.Count(stdout+stderr, "first install"), "the report replaces the note")
}
