package archtest

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/host"
)

// goList returns the lines that go list prints.
func goList(t *testing.T, args ...string) []string {
	host.NeedGo(t)
	sources(t) // so that go test does not reuse the result after a change
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(t, err, stderr.String())
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

// compiles reports whether the compiled package has a method of the generic type, which is named
// relative to sim/internal.
func compiles(t *testing.T, pkg, genericType string) bool {
	compiled, err := os.ReadFile(goList(t, "-export", "-f", "{{.Export}}", pkg)[0])
	require.NoError(t, err)
	dir, name, _ := strings.Cut(genericType, ".")
	prefix := components + "/" + dir + "."
	return bytes.Contains(compiled, []byte(prefix+name+"[")) || bytes.Contains(compiled, []byte(prefix+"(*"+name+"["))
}

const repairLeak = "A field, a method's signature or an inlined function leads to that type. Hold the field in an opaque.Ref, " +
	"turn the method into a function, or mark the function go:noinline; see package sim/internal/opaque. " +
	"go build -gcflags=-m lists the functions that can be inlined."

func TestImportersCompileNoGenericTypes(t *testing.T) {
	text, err := os.ReadFile("testdata/importer.go.txt")
	require.NoError(t, err)
	importer := filepath.Join(t.TempDir(), "importer.go")
	require.NoError(t, os.WriteFile(importer, text, 0o600))
	for _, generic := range []string{"store.Row", "loop.WorkQueue"} {
		require.True(t, compiles(t, module+"/sim", generic), "This test no longer recognizes %s in a compiled package.", generic)
		for _, pkg := range []string{importer, module + "/sim/simtest", module + "/sim/explore"} {
			assert.False(t, compiles(t, pkg, generic), "%s compiles %s again. %s", pkg, generic, repairLeak)
		}
	}
}

func TestComponentsCompileNoWriters(t *testing.T) {
	const generic = "store.Writer"
	prefix := module + "/" + components + "/"
	require.True(t, compiles(t, prefix+"apiserver", generic), "This test no longer recognizes %s in a compiled package.", generic)
	controllers := layers[components][len(layers[components])-1]
	for name := range strings.FieldsSeq(controllers) {
		assert.False(t, compiles(t, prefix+name, generic), "%s compiles %s again. %s", name, generic, repairLeak)
	}
}

// A program that can execute a template keeps every exported method, and takes much longer to link.
func TestSimtestLinksNeitherKubectlNorTemplates(t *testing.T) {
	for _, line := range goList(t, "-deps", "-f", `{{.ImportPath}} {{join .Imports " "}}`, module+"/sim/simtest") {
		names := strings.Fields(line)
		for _, imported := range names[1:] {
			if imported == "text/template" || imported == module+"/sim/kubectl" {
				t.Errorf("%s imports %s, so each user's test links it. Move the shared code to internal/k8s/kubectlcore, "+
					"or do without the import.", names[0], imported)
			}
		}
	}
}
