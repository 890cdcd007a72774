package cli

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The picture of a run comes after its end, or is in a file, whatever else is printed.
func TestTimeline(t *testing.T) {
	status, stdout, _ := program(t, []string{"--timeline", "-"}, good)
	assert.Zero(t, status)
	assert.Contains(t, stdout, "\n# Timeline\nJob pi: Complete after 6s; 1 pod: 1 succeeded\n")

	status, stdout, _ = program(t, []string{"--timeline", "run.txt", "-o", "json"}, good)
	assert.Zero(t, status)
	assert.Contains(t, stdout, `"kind": "Job"`)
	picture, err := os.ReadFile("run.txt")
	require.NoError(t, err)
	assert.Contains(t, string(picture), "Job pi: Complete after 6s; 1 pod: 1 succeeded\n")

	status, stdout, stderr := program(t, []string{"--timeline", "no/such/directory/run.txt"}, good)
	assert.Equal(t, exitUsage, status)
	assert.Contains(t, stderr, "--timeline: open no/such/directory")
	assert.Empty(t, stdout, "it is known before the run")
}

// A question that lets time pass has the same end as others: the picture and the exit status.
func TestTimelineOfAQuestionThatWaits(t *testing.T) {
	for _, question := range []string{"wait --for=condition=failed job/pi", "get pods -w"} {
		args := append([]string{"--timeline", "run.txt", "--do", "fail", "in.yaml", "--"}, strings.Fields(question)...)
		inDirectory(t, good)
		status, _, stderr := invoke(append([]string{"run"}, args...)...)
		assert.Equal(t, exitFailed, status, stderr)
		picture, err := os.ReadFile("run.txt")
		require.NoError(t, err, question)
		assert.Contains(t, string(picture), "Job pi: Failed")
	}
}

// What run -o watch saved becomes the same picture, in each format.
func TestTimelineOfASavedRun(t *testing.T) {
	_, saved, _ := program(t, []string{"-o", "watch", "--timeline", "run.svg"}, good)
	require.NoError(t, os.WriteFile("saved.json", []byte(saved), 0o600))
	for output, want := range map[string]string{"text": "Job pi: Complete after 6s", "svg": "<svg xmlns=", "html": "<!DOCTYPE html>"} {
		status, stdout, stderr := invoke("timeline", "-o", output, "saved.json")
		assert.Zero(t, status, stderr)
		assert.True(t, strings.HasPrefix(stdout, want), output)
	}
	var out, errOut bytes.Buffer
	assert.Zero(t, Run(t.Context(), []string{"timeline", "-", "--ascii", "--width", "70"}, strings.NewReader(saved), &out, &errOut))
	assert.Contains(t, out.String(), "#+ a run that exits with 0")
}

// What run -o json has written is drawn as the run was, to the second.
func TestTimelineOfAResult(t *testing.T) {
	_, saved, _ := program(t, []string{"-o", "json"}, good)
	var out, errOut bytes.Buffer
	assert.Zero(t, Run(t.Context(), []string{"timeline", "-"}, strings.NewReader(saved), &out, &errOut), errOut.String())
	_, drawn, _ := program(t, []string{"--timeline", "-"}, good)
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
		{[]string{"empty.json"}, "error: empty.json: empty: must be what jobsim run"},
		{[]string{"bad.json"}, "error: bad.json: line 1: must be"},
		{[]string{"-o", "png", "bad.json"}, `-o, --output: Unsupported value: "png": supported values: text, svg, html`},
		{[]string{"--width", "-1", "bad.json"}, "--width: Invalid value: -1"},
		{[]string{"--width", "20", "bad.json"}, "--width: Invalid value: 20: must be 0, or at least 40 with -o text"},
		{[]string{"--width", "300", "-o", "svg", "bad.json"}, "--width: Invalid value: 300: must be 0, or at least 480 with -o svg"},
		{[]string{"-"}, "standard input: line 1"},
	} {
		var out, errOut bytes.Buffer
		assert.Equal(t, exitUsage, Run(t.Context(), append([]string{"timeline"}, test.args...), strings.NewReader("x"), &out, &errOut))
		assert.Contains(t, errOut.String(), test.want)
		assert.Empty(t, out.String())
	}
	status, stdout, _ := invoke("timeline", "-h")
	assert.Zero(t, status)
	assert.Contains(t, stdout, "Usage:\n  jobsim timeline")
}
