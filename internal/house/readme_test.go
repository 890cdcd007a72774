package house

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
)

// pages returns README.md and the pages below docs, by their paths from the root.
func pages(t *testing.T) map[string]string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(root, "docs", "*.md"))
	require.NoError(t, err)
	found := map[string]string{}
	for _, name := range append(names, filepath.Join(root, "README.md")) {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		path, err := filepath.Rel(root, name)
		require.NoError(t, err)
		found[filepath.ToSlash(path)] = string(text)
	}
	return found
}

// blocks returns what a page shows in fences of that language.
func blocks(page, language string) []string {
	var found []string
	for _, part := range strings.Split(page, "```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(part, "```")
		found = append(found, block)
	}
	return found
}

// The Go code in the pages is that of the tests of sim/simtest and sim/kube, line by line.
func TestPagesExamplesAreTested(t *testing.T) {
	var tested []byte
	for _, name := range []string{"sim/simtest/simtest_test.go", "sim/kube/docs_test.go"} {
		text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
		require.NoError(t, err)
		tested = append(tested, text...)
	}
	for path, page := range pages(t) {
		for _, block := range blocks(page, "go") {
			for line := range strings.Lines(block) {
				assert.Contains(t, string(tested), "\t"+line, path)
			}
		}
	}
}

// Every page is linked from README.md, and what a page links to is there.
func TestPagesAreLinked(t *testing.T) {
	all := pages(t)
	for path, page := range all {
		if path != "README.md" {
			assert.Contains(t, all["README.md"], "]("+path+")")
		}
		for _, part := range strings.Split(page, "](")[1:] {
			target, _, _ := strings.Cut(part, ")")
			if !strings.Contains(target, "://") {
				assert.FileExists(t, filepath.Join(root, filepath.Dir(path), target), path)
			}
		}
	}
}

// The release that jobsim says it follows is the one that the judge is linked
// with, and the pages name it in one place.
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

// Who uses jobsim needs none of Kubernetes' modules: go.sum has all that there are.
func TestKubernetesIsElsewhere(t *testing.T) {
	modules, err := os.ReadFile(filepath.Join(root, "go.sum"))
	require.NoError(t, err)
	assert.NotContains(t, "\n"+string(modules), "\nk8s.io/")
}
