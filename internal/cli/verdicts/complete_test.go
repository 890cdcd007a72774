package verdicts_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdfindings"
	"github.com/jobsim/jobsim/internal/whatif"
)

// These tests check the golden table itself, which TestVerdicts compares with the commands.

// captures returns the first group of each match in a source file. It fails if there is no match.
func captures(t *testing.T, file, pattern string) []string {
	var list []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(clitest.ReadText(t, "../../../"+file), -1) {
		list = append(list, match[1])
	}
	require.NotEmpty(t, list, "%s no longer matches %s", file, pattern)
	return list
}

// kindsOfVerdict returns a pattern for each line that the table must have.
func kindsOfVerdict(t *testing.T) []string {
	patterns := []string{`^lint .*; error ` + string(cmdfindings.InvalidManifest)}
	for _, kind := range whatif.Kinds {
		patterns = append(patterns, `^(whatif|gate) .* `+string(kind))
	}
	for _, name := range captures(t, "sim/lint/checks.go", `rule: +(\w+),\s+severity: +Error`) {
		rule := captures(t, "sim/lint/lint.go", `\b`+name+` +Rule = "(.+)"`)[0]
		patterns = append(patterns, `^lint .*; error `+rule)
	}
	for _, reason := range captures(t, "job/types.go", `\tReason\w+ += "(\w+)"`) {
		patterns = append(patterns, `^run.* `+reason)
	}
	return patterns
}

func TestTheTableHasEachKindOfVerdict(t *testing.T) {
	table := clitest.ReadText(t, golden)
	for _, pattern := range kindsOfVerdict(t) {
		assert.True(t, regexp.MustCompile(`(?m)`+pattern+`\b`).MatchString(table),
			"no line matches %s; add a trait to narrowTraits, and run this test with -update", pattern)
	}
}

func TestEachTwinPasses(t *testing.T) {
	sections := readSections(t)
	for title, corrected := range sections {
		if faulty, isTwin := strings.CutSuffix(title, twinSuffix); isTwin {
			assert.NotEqual(t, sections[faulty], corrected, title)
			assert.NotRegexp(t, `status [^0]|error|serious|critical|not checked`, corrected, title)
		}
	}
}
