package lint_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/load"
)

// lintText returns each finding in one manifest as "severity rule field", with its line.
func lintText(t *testing.T, text string) (lines map[string]int) {
	in, err := load.Loader{Lint: true, Stdin: strings.NewReader(text)}.Files("-")
	require.NoError(t, err)
	require.Empty(t, in.Invalid, text)
	found, err := lint.Check(t.Context(), in.Objects, nil)
	require.NoError(t, err, text)
	lines = map[string]int{}
	for _, f := range found {
		lines[fmt.Sprint(f.Severity, " ", f.Rule, " ", f.Field)] = in.Origins[0].LineOf(f.Field)
	}
	return lines
}

// A placeholder in any scalar adds no error, and removes only the findings that involve the field.
func TestPlaceholderInEachScalar(t *testing.T) {
	slow.Test(t)
	const waits, runs = "backoffLimit backoffLimitPerIndex parallelism completions restartPolicy", "command restartPolicy"
	involves := map[lint.Rule]string{ // besides the finding's own line
		lint.LimitUnreachable: waits + " activeDeadlineSeconds",
		lint.TTLTooShort:      waits,
		lint.DeadlineTooShort: runs,
		lint.ForbidStarves:    runs + " schedule activeDeadlineSeconds",
		lint.NeverFires:       "suspend",
		lint.NeverExits:       "command",
		lint.BrokenCommand:    "command",
		lint.RootUser:         "runAsNonRoot",
		lint.ProbeFails:       "command periodSeconds",
	}
	data, err := os.ReadFile("testdata/placeholders.yaml")
	require.NoError(t, err)
	line := regexp.MustCompile(`^([ -]*(\w+): | *- |[ -]*(\w+):$)(.*)`)
	for text := range strings.SplitSeq(string(data), "---\n") {
		before, lines, key := lintText(t, text), strings.Split(text, "\n"), ""
		require.NotEmpty(t, before)
		for i := range lines {
			m := line.FindStringSubmatch(lines[i])
			if m == nil {
				continue
			}
			if m[2]+m[3] != "" {
				key = m[2] + m[3]
			}
			if m[4] == "" || strings.HasSuffix(m[4], ":") || key == "kind" {
				continue
			}
			var results []map[string]int
			for _, placeholder := range []string{"${VALUE}", "{{ .Values.x | quote }}", `"{{ $v }}"`} {
				edited := slices.Clone(lines)
				edited[i] = m[1] + placeholder
				results = append(results, lintText(t, strings.Join(edited, "\n")))
				assert.Equal(t, results[0], results[len(results)-1], edited[i])
			}
			for finding := range results[0] {
				assert.False(t, strings.HasPrefix(finding, "error") && before[finding] == 0, "%s adds %s", lines[i], finding)
			}
			for finding, at := range before {
				isInvolved := at == i+1 || slices.Contains(strings.Fields(involves[lint.Rule(strings.Fields(finding)[1])]), key)
				assert.True(t, isInvolved || results[0][finding] > 0, "%s hides %s", lines[i], finding)
			}
		}
	}
}

func TestFindingsDoNotQuoteAStandIn(t *testing.T) {
	text := strings.NewReplacer("Never", "OnFailure", "name: a", "name: '${APP}'").Replace(jobText("backoffLimit: '${N}', activeDeadlineSeconds: 1,", app))
	in, err := load.Loader{Lint: true, Stdin: strings.NewReader(text)}.Files("-")
	require.NoError(t, err)
	found, err := lint.Check(t.Context(), in.Objects, nil)
	require.NoError(t, err)
	require.Len(t, found, 1)
	assert.Equal(t, "${APP}", found[0].Name)
	assert.NotRegexp(t, `\d`, found[0].Arithmetic)
}
