package cli_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/host"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

var update = flag.Bool("update", false, "rewrite the program output that README.md and docs show")

// badInputs are malformed, unusual or hostile inputs for jobsim run. Each is a row of testdata/badinput.md.
var badInputs = []struct {
	what  string
	flags []string
	in    string
}{
	{"an empty file", nil, ""},
	{"a device or a pipe without an end", []string{"/dev/zero"}, clitest.GoodJob},
	{"a field that is misspelt", nil, strings.Replace(clitest.GoodJob, "backoffLimit", "backofLimit", 1)},
	{"a value of a wrong type", nil, strings.Replace(clitest.GoodJob, "backoffLimit: 0", "backoffLimit: many", 1)},
	{"a value in the wrong case", nil, strings.Replace(clitest.GoodJob, "Never", "never", 1)},
	{"UTF-16, as Windows PowerShell writes it", nil, inUTF16(clitest.GoodJob)},
	{"a million numbers", nil, strings.Repeat("- 1\n", 1_000_000)},
	{"a billion laughs: aliases of aliases", nil, laughs()},
	{"lists nested too deeply", nil, "a: " + strings.Repeat("[", 20_000)},
	{"100,000 empty documents", nil, strings.Repeat("---\n", 100_001)},
	{"a name of a megabyte", nil, strings.Replace(clitest.GoodJob, "name: pi", "name: "+strings.Repeat("A", 1_000_000), 1)},
	{"a name that colours the terminal and begins a line", nil, strings.Replace(clitest.GoodJob, "name: pi", `name: "x\e[31m\nerror: forged"`, 1)},
	{"10,000 variables without a name", nil, strings.Replace(clitest.GoodJob, "image: perl", "image: perl, env: ["+strings.Repeat("{value: x}, ", 10_000)+"]", 1)},
	{"two billion completions, with --max-bytes 20000000", []string{"--max-bytes=20000000"}, strings.Replace(clitest.GoodJob, "backoffLimit: 0", "completions: 2000000000\n  parallelism: 1000", 1)},
	{"an image that can never be pulled", []string{"--do", "imageCannotBePulled"}, clitest.GoodJob},
	{"a container that hangs", []string{"--do", "hang"}, clitest.GoodJob},
	{"--until 0s", []string{"--until=0s"}, clitest.GoodJob},
	{"a start in the year 9999", []string{"--start=9999-12-31T00:00:00Z"}, clitest.GoodJob},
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

// The table in testdata/badinput.md must match the exit status and message that jobsim gives for each bad input.
// docs/input.md links to that table.
func TestBadInputTable(t *testing.T) {
	slow.Test(t)
	host.SkipOnWindows(t, "/dev/zero")
	const page = "testdata/badinput.md"
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	prose, table, found := strings.Cut(string(text), "| Input | Exit status")
	require.True(t, found)
	table = "| Input | Exit status" + table
	got := "| Input | Exit status | What it says |\n| --- | --- | --- |\n"
	for _, bad := range badInputs {
		t.Run(bad.what, func(t *testing.T) {
			status, _, stderr := clitest.RunProgram(t, bad.flags, bad.in)
			got += fmt.Sprintf("| %s | %d | %s |\n", bad.what, status, sentence(stderr))
		})
	}
	if *update {
		require.NoError(t, os.WriteFile(page, []byte(prose+got), 0o644))
		return
	}
	assert.Equal(t, table, got, "update it: JOBSIM_SLOW=1 go test ./internal/cli -run TestBadInputTable -update")
}

// sentence formats one line of stderr as a Markdown table cell: the first error, or the first line if there is no
// error. It cuts the middle out of a long line.
func sentence(stderr string) string {
	if at := strings.Index(stderr, "error: "); at >= 0 {
		stderr = stderr[at:]
	}
	stderr = strings.Replace(stderr, "is invalid: \n* ", "is invalid: … ", 1)
	line, _, _ := strings.Cut(stderr, "\n")
	line, _, _ = strings.Cut(line, " (e.g. ") // Drop the example and the regexp, which looks like a Markdown link.
	if r := []rune(line); len(r) > 220 {
		line = string(r[:100]) + " … " + string(r[len(r)-110:])
	}
	return "`" + strings.ReplaceAll(line, "|", `\|`) + "`"
}

// An invalid restartPolicy gives a single error. The API server adds a second error from its pod validation, which
// offers Always although a Job cannot use it. Only the simulated kubectl prints that second error.
func TestRestartPolicyHasOneError(t *testing.T) {
	for _, manifest := range []string{clitest.GoodJob, clitest.NightlyCronJob} {
		clitest.InDirectory(t, strings.Replace(manifest, "Never", "never", 1))
		for _, command := range []string{"run", "lint", "sweep", "choose --want 0.5", "bounds", "cron"} {
			status, _, stderr := clitest.Invoke(strings.Fields(command + " in.yaml")...)
			assert.Equal(t, cmdutil.ExitUsage, status, command)
			assert.Regexp(t, `^(1 Job checked.*\n)?error: .*restartPolicy: Unsupported value: "never": supported values: "OnFailure", "Never"; did you mean Never\?\n$`, stderr, command)
		}
	}
	clitest.InDirectory(t, clitest.GoodJob)
	_, _, stderr := clitest.Invoke("sweep", "in.yaml", "--vary", "template.spec.restartPolicy=never")
	assert.Contains(t, stderr, `supported values: "OnFailure", "Never"`)
	assert.NotContains(t, stderr, "Always")
}

func TestErrorsSayWhereAFieldBelongs(t *testing.T) {
	for manifest, want := range map[string]string{
		clitest.JobWith("", "volumes: [{name: v, secret: {name: s}}],", ""):                "did you mean secretName?",
		clitest.JobWith("", "volumes: [{name: v, persistentVolumeClaim: {name: s}}],", ""): "did you mean claimName?",
		clitest.JobWith("", "securityContext: {capabilities: {drop: [ALL]}},", ""):         "a field of a container's securityContext",
		clitest.JobWith("", "", "securityContext: {fsGroup: 1},"):                          "a field of the pod's securityContext",
		clitest.JobWith("selector: {matchLabels: {controller-uid: abc}},", "", ""):         "remove spec.selector and the controller-uid labels",
	} {
		clitest.InDirectory(t, manifest)
		status, _, stderr := clitest.Invoke("run", "in.yaml")
		assert.Equal(t, 2, status, manifest)
		assert.Contains(t, stderr, want)
	}
}

// For invalid input, jobsim run names the problem, exits with status 2 and prints nothing to standard output.
func TestBadInput(t *testing.T) {
	for _, test := range []struct {
		why    string
		inputs []string
		want   []string
	}{
		{"broken YAML", []string{"a: [1"}, []string{"in.yaml"}},
		{"a wrong kind", []string{"apiVersion: example.com/v1\nkind: Web\nmetadata: {name: x}\n"}, []string{`no matches for kind "Web" in version "example.com/v1"`}},
		{"nothing but another kind", []string{"apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: x}\n"}, []string{"no Jobs, CronJobs or Pods to run"}},
		{"an unknown field", []string{strings.Replace(clitest.GoodJob, "backoffLimit", "backOffLimit", 1)}, []string{`unknown field "spec.backOffLimit"`}},
		{"a negative number", []string{strings.Replace(clitest.GoodJob, "backoffLimit: 0", "backoffLimit: -1", 1)}, []string{"spec.backoffLimit: Invalid value: -1: must be greater than or equal to 0"}},
		{"a huge number", []string{strings.Replace(clitest.GoodJob, "backoffLimit: 0", "backoffLimit: 99999999999", 1)}, []string{"99999999999", "int32"}},
		{"restartPolicy: never", []string{strings.Replace(clitest.GoodJob, "Never", "never", 1)}, []string{`spec.template.spec.restartPolicy: Unsupported value: "never": supported values: "OnFailure", "Never"; did you mean Never?`}},
		{"an empty file", []string{""}, []string{"in.yaml", "no objects"}},
		{"two objects of one name", []string{clitest.GoodJob + "---" + clitest.GoodJob}, []string{"pi"}},
		{"two objects of one name in two files", []string{clitest.GoodJob, clitest.GoodJob}, []string{"in2.yaml", "pi"}},
		{"a selector that matches nothing", []string{strings.Replace(clitest.GoodJob, "spec:\n", "spec:\n  manualSelector: true\n  selector: {matchLabels: {app: x}}\n", 1)}, []string{"`selector` does not match template `labels`"}},
		{"several errors in one Job", []string{strings.Replace(clitest.GoodJob, "backoffLimit: 0", "backoffLimit: -1\n  parallelism: -2", 1)}, []string{"spec.backoffLimit", "spec.parallelism"}},
		{"a good file beside a bad one", []string{clitest.GoodJob, "x"}, []string{"in2.yaml"}},
	} {
		t.Run(test.why, func(t *testing.T) {
			status, stdout, stderr := clitest.RunProgram(t, nil, test.inputs...)
			assert.Equal(t, cmdutil.ExitUsage, status)
			assert.Empty(t, stdout)
			for _, want := range test.want {
				assert.Contains(t, stderr, want)
			}
		})
	}
}

func TestErrorsDoNotQuoteOtherFiles(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	require.NoError(t, clitest.Save("a.story", "apply -f other.yaml\n"))
	for _, text := range []string{
		"password: hunter2\n", `{"token": "hunter2"}`, "kind: Secret\ndata: {key: hunter2}\n", "apiVersion: v1\ndata: {key: hunter2}\n",
		"apiVersion: v1\nkind: List\nitems: [{key: hunter2}]\n", "--- hunter2\n", "TOKEN=hunter2\n", "- hunter2\n",
	} {
		require.NoError(t, clitest.Save("other.yaml", text))
		for _, command := range []string{"play a.story --junit -", "run other.yaml", "run in.yaml --workload other.yaml", "learn other.yaml", "timeline other.yaml", "merge other.yaml"} {
			status, stdout, stderr := clitest.Invoke(strings.Fields(command)...)
			assert.Equal(t, cmdutil.ExitUsage, status, command)
			assert.Contains(t, stderr, "other.yaml", command)
			assert.NotContains(t, stdout+stderr, "hunter2", command)
		}
	}
}
