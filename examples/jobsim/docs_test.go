package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func readText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

// The output that a page shows below a command is what the command prints.
func TestPagesShowWhatTheProgramPrints(t *testing.T) {
	t.Chdir("../..")
	pages, err := filepath.Glob("docs/*.md")
	require.NoError(t, err)
	shown := 0
	for _, page := range append(pages, "README.md") {
		for _, rest := range strings.Split(readText(t, page), "```console\n")[1:] {
			block, _, _ := strings.Cut(rest, "```")
			command, want, _ := strings.Cut(block, "\n")
			args, ours := strings.CutPrefix(strings.Replace(command, "go run ./examples/jobsim", "jobsim", 1), "$ jobsim ")
			if !ours || want == "" || strings.HasPrefix(want, "$ jobsim") {
				continue // the block shows no output
			}
			shown++
			status, got, stderr := invoke(strings.Fields(args)...)
			require.Zero(t, status, "%s: %s", command, stderr)
			assert.Equal(t, want, got, "%s: %s", page, command)
		}
	}
	assert.NotZero(t, shown)
}

// The picture in README.md is what the command in docs/program.md makes.
func TestReadmeShowsTheRealPicture(t *testing.T) {
	t.Chdir("../..")
	_, command, found := strings.Cut(readText(t, "docs/program.md"), "$ go run ./examples/jobsim run --timeline ")
	require.True(t, found)
	line, _, _ := strings.Cut(command, "\n")
	picture, manifest, _ := strings.Cut(line, " ")
	assert.Contains(t, readText(t, "README.md"), "]("+picture+")", "README.md shows another picture")
	made := filepath.Join(t.TempDir(), filepath.Base(picture))
	status, _, stderr := invoke("run", "--timeline", made, manifest)
	require.Zero(t, status, stderr)
	assert.Equal(t, readText(t, picture), readText(t, made), "run the command in docs/program.md again")
}
