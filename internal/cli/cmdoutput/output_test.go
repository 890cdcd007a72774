//go:build unix

package cmdoutput_test

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// Writing an output file follows symbolic links instead of replacing them. An existing file keeps its mode, and a new
// file's mode follows the umask.
func TestOutputKeepsLinksAndModes(t *testing.T) {
	t.Chdir(t.TempDir())
	defer syscall.Umask(syscall.Umask(0o027))
	require.NoError(t, os.Mkdir("there", 0o700))
	require.NoError(t, os.WriteFile("there/old", []byte("before"), 0o600))
	require.NoError(t, os.Chmod("there/old", 0o604))
	require.NoError(t, os.Symlink("there/link", "link"))
	require.NoError(t, os.Symlink("old", "there/link"))
	require.NoError(t, os.Symlink("there/new", "dangling"))
	for _, test := range []struct {
		path, is string
		mode     fs.FileMode
	}{{"link", "there/old", 0o604}, {"dangling", "there/new", 0o640}, {"plain", "plain", 0o640}} {
		require.NoError(t, cmdoutput.Output{Path: test.path}.Check())
		require.NoError(t, clitest.Save(test.path, test.path))
		text, err := os.ReadFile(test.is)
		require.NoError(t, err)
		assert.Equal(t, test.path, string(text))
		info, err := os.Lstat(test.is)
		require.NoError(t, err)
		assert.Equal(t, test.mode, info.Mode(), test.path)
	}
	for dir, want := range map[string]int{".": 4, "there": 3} {
		left, err := os.ReadDir(dir)
		require.NoError(t, err)
		assert.Len(t, left, want, "nothing else is left behind")
	}
}

// Writing fails if the path is a device, a directory, a symlink loop or inside a missing directory. A failed write
// leaves no file behind.
func TestOutputRefuses(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Symlink("loop", "loop"))
	require.NoError(t, os.Symlink(os.DevNull, "null"))
	assert.EqualError(t, clitest.Save("null", ""), "write null: is not a regular file")
	assert.EqualError(t, clitest.Save(".", ""), "write .: is not a regular file")
	assert.ErrorIs(t, clitest.Save("loop", ""), syscall.ELOOP)
	assert.EqualError(t, clitest.Save("no/such", ""), "open no/such: no such file or directory")
	broken := errors.New("broken")
	assert.ErrorIs(t, cmdoutput.Output{Path: "new"}.Write(func(io.Writer) error { return broken }), broken)
	assert.NoFileExists(t, "new")
}

// A write error names the requested file, not the temporary file behind it. The test runs in a subprocess, because
// RLIMIT_FSIZE applies to every file that a process writes, including the test log.
func TestOutputThatIsTooLarge(t *testing.T) {
	const alone = "JOBSIM_TEST_ALONE"
	if os.Getenv(alone) == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), alone+"=1")
		said, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", said)
		return
	}
	t.Chdir(t.TempDir())
	signal.Ignore(syscall.SIGXFSZ)
	var limit syscall.Rlimit
	require.NoError(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &limit))
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 1000, Max: limit.Max}))
	err := clitest.Save("picture.svg", strings.Repeat("x", 2000))
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit))
	assert.EqualError(t, err, "write picture.svg: file too large")
}

// A command refuses to overwrite one of its input files, even through a different path or a symbolic link.
func TestOutputSparesTheInput(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	_, shard, _ := clitest.Invoke("sweep", "in.yaml", "--runs", "1", "-o", "json")
	_, pods, _ := clitest.Invoke("run", "in.yaml", "--", "get", "pods", "-o", "json")
	_, work, _ := strings.Cut(clitest.FlakyJob, "---\n")
	files := map[string]string{"in.yaml": clitest.GoodJob, "in.workload.yaml": work, "shard": shard, "pods": pods}
	require.NoError(t, os.Symlink("in.yaml", "link.txt"))
	for _, args := range []string{
		"sweep in.yaml --to ./in.yaml", "sweep . --to in.yaml", "choose --want 0.5 in.yaml --to in.workload.yaml",
		"bounds in.yaml --to link.txt", "run in.yaml --timeline link.txt", "merge shard --to shard", "learn pods --to pods",
	} {
		for name, text := range files {
			require.NoError(t, clitest.Save(name, text))
		}
		status, _, stderr := clitest.Invoke(strings.Fields(args)...)
		assert.Equal(t, cmdutil.ExitUsage, status, args)
		assert.Contains(t, stderr, "would overwrite the input", args)
		for name, text := range files {
			now, err := os.ReadFile(name)
			require.NoError(t, err)
			assert.Equal(t, text, string(now), args)
		}
	}
}
