package cli_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

var (
	// pageFile matches a YAML block whose first line is a comment with its file name.
	pageFile = regexp.MustCompile("(?s)```yaml\n# (\\S+\\.yaml)\n(.*?)```")
	// pageCommand matches a console block with one jobsim command and its output.
	pageCommand = regexp.MustCompile("(?s)```console\n\\$ jobsim ([^\n]*)\n([^`].*?)```")
	// pageWord matches an argument, which may be in single quotes.
	pageWord = regexp.MustCompile(`'[^']*'|\S+`)
)

// The output that a page shows below a command is what the command prints. Commands run in a
// folder that has the page's own files and the examples. With -update, the pages are rewritten.
func TestPagesShowWhatTheProgramPrints(t *testing.T) {
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	pages, err := filepath.Glob(filepath.Join(root, "docs", "*.md"))
	require.NoError(t, err)
	shown := 0
	for _, page := range append(pages, filepath.Join(root, "README.md")) {
		t.Run(filepath.Base(page), func(t *testing.T) {
			text := clitest.ReadText(t, page)
			t.Chdir(t.TempDir())
			require.NoError(t, os.CopyFS("examples/manifests", os.DirFS(filepath.Join(root, "examples", "manifests"))))
			require.NoError(t, os.CopyFS("examples/exports", os.DirFS(filepath.Join(root, "examples", "exports"))))
			for _, file := range pageFile.FindAllStringSubmatch(text, -1) {
				require.NoError(t, os.WriteFile(file[1], []byte(file[2]), 0o644))
			}
			current := pageCommand.ReplaceAllStringFunc(text, func(block string) string {
				shown++
				command := pageCommand.FindStringSubmatch(block)[1]
				args := pageWord.FindAllString(command, -1)
				for i := range args {
					args[i] = strings.Trim(args[i], "'")
				}
				status, output, stderr := clitest.Invoke(args...)
				require.Contains(t, []int{cmdutil.ExitComplete, cmdutil.ExitFailed}, status, "%s: %s", command, stderr)
				return "```console\n$ jobsim " + command + "\n" + output + "```"
			})
			if *update {
				require.NoError(t, os.WriteFile(page, []byte(current), 0o644))
				return
			}
			assert.Equal(t, text, current, "update it: go test ./internal/cli -run TestPages -update")
		})
	}
	assert.NotZero(t, shown)
}

// The picture in README.md is what the command in docs/command-line.md makes.
func TestReadmeShowsTheRealPicture(t *testing.T) {
	t.Chdir("../..")
	_, command, found := strings.Cut(clitest.ReadText(t, "docs/command-line.md"), "$ go run ./examples/jobsim run --timeline ")
	require.True(t, found)
	line, _, _ := strings.Cut(command, "\n")
	picture, manifest, _ := strings.Cut(line, " ")
	assert.Contains(t, clitest.ReadText(t, "README.md"), "]("+picture+")", "README.md shows another picture")
	made := filepath.Join(t.TempDir(), filepath.Base(picture))
	status, _, stderr := clitest.Invoke("run", "--timeline", made, manifest)
	require.Zero(t, status, stderr)
	assert.Equal(t, clitest.ReadText(t, picture), clitest.ReadText(t, made), "run the command in docs/command-line.md again")
}
