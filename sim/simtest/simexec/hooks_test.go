package simexec

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/host"
)

// The module exectest has the tests that compile the standard library with the hooks.
func TestHooksFitTheStandardLibrary(t *testing.T) {
	if checkSystem(runtime.GOOS, runtime.GOARCH) != nil {
		t.Skip("simexec does not support this system.")
	}
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	require.NoError(t, err)
	_, err = writeOverlay(t.TempDir(), strings.TrimSpace(string(goroot)))
	assert.NoError(t, err)
}

func TestHook(t *testing.T) {
	for _, c := range []struct{ source, find, want, wantErr string }{
		{"func f(a int) {\n\tg()\n}", "func f(", "func f(a int) {code\n\tg()\n}", ""},
		{"x = g(1)\n", "g(1)", "x = code\n", ""},
		{"func g() {\n}", "func f(", "", `a.go has "func f(" 0 times instead of once`},
		{"g(1) + g(1)", "g(1)", "", "2 times instead of once"},
		{"func f(\n\ta int,\n) {\n}", "func f(", "", "does not open a body"},
	} {
		got, err := hook{"a.go", c.find, "code"}.apply(c.source)
		assert.Equal(t, c.want, got)
		if c.wantErr != "" {
			assert.ErrorContains(t, err, c.wantErr)
		}
	}
}

func TestBuildNamesTheVersionIfAHookDoesNotFit(t *testing.T) {
	host.NeedGo(t)
	original := hooks
	defer func() { hooks = original }()
	hooks = []hook{{"runtime/proc.go", "func renamed(", ""}}
	err := (&Binary{dir: t.TempDir()}).build(t, ".")
	assert.ErrorContains(t, err, `runtime/proc.go has "func renamed(" 0 times`)
	assert.ErrorContains(t, err, "It works with Go 1.27, and this is go1.")
}

func TestOtherSystemsGetTheCommandForAContainer(t *testing.T) {
	top := t.TempDir()
	require.NoError(t, writeFile(top+"/go.mod", ""))
	require.NoError(t, writeFile(top+"/simtests/go.mod", ""))
	t.Chdir(top + "/simtests")
	assert.NoError(t, checkSystem("linux", "amd64"))
	assert.NoError(t, checkSystem("linux", "arm64"))
	assert.Error(t, checkSystem("linux", "386"))
	folder, _ := os.Getwd()
	err := checkSystem("darwin", "arm64")
	assert.ErrorContains(t, err, `docker run --rm -v "`+folder[:len(folder)-len("/simtests")]+`:/src"`)
	assert.ErrorContains(t, err, `-w "/src/simtests" golang:1.27 go test`)
}
