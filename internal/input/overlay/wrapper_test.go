package overlay

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFoldersOutside(t *testing.T) {
	for innermost, files := range map[string][]string{
		".":     {"a/.git", "a/b/c/.git"},
		"a":     {"a/b/Kustomization", "a/b/c/.git"},
		"a/b":   {"a/b/c/kustomization.yaml"},
		"a/b/c": {"a/b/c/prod/.git"},
	} {
		top := t.TempDir()
		folder := filepath.Join(top, "a/b/c/prod")
		require.NoError(t, os.MkdirAll(folder, 0o700))
		for _, name := range files {
			require.NoError(t, os.WriteFile(filepath.Join(top, name), nil, 0o600))
		}
		if len(foldersOutside(top)) == len(foldersOutside(filepath.Dir(top))) {
			t.Skip("the temporary folder is in a repository")
		}
		outside := foldersOutside(folder)
		assert.Equal(t, filepath.Join(top, innermost), outside[len(outside)-1], files)
		assert.Empty(t, foldersOutside(outside[0]), "the first is the root")
	}
}

func TestWrapperIsRemoved(t *testing.T) {
	for _, failure := range []error{nil, assert.AnError} {
		var wrapper string
		_, _, err := buildWrapped(func(folder string) ([]byte, error) {
			wrapper = folder
			assert.FileExists(t, filepath.Join(folder, "kustomization.yaml"))
			return nil, failure
		}, realPath(t.TempDir()), true)
		assert.Equal(t, failure, err)
		assert.NoDirExists(t, wrapper)
	}
}
