package shell_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

// startTime is 03:04:05 UTC on a Friday, given in another time zone.
var startTime = time.Date(2026, 1, 2, 4, 4, 5, 0, time.FixedZone("CET", 3600))

// output returns the lines that a command prints, separated by "|".
func output(c *pod.Container) string {
	steps := shell.Parse(c)
	if steps == nil {
		return unknown
	}
	var lines []string
	for now := startTime; steps != nil; steps = steps.Next() {
		lines = append(lines, steps.Log(now)...)
		now = now.Add(steps.First().After)
	}
	return strings.Join(lines, "|")
}

func checkOutput(t *testing.T, cases []scriptCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.script, func(t *testing.T) {
			assert.Equal(t, c.want, output(script("app", "bash", c.script)))
		})
	}
}

func TestEcho(t *testing.T) {
	checkOutput(t, []scriptCase{
		{"echo a   b; echo; echo c", "a b||c"},
		{"echo -n a; echo b", "ab"},
		{"echo -n; echo b", "b"},
		{`echo 'a\nb'`, `a\nb`},
		{`echo -e 'a\nb\tc\\n'`, "a|b\tc\\n"},
		{`echo -ne 'a\tb'; echo -en 'c\nd'; echo e`, "a\tbc|de"},
		{"echo -x %H", "-x %H"},
		{`echo a\ \ b'\c'"\"\d"`, `a  b\c"\d`},
		{`echo $HOME "${USER}"`, "$HOME ${USER}"},
	})
}

func TestRedirectedOutput(t *testing.T) {
	checkOutput(t, []scriptCase{
		{"echo a >&2; echo b 2>&1; echo c 1>&2", "a|b|c"},
		{"echo a; echo b >/dev/null; echo c", "a|c"},
		{"echo a 1>file; echo b >>file", ""},
		{"echo a 2>/dev/null", "a"},
		{"echo a >/dev/stderr", "a"},
		{"echo a >2", ""},
		{"echo a; sleep 1 >/dev/null; echo b", "a|b"},
		{"set -x; echo a; echo b >/dev/null; set +x; echo c", "+ echo a|a|+ echo b|+ set +x|c"},
		{"set -o xtrace; true", "+ true"},
		{"trap 'echo bye' EXIT; echo a", "a|bye"},
	})
}

func TestDate(t *testing.T) {
	checkOutput(t, []scriptCase{
		{"date", "Fri Jan  2 03:04:05 UTC 2026"},
		{"date -u -R", "Fri, 02 Jan 2026 03:04:05 +0000"},
		{"date --utc -I", "2026-01-02"},
		{"date -Is; date -Iseconds", "2026-01-02T03:04:05+00:00|2026-01-02T03:04:05+00:00"},
		{"date --iso-8601=seconds", "2026-01-02T03:04:05+00:00"},
		{"date +%Y%m%d-%H:%M:%S.", "20260102-03:04:05."},
		{"date +%s", "1767323045"},
		{"date +a%Qb", "a%Qb"},
		{"date +%T; sleep 90; date +%T", "03:04:05|03:05:35"},
		{"date -R +%T || echo refused", "refused"},
		{"date +%T -I || echo refused", "refused"},
	})
}

func TestOutputEndsAStep(t *testing.T) {
	type step struct {
		shell.Step
		log []string
	}
	steps := shell.Parse(script("app", "sh", "sleep 1; sleep 2; echo a; echo b; sleep 4; echo c; exit 3"))
	require.NotNil(t, steps)
	var got []step
	for ; steps != nil; steps = steps.Next() {
		got = append(got, step{steps.First(), steps.Log(startTime)})
	}
	assert.Equal(t, []step{
		{shell.Step{After: 3 * time.Second}, []string{"a", "b"}},
		{shell.Step{After: 4 * time.Second, ExitCode: 3}, []string{"c"}},
	}, got)
}

func TestANilTraceIsEmpty(t *testing.T) {
	var none *shell.Trace
	assert.Zero(t, none.Total())
	assert.Empty(t, none.Assumption())
}
