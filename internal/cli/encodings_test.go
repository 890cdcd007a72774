package cli_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/input/document"
)

const latin1Comment = "# f\xfcr die Pr\xfcfung\n"

func TestManifestWithALatin1Comment(t *testing.T) {
	for _, command := range []string{"run", "lint", "whatif --only oom", "bounds"} {
		wantStatus, want, _ := clitest.OnFile(t, "# plain\n"+clitest.GoodJob, strings.Fields(command)...)
		status, got, stderr := clitest.OnFile(t, latin1Comment+clitest.GoodJob, strings.Fields(command)...)
		assert.Equal(t, wantStatus, status, stderr)
		assert.Equal(t, want, got)
	}
}

func TestRewriteKeepsALatin1Comment(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("a.story", []byte(latin1Comment+"job a\n----\noutdated\n"), 0o600))
	status, _, stderr := clitest.Invoke("play", "--rewrite", "a.story")
	assert.Zero(t, status, stderr)
	assert.Equal(t, latin1Comment+"job a\n----\njob.batch/a created\n", clitest.ReadText(t, "a.story"))
}

// Only JSON may be this large, so the export must not be taken for YAML.
func TestLargeExportInUTF16(t *testing.T) {
	_, export, _ := clitest.OnFile(t, clitest.GoodJob, "run", "-o", "json")
	large := strings.Replace(export, "\n", "\n"+strings.Repeat(" ", document.MaxBytes/2), 1)
	_, want, _ := clitest.OnFile(t, export, "timeline")
	status, got, stderr := clitest.OnFile(t, inUTF16(large), "timeline")
	assert.Zero(t, status, stderr)
	assert.Equal(t, want, got)
	assert.Contains(t, got, "Job pi")
}

func TestDiffLeavesALatin1FileAlone(t *testing.T) {
	for comment, isEdited := range map[string]bool{"# für die Prüfung\n": true, latin1Comment: false} {
		clitest.InDirectory(t, comment+clitest.GoodJob)
		_, diff, stderr := clitest.Invoke("whatif", "in.yaml", "--only", "oom", "--fail-on", "serious", "-o", "diff")
		assert.Equal(t, isEdited, strings.Contains(diff, "+  backoffLimit"), diff)
		assert.Equal(t, !isEdited, strings.Contains(strings.Join(strings.Fields(stderr), " "), "the file is not in UTF-8"), stderr)
	}
}
