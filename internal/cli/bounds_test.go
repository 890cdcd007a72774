package cli

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/bounds"
)

func TestBounds(t *testing.T) {
	inDirectory(t, good)
	args := []string{"bounds", "in.yaml", "--run", "1s..3m", "--ends", "succeed,fail"}
	status, stdout, stderr := invoke(args...)
	require.Zero(t, status, stderr)
	assert.Empty(t, stderr)
	assert.Equal(t, `The Job takes between 1s and 3m1s and creates at most 1 pod.
Each run lasts 1s to 3m0s and succeeds or fails.

Earliest end: 1s (exact)
  every run is as short as possible, and no other number of failures ends sooner
Latest end: 3m1s (exact)
  every run is as long as possible, and no other number of failures ends later
Most pods: 1 (exact)
  each completion takes one pod

Path to the latest end (1 pod):
  0s: pod 1 begins and succeeds after 3m0s
  3m1s: Complete
`, stdout)
	_, stdout, _ = invoke(append(args, "-o", "wide")...)
	assert.Contains(t, stdout, "Path to the earliest end (1 pod):\n  0s: pod 1 begins and succeeds after 1s\n  1s: Complete\n")
	assert.Contains(t, stdout, "Path to the most pods (1 pod):\n")

	status, _, stderr = invoke(append(args, "-o", "json", "--to", "out.json")...)
	require.Zero(t, status, stderr)
	data, err := os.ReadFile("out.json")
	require.NoError(t, err)
	var b bounds.Bounds
	require.NoError(t, json.Unmarshal(data, &b))
	assert.True(t, b.Latest.IsExact)

	status, stdout, _ = invoke("bounds", "in.yaml", "--ends", "hang")
	require.Zero(t, status)
	assert.Contains(t, stdout, "The Job never ends and creates at most 1 pod.\nEach run hangs.\n\nEarliest end: never (")
	assert.Contains(t, stdout, "Latest end: never (exact)\n  the Job waits for a run that hangs")
}

func TestBoundsRefusals(t *testing.T) {
	inDirectory(t, good)
	require.NoError(t, os.WriteFile("suspended.yaml", []byte(strings.Replace(good, "backoffLimit: 0", "suspend: true", 1)), 0o600))
	require.NoError(t, os.WriteFile("other.yaml", []byte(strings.Replace(good, "{name: pi}", "{name: po}", 1)), 0o600))
	for args, want := range map[string]string{
		"bounds":                                "no FILE given",
		"bounds none.yaml":                      "none.yaml",
		"bounds in.yaml --ends burn":            `--ends: Unsupported value: "burn"`,
		"bounds in.yaml --run 5s..1s":           "must be a duration of 0 or more (5s), or an ascending range",
		"bounds in.yaml --run -5s":              "must be a duration of 0 or more",
		"bounds in.yaml --job other":            "there is no Job other",
		"bounds in.yaml other.yaml":             "there are several Jobs",
		"bounds in.yaml --to none/x":            "--to: open none/x: no such file or directory",
		"bounds in.yaml -o xml":                 `-o, --output: Unsupported value: "xml"`,
		"bounds suspended.yaml --ends fail":     "--set suspend=false",
		"bounds suspended.yaml --to suspended2": "--set suspend=false",
	} {
		status, stdout, stderr := invoke(strings.Fields(args)...)
		assert.Equal(t, exitUsage, status, args)
		assert.Empty(t, stdout, args)
		assert.Contains(t, stderr, want, args)
	}
	assert.NoFileExists(t, "suspended2")
}

// What no rule matches is said, or refused, if the answer rests on it.
func TestBoundsAndLintSayWhatTheyAssume(t *testing.T) {
	inDirectory(t, strings.Replace(flakyGood, "{run:", "{job: po, run:", 1))
	for _, command := range []string{"bounds", "lint"} {
		status, _, stderr := invoke(command, "in.yaml")
		assert.Zero(t, status, command)
		assert.Contains(t, stderr, "assumed to succeed after 5s: container main of job pi", command)
		status, _, _ = invoke(command, "in.yaml", "--strict")
		assert.Equal(t, exitUsage, status, command)
	}
	require.NoError(t, os.WriteFile("other.yaml", []byte(strings.Replace(good, "{name: pi}", "{name: po}", 1)), 0o600))
	for _, more := range []string{"--run 1s --ends fail", "other.yaml --job po"} {
		status, _, stderr := invoke(strings.Fields("bounds --strict in.yaml " + more)...)
		assert.Zero(t, status, more)
		assert.Empty(t, stderr, more)
	}
}

// A bound is not exact where the workload may be unable to take its path.
func TestBoundsOfWidenedRangesAreSafe(t *testing.T) {
	inDirectory(t, strings.Replace(good, "backoffLimit: 0", "backoffLimit: 6", 1))
	for work, exact := range map[string]int{
		"50% succeed after 1h else fail after 1s":         0,
		"fail x2 after 1s, succeed after 1s":              0,
		"100% succeed after 1s else fail after 1s":        0,
		"50% succeed after 1s..9s else fail after 1s..9s": 3,
		"50% fail after 1s..5s else fail after 3s..9s":    3,
		"50% hang else succeed after 1s":                  3,
		"fail after 1s, fail after 1s":                    3,
	} {
		status, stdout, stderr := invoke("bounds", "in.yaml", "--do", work)
		require.Zero(t, status, stderr)
		assert.Equal(t, exact, strings.Count(stdout, "(exact)"), work)
		assert.Equal(t, exact == 0, strings.Contains(stdout, "allow more than the workload"), work)
	}
}
