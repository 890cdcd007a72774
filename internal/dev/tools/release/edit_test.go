package release

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// BenchmarkEdit measures the processor time from an edit of a test to PASS: for an empty test, and
// for a test that runs a cluster, with the last release and with HEAD.
func BenchmarkEdit(b *testing.B) {
	source := checkout(b)
	released, head := unpack(b, source, lastRelease), unpack(b, source, "HEAD")
	cluster, err := os.ReadFile("testdata/edited_test.go.txt")
	require.NoError(b, err)
	tests := []struct{ name, tree, text string }{
		{"empty", head, "package demo\nimport \"testing\"\nfunc TestNothing(*testing.T) {}\n"},
		{"released", released, string(cluster)},
		{"head", head, string(cluster)},
	}
	for _, test := range tests {
		editAndTest(b, test.tree, test.text) // fills the build cache
	}
	used := map[string]time.Duration{}
	for b.Loop() {
		for _, test := range tests {
			used[test.name] += editAndTest(b, test.tree, test.text)
		}
	}
	for name, total := range used {
		b.ReportMetric(total.Seconds()/float64(b.N), name+"-s/edit")
	}
	b.ReportMetric(float64(used["head"])/float64(used["released"]), "head/released")
}

// editAndTest saves a new variant of the test in the tree, runs it, and returns the processor time.
func editAndTest(b *testing.B, tree, text string) time.Duration {
	dir := filepath.Join(tree, "demo")
	require.NoError(b, os.MkdirAll(dir, 0o755))
	text += fmt.Sprintf("\nvar Edit int64 = %d\n", time.Now().UnixNano())
	require.NoError(b, os.WriteFile(filepath.Join(dir, "demo_test.go"), []byte(text), 0o644))
	cmd := exec.CommandContext(b.Context(), "go", "-C", dir, "test", "-vet=off", "-trimpath")
	output, err := cmd.CombinedOutput()
	require.NoError(b, err, "%s", output)
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
