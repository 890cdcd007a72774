// Package operator only compares the tests of the packages below it.
package operator

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The line counts in README.md match the tests, both with jobsim and by hand.
func TestLines(t *testing.T) {
	page, err := os.ReadFile("README.md")
	require.NoError(t, err)
	for _, test := range []string{"backup", "queue", "step"} {
		row := fmt.Sprintf("| %d | %d |", lines(t, test, test+"_test.go"), lines(t, test, "byhand_test.go"))
		_, rest, _ := strings.Cut(string(page), "| [`"+test+"`]")
		have, _, _ := strings.Cut(rest, "\n")
		assert.True(t, strings.HasSuffix(have, row), "README.md has %q for %s, and it is %s", have, test, row)
	}
}

// lines counts the lines of code after the imports.
func lines(t *testing.T, path ...string) (n int) {
	file, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	_, code, found := strings.Cut(string(file), "\n)\n")
	require.True(t, found)
	for line := range strings.Lines(code) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "//") {
			n++
		}
	}
	return n
}
