//go:build linux && (amd64 || arm64)

package exectest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The guide shows the report of examples/invoice without its WantFailure. "..." stands for any lines.
func TestGuideShowsTheRealReport(t *testing.T) {
	t.Parallel()
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(root, name))
		require.NoError(t, err)
		return string(text)
	}
	files := map[string]string{
		"simtests/go.mod": "module example.com/invoice/simtests\n\ngo 1.27.0\n", "simtests/go.work": "go 1.27.0\n\nuse .\nuse " + root + "\n",
	}
	for _, name := range []string{"go.mod", "main.go", "job.yaml", "simtests/invoice_test.go"} {
		files[name] = strings.Replace(read("examples/invoice/"+name), "scenario.WantFailure", "_", 1)
	}
	dir := t.TempDir()
	writeFiles(t, dir, 0, files)
	output, err := goCommand(dir+"/simtests", "test").CombinedOutput()
	require.Error(t, err)

	transcript := regexp.MustCompile("(?s)```text\n(.*?)```").FindStringSubmatch(read("docs/programs.md"))[1]
	want := strings.ReplaceAll(regexp.QuoteMeta(transcript), `\.\.\.`+"\n", `(.*\n)+`)
	require.Regexp(t, want, strings.ReplaceAll(string(output), "\n        ", "\n"))
}
