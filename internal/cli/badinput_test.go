package cli

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
)

var update = flag.Bool("update", false, "rewrite the program output that README.md and docs show")

// badInputs are what somebody may give to jobsim run, by mistake or on purpose.
var badInputs = []struct {
	what  string
	flags []string
	in    string
}{
	{"an empty file", nil, ""},
	{"a device or a pipe without an end", []string{"/dev/zero"}, good},
	{"a field that is misspelt", nil, strings.Replace(good, "backoffLimit", "backofLimit", 1)},
	{"a value of a wrong type", nil, strings.Replace(good, "backoffLimit: 0", "backoffLimit: many", 1)},
	{"a value in the wrong case", nil, strings.Replace(good, "Never", "never", 1)},
	{"UTF-16, as Windows PowerShell writes it", nil, inUTF16(good)},
	{"a million numbers", nil, strings.Repeat("- 1\n", 1_000_000)},
	{"a billion laughs: aliases of aliases", nil, laughs()},
	{"lists nested too deeply", nil, "a: " + strings.Repeat("[", 20_000)},
	{"100,000 empty documents", nil, strings.Repeat("---\n", 100_001)},
	{"a name of a megabyte", nil, strings.Replace(good, "name: pi", "name: "+strings.Repeat("A", 1_000_000), 1)},
	{"a name that colours the terminal and begins a line", nil, strings.Replace(good, "name: pi", `name: "x\e[31m\nerror: forged"`, 1)},
	{"10,000 variables without a name", nil, strings.Replace(good, "image: perl", "image: perl, env: ["+strings.Repeat("{value: x}, ", 10_000)+"]", 1)},
	{"two billion completions, with --max-bytes 20000000", []string{"--max-bytes=20000000"}, strings.Replace(good, "backoffLimit: 0", "completions: 2000000000\n  parallelism: 1000", 1)},
	{"an image that can never be pulled", []string{"--do", "imageCannotBePulled"}, good},
	{"a container that hangs", []string{"--do", "hang"}, good},
	{"--until 0s", []string{"--until=0s"}, good},
	{"a start in the year 9999", []string{"--start=9999-12-31T00:00:00Z"}, good},
}

func inUTF16(text string) string {
	bytes := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		bytes = append(bytes, byte(unit), byte(unit>>8))
	}
	return string(bytes)
}

func laughs() string {
	text := "a: &a [lol, lol, lol, lol, lol, lol, lol, lol, lol, lol]\n"
	for name := 'b'; name < 'k'; name++ {
		text += fmt.Sprintf("%c: &%[1]c [%[2]s*%[3]c]\n", name, strings.Repeat(fmt.Sprintf("*%c, ", name-1), 9), name-1)
	}
	return text
}

// The table in testdata/badinput.md, to which docs/input.md links, shows what the program does.
func TestBadInputTable(t *testing.T) {
	slow.Test(t)
	if _, err := os.Stat("/dev/zero"); err != nil {
		t.Skip(err)
	}
	const page = "testdata/badinput.md"
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	prose, table, found := strings.Cut(string(text), "| Input | Exit status")
	require.True(t, found)
	table = "| Input | Exit status" + table
	got := "| Input | Exit status | What it says |\n| --- | --- | --- |\n"
	for _, bad := range badInputs {
		t.Run(bad.what, func(t *testing.T) {
			status, _, stderr := program(t, bad.flags, bad.in)
			got += fmt.Sprintf("| %s | %d | %s |\n", bad.what, status, sentence(stderr))
		})
	}
	if *update {
		require.NoError(t, os.WriteFile(page, []byte(prose+got), 0o644))
		return
	}
	assert.Equal(t, table, got, "update it: JOBSIM_SLOW=1 go test ./internal/cli -run TestBadInputTable -update")
}

// sentence is the first error, or else the first warning, as Markdown. Where it gets long
// the middle is left out.
func sentence(stderr string) string {
	if at := strings.Index(stderr, "error: "); at >= 0 {
		stderr = stderr[at:]
	}
	stderr = strings.Replace(stderr, "is invalid: \n* ", "is invalid: … ", 1)
	line, _, _ := strings.Cut(stderr, "\n")
	line, _, _ = strings.Cut(line, " (e.g. ") // an example, and a pattern that looks like a link
	if r := []rune(line); len(r) > 220 {
		line = string(r[:100]) + " … " + string(r[len(r)-110:])
	}
	return "`" + strings.ReplaceAll(line, "|", `\|`) + "`"
}

// The API server also applies the rules for pods, which offer Always. Only kubectl repeats that.
func TestRestartPolicyHasOneError(t *testing.T) {
	for _, manifest := range []string{good, nightly} {
		inDirectory(t, strings.Replace(manifest, "Never", "never", 1))
		for _, command := range []string{"run", "lint", "sweep", "choose --want 0.5", "bounds", "cron"} {
			status, _, stderr := invoke(strings.Fields(command + " in.yaml")...)
			assert.Equal(t, exitUsage, status, command)
			assert.Regexp(t, `^(1 Job checked.*\n)?error: .*restartPolicy: Unsupported value: "never": supported values: "OnFailure", "Never"; did you mean Never\?\n$`, stderr, command)
		}
	}
	inDirectory(t, good)
	_, _, stderr := invoke("sweep", "in.yaml", "--vary", "template.spec.restartPolicy=never")
	assert.Contains(t, stderr, `supported values: "OnFailure", "Never"`)
	assert.NotContains(t, stderr, "Always")
}
