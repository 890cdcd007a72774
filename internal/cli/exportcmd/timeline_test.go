package exportcmd_test

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// --timeline prints the timeline or writes it to a file, which also works with -o json. An unwritable path is reported
// before the run starts.
func TestTimeline(t *testing.T) {
	status, stdout, _ := clitest.RunProgram(t, []string{"--timeline", "-"}, clitest.GoodJob)
	assert.Zero(t, status)
	assert.Contains(t, stdout, "\n# Timeline\nJob pi: Complete after 6s; 1 pod: 1 succeeded\n")

	status, stdout, _ = clitest.RunProgram(t, []string{"--timeline", "run.txt", "-o", "json"}, clitest.GoodJob)
	assert.Zero(t, status)
	assert.Contains(t, stdout, `"kind": "Job"`)
	picture, err := os.ReadFile("run.txt")
	require.NoError(t, err)
	assert.Contains(t, string(picture), "Job pi: Complete after 6s; 1 pod: 1 succeeded\n")

	status, stdout, stderr := clitest.RunProgram(t, []string{"--timeline", "no/such/directory/run.txt"}, clitest.GoodJob)
	assert.Equal(t, cmdutil.ExitUsage, status)
	assert.Contains(t, stderr, "--timeline: open no/such/directory")
	assert.Empty(t, stdout, "it is known before the run")
}

// If the kubectl command after -- advances the clock, as wait and get -w do, jobsim still writes the timeline, and the
// exit status still reports the failed Job.
func TestTimelineOfAQuestionThatWaits(t *testing.T) {
	for _, question := range []string{"wait --for=condition=failed job/pi", "get pods -w"} {
		args := append([]string{"--timeline", "run.txt", "--do", "fail", "in.yaml", "--"}, strings.Fields(question)...)
		clitest.InDirectory(t, clitest.GoodJob)
		status, _, stderr := clitest.Invoke(append([]string{"run"}, args...)...)
		assert.Equal(t, cmdutil.ExitFailed, status, stderr)
		picture, err := os.ReadFile("run.txt")
		require.NoError(t, err, question)
		assert.Contains(t, string(picture), "Job pi: Failed")
	}
}

// jobsim timeline renders the saved output of run -o watch as text, SVG and HTML.
func TestTimelineOfASavedRun(t *testing.T) {
	_, saved, _ := clitest.RunProgram(t, []string{"-o", "watch", "--timeline", "run.svg"}, clitest.GoodJob)
	require.NoError(t, os.WriteFile("saved.json", []byte(saved), 0o600))
	for output, want := range map[string]string{"text": "Job pi: Complete after 6s", "svg": "<svg xmlns=", "html": "<!DOCTYPE html>"} {
		status, stdout, stderr := clitest.Invoke("timeline", "-o", output, "saved.json")
		assert.Zero(t, status, stderr)
		assert.True(t, strings.HasPrefix(stdout, want), output)
	}
	var out, errOut bytes.Buffer
	assert.Zero(t, cli.Run(t.Context(), []string{"timeline", "-", "--ascii", "--width", "70"}, strings.NewReader(saved), &out, &errOut))
	assert.Contains(t, out.String(), "#+ a run that exits with 0")
}

// A timeline built from the output of run -o json has the same summary line as the timeline of the run itself.
func TestTimelineOfAResult(t *testing.T) {
	_, saved, _ := clitest.RunProgram(t, []string{"-o", "json"}, clitest.GoodJob)
	var out, errOut bytes.Buffer
	assert.Zero(t, cli.Run(t.Context(), []string{"timeline", "-"}, strings.NewReader(saved), &out, &errOut), errOut.String())
	_, drawn, _ := clitest.RunProgram(t, []string{"--timeline", "-"}, clitest.GoodJob)
	summary := "Job pi: Complete after 6s; 1 pod: 1 succeeded\n"
	assert.Contains(t, drawn, summary)
	assert.Contains(t, out.String(), summary)
}

func TestTimelineRefuses(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("bad.json", []byte("kind: Job"), 0o600))
	require.NoError(t, os.WriteFile("empty.json", nil, 0o600))
	for _, test := range []struct {
		args []string
		want string
	}{
		{nil, "no FILE given"},
		{[]string{"none.json"}, "none.json"},
		{[]string{"empty.json"}, "error: empty.json: empty: must be the output of jobsim run"},
		{[]string{"bad.json"}, "error: bad.json: line 1: must be"},
		{[]string{"-o", "png", "bad.json"}, `-o, --output: Unsupported value: "png": supported values: text, svg, html`},
		{[]string{"--width", "-1", "bad.json"}, "--width: Invalid value: -1"},
		{[]string{"--width", "20", "bad.json"}, "--width: Invalid value: 20: must be 0, or at least 40 with -o text"},
		{[]string{"--width", "300", "-o", "svg", "bad.json"}, "--width: Invalid value: 300: must be 0, or at least 480 with -o svg"},
		{[]string{"-"}, "standard input: line 1"},
	} {
		var out, errOut bytes.Buffer
		assert.Equal(t, cmdutil.ExitUsage, cli.Run(t.Context(), append([]string{"timeline"}, test.args...), strings.NewReader("x"), &out, &errOut))
		assert.Contains(t, errOut.String(), test.want)
		assert.Empty(t, out.String())
	}
	status, stdout, _ := clitest.Invoke("timeline", "-h")
	assert.Zero(t, status)
	assert.Contains(t, stdout, "Usage:\n  jobsim timeline")
}

func TestTextAndPictureAgreeOnTheBackOff(t *testing.T) {
	lanes := clitest.JobWith("completions: 60, parallelism: 20,", "", "")
	for _, c := range [][2]string{{clitest.OddsJob, "fail after 5400ms, succeed"}, {lanes, "fail after 5432ms, succeed after 10s..12s"}} {
		_, out, _ := clitest.OnFile(t, c[0], "run", "--do", c[1], "--timeline", "out.svg")
		picture, err := os.ReadFile("out.svg")
		require.NoError(t, err)
		wait := regexp.MustCompile(`controller waited (\S+) before the replacement pod `).FindStringSubmatch(out)
		require.NotNil(t, wait, out)
		assert.Contains(t, string(picture), "; "+wait[1]+" of back-off")
	}
}
