package cmdinput_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestCurlyQuotesUnderAKustomizationAreJudgedAsWritten(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	const replacement = "patches: [{target: {kind: Job}, patch: '- {op: replace, path: /spec/template/spec/containers/0/args/0, value: a}'}]"
	for name, c := range map[string]struct {
		argument, patches string
		want              int
	}{
		"curly quotes":                {argument: "“30”", want: 1},
		"straight quotes around them": {argument: `"“30”"`},
		"replaced by a patch":         {argument: "“30”", patches: replacement},
	} {
		clitest.InDirectory(t, clitest.JobWith("", "", "args: ["+c.argument+"],"))
		require.NoError(t, os.WriteFile("kustomization.yaml", []byte("resources: [in.yaml]\nnamespace: prod\n"+c.patches), 0o600))
		status, _, stderr := clitest.Invoke("lint", "-R", ".")
		assert.Zero(t, status, stderr)
		assert.Equal(t, c.want, strings.Count(stderr, "straight quotes"), "%s: %s", name, stderr)
	}
}
