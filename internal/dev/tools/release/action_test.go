package release

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const action = "../../../../.github/actions/jobsim"

// fakeArchive returns a release archive whose jobsim prints its arguments.
func fakeArchive(t *testing.T) []byte {
	const program = "#!/bin/sh\nprintf '[%s]' \"$@\"\nexit 1\n"
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	files := tar.NewWriter(zipped)
	require.NoError(t, files.WriteHeader(&tar.Header{Name: "jobsim", Mode: 0o755, Size: int64(len(program))}))
	_, err := files.Write([]byte(program))
	require.NoError(t, err)
	require.NoError(t, files.Close())
	require.NoError(t, zipped.Close())
	return archive.Bytes()
}

func runScript(name string, env ...string) (output string, status int) {
	cmd := exec.Command(filepath.Join(action, name))
	cmd.Env = append(os.Environ(), env...)
	out, _ := cmd.CombinedOutput()
	return string(out), cmd.ProcessState.ExitCode()
}

func TestActionInstallsOnlyAVerifiedArchive(t *testing.T) {
	archive := fakeArchive(t)
	sum, wrong := fmt.Sprintf("%x", sha256.Sum256(archive)), strings.Repeat("0", 64)
	checksums := map[string]string{
		"v1.0.0": wrong + "  kubectl-jobsim_linux_amd64.tar.gz\n" + sum + "  jobsim_linux_amd64.tar.gz\n",
		"v1.0.1": wrong + "  jobsim_linux_amd64.tar.gz\n",
		"v1.0.2": sum + "  jobsim_darwin_amd64.tar.gz\n",
	}
	routes := http.NewServeMux()
	for version, text := range checksums {
		routes.HandleFunc("/"+version+"/checksums.txt", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, text) })
		routes.HandleFunc("/"+version+"/jobsim_linux_amd64.tar.gz", func(w http.ResponseWriter, _ *http.Request) { w.Write(archive) })
	}
	server := httptest.NewServer(routes)
	defer server.Close()

	for _, c := range []struct{ version, sha256, refusal string }{
		{"v1.0.0", "", ""},
		{"v1.0.1", strings.ToUpper(sum), ""},
		{"v1.0.0", wrong, "nothing was installed"},
		{"v1.0.1", "", "nothing was installed"},
		{"v1.0.2", "", "valid checksum"},
		{"v2.0.0", "", "check that this release is published"},
		{"latest", "", "must be the tag of a release"},
		{"v1.0.0/../v1.0.0", "", "must be the tag of a release"},
	} {
		temp := t.TempDir()
		path := filepath.Join(temp, "path")
		output, status := runScript("install", "RUNNER_OS=Linux", "RUNNER_ARCH=X64", "RUNNER_TEMP="+temp, "GITHUB_PATH="+path, "no_proxy=127.0.0.1",
			"JOBSIM_VERSION="+c.version, "JOBSIM_SHA256="+c.sha256, "JOBSIM_DOWNLOAD_URL="+server.URL)
		if c.refusal != "" {
			assert.Equal(t, 2, status, c.version)
			assert.Contains(t, output, c.refusal)
			assert.NoFileExists(t, path)
			continue
		}
		require.Zero(t, status, output)
		folder, err := os.ReadFile(path)
		require.NoError(t, err)
		assert.FileExists(t, filepath.Join(strings.TrimSpace(string(folder)), "jobsim"))
	}
}

func TestActionPassesItsInputsAsData(t *testing.T) {
	folder := t.TempDir()
	unpack := exec.Command("tar", "-x", "-z", "-C", folder)
	unpack.Stdin = bytes.NewReader(fakeArchive(t))
	require.NoError(t, unpack.Run())
	for _, c := range []struct {
		command, args, want string
		status              int
	}{
		{"lint", "-R\r\n\nmy charts\n", "[lint][--output][github][-R][my charts]", 1},
		{"whatif", "$(echo a); *\n--do\nfail after 1s", "[whatif][--output][github][$(echo a); *][--do][fail after 1s]", 1},
		{"shell", "", "jobsim: the input command must be lint or whatif\n", 2},
	} {
		output, status := runScript("check", "PATH="+folder+":"+os.Getenv("PATH"), "JOBSIM_COMMAND="+c.command, "JOBSIM_ARGS="+c.args)
		assert.Equal(t, c.want, output)
		assert.Equal(t, c.status, status)
	}
	definition, err := os.ReadFile(filepath.Join(action, "action.yml"))
	require.NoError(t, err)
	assert.NotRegexp(t, `run:.*\$\{\{`, string(definition))
}
