package archtest

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
)

// pages returns the contents of the Markdown files in the repository's root and under docs/, keyed by relative path.
func pages(t *testing.T) map[string]string {
	t.Helper()
	found := markdownFiles(t, os.DirFS(root))
	maps.DeleteFunc(found, func(name, _ string) bool {
		return strings.Contains(name, "/") && !strings.HasPrefix(name, "docs/")
	})
	return found
}

// blocks returns the contents of a Markdown page's fenced code blocks in the given language.
func blocks(page, language string) []string {
	var found []string
	for _, part := range strings.Split(page, "```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(part, "```")
		found = append(found, block)
	}
	return found
}

// Each Go code block in the documentation must be a copy of code in a test. Only the indentation may differ.
func TestPagesExamplesAreTested(t *testing.T) {
	var tested []string
	for _, pattern := range []string{"examples/*/*_test.go", "job/example*_test.go", "pod/kubelet/example*_test.go", "examples/operator/*/explore_test.go",
		"cronjob/example*_test.go", "sim/simtest/simexec/exectest/servers/*_test.go",
		"examples/invoice/simtests/*_test.go", "sim/simtest/simexec/exectest/recipe_*_test.go",
		"examples/operator/guide/*_test.go", "sim/kube/docs*_test.go", "sim/kube/simenv/simenv_test.go", "sim/kube/clienttest/manager_test.go",
		"sim/kube/simenv/verdicts/stamps_test.go"} {
		names, err := filepath.Glob(filepath.Join(root, pattern))
		require.NoError(t, err)
		for _, name := range names {
			text, err := os.ReadFile(name)
			require.NoError(t, err)
			tested = append(tested, strings.ReplaceAll(string(text), "\t", ""))
		}
	}
	for path, page := range pages(t) {
		for _, block := range blocks(page, "go") {
			contains := func(test string) bool { return strings.Contains(test, strings.ReplaceAll(block, "\t", "")) }
			assert.True(t, slices.ContainsFunc(tested, contains), "%s: add this to examples/manual:\n%s", path, block)
		}
	}
}

// jobsim.KubernetesVersion must match the version of Kubernetes that the conformance tests import. The documentation
// must state that version exactly once.
func TestTheReferenceIsOne(t *testing.T) {
	named := 0
	for _, page := range pages(t) {
		named += strings.Count(page, jobsim.KubernetesVersion)
	}
	assert.Equal(t, 1, named)
	modules, err := os.ReadFile(filepath.Join(root, "internal", "conformance", "go.mod"))
	require.NoError(t, err)
	assert.Contains(t, string(modules), "\tk8s.io/kubernetes "+jobsim.KubernetesVersion+"\n")
}

// Importing jobsim must not pull in any k8s.io module. The test reads go.sum, which also lists indirect dependencies.
func TestKubernetesIsElsewhere(t *testing.T) {
	modules, err := os.ReadFile(filepath.Join(root, "go.sum"))
	require.NoError(t, err)
	assert.NotContains(t, "\n"+string(modules), "\nk8s.io/")
}
