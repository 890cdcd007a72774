package cli

import (
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLargeFileIsRefusedBySize(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, save("large", "a: "))
	require.NoError(t, os.Truncate("large", maxSaved+1))
	for _, command := range []string{"forecast", "forecast none.yaml --workload", "learn", "timeline", "merge", "run", "lint", "play"} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		status, _, stderr := invoke(append(strings.Fields(command), "large")...)
		runtime.ReadMemStats(&after)
		assert.Equal(t, exitUsage, status, command)
		assert.Contains(t, stderr, "large: request entity too large: limit is ", command)
		assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(16<<20), command)
	}
}
