package clitest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Program returns the path of a program in the machine's PATH, and skips the test if there is none. .ci/run sets
// JOBSIM_HELM and JOBSIM_KUSTOMIZE, so that a test fails instead if one of those programs is missing.
func Program(t testing.TB, name string) string {
	t.Helper()
	for _, folder := range filepath.SplitList(machinePath) {
		if path, err := exec.LookPath(filepath.Join(folder, name)); err == nil {
			return path
		}
	}
	if os.Getenv("JOBSIM_"+strings.ToUpper(name)) != "" {
		t.Fatalf("%s is not in PATH", name)
	}
	t.Skipf("%s is not in PATH; see CONTRIBUTING.md", name)
	return ""
}

// NeedProgram adds a [Program] to the test's PATH, which starts empty.
func NeedProgram(t testing.TB, name string) {
	t.Helper()
	path := Program(t, name)
	folder := t.TempDir()
	if os.Symlink(path, filepath.Join(folder, filepath.Base(path))) != nil {
		folder = filepath.Dir(path) // on Windows, a link needs a privilege
	}
	folders := append(filepath.SplitList(os.Getenv("PATH")), folder)
	t.Setenv("PATH", strings.Join(folders, string(filepath.ListSeparator)))
}
