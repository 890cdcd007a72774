package whatifcmd_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestWhatifDiffMeetsTheRequirements(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	known := strings.Replace(clitest.PayJob("backoffLimit: 0, "), "name: pay", "name: known, annotations: {jobsim.dev/run-time: 5m}", 1)
	clitest.InDirectory(t, known+"---\n"+clitest.PayJob("backoffLimit: 0, "))
	flags := []string{"whatif", "in.yaml", "--only", "oom,hang", "--require", "completes,ends"}
	status, diff, costs := clitest.Invoke(append(flags, "-o", "diff")...)
	assert.Equal(t, 1, status)
	assert.Regexp(t, "activeDeadlineSeconds: 2400 .*backoffLimit: 2 .*safe to repeat.*default/pay: not fixed", unwrapped(costs))
	apply := exec.Command("git", "apply")
	apply.Stdin = strings.NewReader(diff)
	output, err := apply.CombinedOutput()
	require.NoError(t, err, "%s\n%s", output, diff)
	status, stdout, _ := clitest.Invoke(append(flags, "--job", "known")...)
	assert.Zero(t, status, stdout)
}

func TestWhatifDiffNamesEachFileOnceByItsRealPath(t *testing.T) {
	clitest.InDirectory(t, clitest.PayJob("backoffLimit: 0, "))
	require.NoError(t, os.Mkdir("prod", 0o700))
	if err := os.Symlink("../in.yaml", "prod/link.yaml"); err != nil {
		t.Skip(err)
	}
	flags := []string{"whatif", "--only", "oom", "--require", "completes", "-o", "diff"}
	status, want, stderr := clitest.Invoke(append(flags, "in.yaml")...)
	require.Zero(t, status, stderr)
	require.Contains(t, want, "--- a/in.yaml\n")
	for _, files := range []string{"prod/link.yaml", "-R ."} {
		status, diff, stderr := clitest.Invoke(append(flags, strings.Fields(files)...)...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, want, diff, files)
		assert.NotContains(t, stderr, "outside")
	}
	t.Chdir("prod")
	_, _, stderr = clitest.Invoke(append(flags, "link.yaml")...)
	assert.Contains(t, stderr, "outside the working directory")
}

func TestAnEmptyDiffIsExplained(t *testing.T) {
	clitest.InDirectory(t, clitest.PayJob(""))
	status, stdout, stderr := clitest.Invoke("whatif", "in.yaml", "--only", "oom", "--require", "completes", "-o", "diff")
	assert.Zero(t, status)
	assert.Empty(t, stdout)
	assert.Contains(t, stderr, "The diff is empty")
}
