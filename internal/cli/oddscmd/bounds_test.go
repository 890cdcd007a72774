package oddscmd_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim/bounds"
)

func TestBounds(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	args := []string{"bounds", "in.yaml", "--run", "1s..3m", "--ends", "succeed,fail"}
	status, stdout, stderr := clitest.Invoke(args...)
	require.Zero(t, status, stderr)
	assert.Empty(t, stderr)
	assert.Equal(t, `The Job takes between 1s and 3m1s and creates at most 1 pod.
Each run lasts 1s to 3m0s and succeeds or fails.

Earliest end: 1s (exact)
  every run is as short as possible, and the Job cannot end sooner with more or fewer failures
Latest end: 3m1s (exact)
  every run is as long as possible, and the Job cannot end later with more or fewer failures
Most pods: 1 (exact)
  each completion takes one pod

Path to the latest end (1 pod):
  0s: pod 1 begins and succeeds after 3m0s
  3m1s: Complete
`, stdout)
	_, stdout, _ = clitest.Invoke(append(args, "-o", "wide")...)
	assert.Contains(t, stdout, "Path to the earliest end (1 pod):\n  0s: pod 1 begins and succeeds after 1s\n  1s: Complete\n")
	assert.Contains(t, stdout, "Path to the most pods (1 pod):\n")

	status, _, stderr = clitest.Invoke(append(args, "-o", "json", "--to", "out.json")...)
	require.Zero(t, status, stderr)
	data, err := os.ReadFile("out.json")
	require.NoError(t, err)
	var b bounds.Bounds
	require.NoError(t, json.Unmarshal(data, &b))
	assert.True(t, b.Latest.IsExact)

	status, stdout, _ = clitest.Invoke("bounds", "in.yaml", "--ends", "hang")
	require.Zero(t, status)
	assert.Contains(t, stdout, "The Job never ends and creates at most 1 pod.\nEach run hangs.\n\nEarliest end: never (")
	assert.Contains(t, stdout, "Latest end: never (exact)\n  the Job waits for a run that hangs")
}

func TestBoundsRefusals(t *testing.T) {
	clitest.InDirectory(t, clitest.GoodJob)
	require.NoError(t, os.WriteFile("suspended.yaml", []byte(strings.Replace(clitest.GoodJob, "backoffLimit: 0", "suspend: true", 1)), 0o600))
	require.NoError(t, os.WriteFile("other.yaml", []byte(strings.Replace(clitest.GoodJob, "{name: pi}", "{name: po}", 1)), 0o600))
	for args, want := range map[string]string{
		"bounds":                                "no FILE given",
		"bounds none.yaml":                      "none.yaml",
		"bounds in.yaml --ends burn":            `--ends: Unsupported value: "burn"`,
		"bounds in.yaml --run 5s..1s":           "must be a duration such as 90s, 10m, 2h30m or 7d, or an ascending range",
		"bounds in.yaml --run -5s":              "must be a duration such as 90s",
		"bounds in.yaml --job other":            "there is no Job other",
		"bounds in.yaml other.yaml":             "there are several Jobs",
		"bounds in.yaml --to none/x":            "--to: open none/x: no such file or directory",
		"bounds in.yaml -o xml":                 `-o, --output: Unsupported value: "xml"`,
		"bounds suspended.yaml --ends fail":     "--set suspend=false",
		"bounds suspended.yaml --to suspended2": "--set suspend=false",
	} {
		status, stdout, stderr := clitest.Invoke(strings.Fields(args)...)
		assert.Equal(t, cmdutil.ExitUsage, status, args)
		assert.Empty(t, stdout, args)
		assert.Contains(t, stderr, want, args)
	}
	assert.NoFileExists(t, "suspended2")
}

// If no workload rule matches a container, jobsim bounds and jobsim lint warn that they assume it succeeds. With
// --strict, they fail instead. jobsim bounds needs no such assumption if --run and --ends describe the container, or if
// --job selects another Job.
func TestBoundsAndLintSayWhatTheyAssume(t *testing.T) {
	clitest.InDirectory(t, strings.Replace(clitest.FlakyJob, "{run:", "{job: po, run:", 1))
	for _, command := range []string{"bounds", "lint"} {
		status, _, stderr := clitest.Invoke(command, "in.yaml")
		assert.Zero(t, status, command)
		assert.Contains(t, stderr, "assumed to succeed after 5s: container main of job pi", command)
		status, _, _ = clitest.Invoke(command, "in.yaml", "--strict")
		assert.Equal(t, cmdutil.ExitUsage, status, command)
	}
	require.NoError(t, os.WriteFile("other.yaml", []byte(strings.Replace(clitest.GoodJob, "{name: pi}", "{name: po}", 1)), 0o600))
	for _, more := range []string{"--run 1s --ends fail", "other.yaml --job po"} {
		status, _, stderr := clitest.Invoke(strings.Fields("bounds --strict in.yaml " + more)...)
		assert.Zero(t, status, more)
		assert.Empty(t, stderr, more)
	}
}

// jobsim bounds reduces a workload to a range of durations and a set of outcomes, and considers every combination. The
// workload may rule out some combinations, such as a success after 1s in the first case. If so, none of the report's
// three bounds is labelled "(exact)".
func TestBoundsOfWidenedRangesAreSafe(t *testing.T) {
	clitest.InDirectory(t, strings.Replace(clitest.GoodJob, "backoffLimit: 0", "backoffLimit: 6", 1))
	for work, exact := range map[string]int{
		"50% succeed after 1h else fail after 1s":         0,
		"fail x2 after 1s, succeed after 1s":              0,
		"100% succeed after 1s else fail after 1s":        0,
		"50% succeed after 1s..9s else fail after 1s..9s": 3,
		"50% fail after 1s..5s else fail after 3s..9s":    3,
		"50% hang else succeed after 1s":                  3,
		"fail after 1s, fail after 1s":                    3,
	} {
		status, stdout, stderr := clitest.Invoke("bounds", "in.yaml", "--do", work)
		require.Zero(t, status, stderr)
		assert.Equal(t, exact, strings.Count(stdout, "(exact)"), work)
		assert.Equal(t, exact == 0, strings.Contains(stdout, "allow more than the workload"), work)
	}
}

func TestBoundsAssumeASuitableNode(t *testing.T) {
	for _, placement := range []string{"nodeSelector: {kubernetes.io/arch: arm64},", "nodeName: worker-3,"} {
		clitest.InDirectory(t, clitest.JobWith("", placement, ""))
		status, stdout, stderr := clitest.Invoke("bounds", "in.yaml", "--do", "succeed after 9s")
		assert.Zero(t, status, stderr)
		assert.Contains(t, stdout, "The Job takes 10s and creates at most 1 pod.", placement)
	}
}

func TestBoundsRefusesWithOneMessage(t *testing.T) {
	for field, want := range map[string]string{
		`livenessProbe: {exec: {command: ["false"]}}`:         "cannot bound container main: .* probe may stop the container; set --run and --ends",
		"securityContext: {runAsNonRoot: true, runAsUser: 0}": ".*must not be 0.*",
	} {
		clitest.InDirectory(t, strings.Replace(clitest.HurriedJob, "image: app", "image: app, command: [sleep, '100'], "+field, 1))
		status, _, stderr := clitest.Invoke("bounds", "in.yaml")
		assert.Equal(t, cmdutil.ExitUsage, status)
		assert.Regexp(t, "^Note: following .*\nerror: "+want+"\n$", stderr)
	}
}
