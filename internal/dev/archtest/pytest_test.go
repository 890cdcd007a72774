package archtest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPagesShowTheTestedFixture(t *testing.T) {
	fixture, err := os.ReadFile(filepath.Join(root, "examples", "pytest", "conftest.py"))
	require.NoError(t, err)
	shown := blocks(pages(t)["docs/clients.md"], "python")
	require.Len(t, shown, 1)
	assert.Contains(t, string(fixture), shown[0])
}
