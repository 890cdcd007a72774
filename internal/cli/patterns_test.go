package cli_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/host"
)

// invokeExpanding runs a command line as Windows does, and returns its output and error.
func invokeExpanding(t *testing.T, line string) string {
	var out strings.Builder
	e := &cmdutil.Environment{Stdin: strings.NewReader("get jobs\n"), Stdout: &cmdutil.StickyWriter{To: &out}, Stderr: io.Discard, Terminal: io.Discard}
	args := strings.Fields(filepath.FromSlash(line))
	root := cli.NewRoot(e, args)
	if !host.IsWindows {
		cmd, _, err := root.Find(args)
		require.NoError(t, err)
		cli.ExpandPatterns(cmd)
	}
	err := root.ExecuteContext(t.Context())
	return fmt.Sprint(out.String(), err)
}

func TestPatternsGiveTheSameAsTheirFiles(t *testing.T) {
	clitest.InRepository(t, map[string]string{
		"a.yaml": clitest.GoodJob, "b.yaml": clitest.HurriedJob, ".ci.yaml": "stages: []", "[old]/c.yaml": clitest.HurriedJob,
		"w.yml":   "{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: fail}]}",
		"a.story": "run 1s\n", "1.json": "{}", "2.json": "{}",
	})
	for pattern, files := range map[string]string{
		"run *.yaml -- kubectl get jobs":      "run a.yaml b.yaml -- kubectl get jobs",
		"run a.yaml --workload *.yml":         "run a.yaml --workload w.yml",
		"get jobs -f ?.yaml":                  "get jobs -f a.yaml,b.yaml",
		"lint [old]/*.yaml":                   "lint [old]/c.yaml",
		"lint .*.yaml":                        "lint .ci.yaml",
		"lint b.yaml --exclude *.txt":         "lint b.yaml",
		"lint B*.YAML":                        "lint b.yaml",
		"lint *old*/":                         "lint [old]",
		"shell *.yaml":                        "shell a.yaml b.yaml",
		"play *.story":                        "play a.story",
		"merge *.json":                        "merge 1.json 2.json",
		"learn *.json":                        "learn 1.json 2.json",
		"timeline -f *.json":                  "timeline 1.json 2.json",
		"diagnose -f *.json --workload w.yml": "diagnose 1.json 2.json --workload w.yml",
	} {
		assert.Equal(t, invokeExpanding(t, files), invokeExpanding(t, pattern), pattern)
	}
	assert.Equal(t, "*.txt: no file matches this pattern", invokeExpanding(t, "lint a.yaml *.txt"))
	assert.Contains(t, invokeExpanding(t, "run *.yaml -- get jobs -o jsonpath={.items[*].kind}"), "Job Job")
	_, _, stderr := clitest.Invoke("run", "https://example.invalid/a.yaml?raw")
	assert.Contains(t, stderr, "does not download URLs")
}

func TestPatternsAreFileNamesOnUnix(t *testing.T) {
	host.SkipOnWindows(t, "* in file names")
	clitest.InDirectory(t, clitest.GoodJob)
	_, _, stderr := clitest.Invoke("run", "*.yaml")
	assert.Contains(t, stderr, "open *.yaml: no such file")
	require.NoError(t, os.WriteFile("*.yaml", []byte(clitest.HurriedJob), 0o600))
	assert.NotContains(t, invokeExpanding(t, "run *.yaml"), "job.batch/pi")
}
