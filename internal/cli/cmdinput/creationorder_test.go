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
	for _, command := range []string{"run", "whatif --only drain"} {
		status, _, stderr := clitest.Invoke(strings.Fields(command + " chart.yaml")...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, 1, strings.Count(stderr, note), stderr)

		_, _, stderr = clitest.Invoke(strings.Fields(command + " ok.yaml")...)
		assert.NotContains(t, stderr, "first install")
	}
}
