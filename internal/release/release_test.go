// Package release tests what a user of a release gets: see docs/releases.md.
package release

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

const (
	root = "github.com/jobsim/jobsim"
	kube = root + "/sim/kube"
)

// TestGoGet releases the checkout to a module proxy of files, gets it from there into a new
// module, and runs the test that docs/testing.md shows.
func TestGoGet(t *testing.T) {
	if testing.Short() {
		t.Skip("it compiles client-go anew, unless GOFLAGS has had -trimpath before")
	}
	checkout, err := filepath.Abs(filepath.Join("..", ".."))
	require.NoError(t, err)
	proxy := t.TempDir()
	version := next(t, filepath.Join(checkout, "sim", "kube", "go.mod"))
	publish(t, proxy, module.Version{Path: root, Version: version}, checkout)
	publish(t, proxy, module.Version{Path: kube, Version: version}, filepath.Join(checkout, "sim", "kube"))

	user := newUser(t, proxy)
	test, err := os.ReadFile(filepath.Join("testdata", "user.txt"))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(user.dir, "user_test.go"), test, 0o644))
	user.goCommand(t, "mod", "init", "example.com/user")
	user.goCommand(t, "get", kube+"@latest")
	require.Contains(t, user.goCommand(t, "list", "-m", root, kube), kube+" "+version)
	user.goCommand(t, "test", "-mod=mod", ".")
}

// next is the version that is released next: sim/kube requires it of the root module, and
// gets the same.
func next(t *testing.T, name string) string {
	data, err := os.ReadFile(name)
	require.NoError(t, err)
	file, err := modfile.Parse(name, data, nil)
	require.NoError(t, err)
	require.Empty(t, file.Replace, "a replace does not reach those who require the module")
	for _, r := range file.Require {
		if r.Mod.Path == root {
			return r.Mod.Version
		}
	}
	t.Fatalf("%s does not require %s", name, root)
	return ""
}

// publish puts a version of a module into a proxy of files (go help goproxy).
func publish(t *testing.T, proxy string, m module.Version, dir string) {
	versions := filepath.Join(proxy, filepath.FromSlash(m.Path), "@v")
	require.NoError(t, os.MkdirAll(versions, 0o755))
	mod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	require.NoError(t, err)
	for name, data := range map[string]string{
		"list":              m.Version + "\n",
		m.Version + ".info": `{"Version":"` + m.Version + `"}`,
		m.Version + ".mod":  string(mod),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(versions, name), []byte(data), 0o644))
	}
	f, err := os.Create(filepath.Join(versions, m.Version+".zip"))
	require.NoError(t, err)
	defer f.Close()
	require.NoError(t, zip.CreateFromDir(f, m, dir))
}

// user has a directory outside of the repository and a module cache without jobsim.
type user struct {
	dir string
	env []string
}

func newUser(t *testing.T, proxy string) user {
	u := user{dir: t.TempDir()}
	known := strings.Fields(u.goCommand(t, "env", "GOMODCACHE", "GOPROXY"))
	u.env = []string{
		"GOWORK=off", "GOSUMDB=off", "GOMODCACHE=" + t.TempDir(),
		"GOPROXY=file://" + proxy + ",file://" + filepath.Join(known[0], "cache", "download") + "," + known[1],
		"GOFLAGS=" + os.Getenv("GOFLAGS") + " -modcacherw -trimpath", // with paths in it, nothing that is compiled could be used again
	}
	return u
}

// goCommand runs the go command and returns what it prints.
func (u user) goCommand(t *testing.T, args ...string) string {
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Env = u.dir, append(os.Environ(), u.env...)
	output, err := cmd.CombinedOutput()
	require.NoError(t, err, "go %s\n%s", strings.Join(args, " "), output)
	return string(output)
}
