// Package verdicts_test compares what every interface says about many kinds of Job with a golden table, so that a commit
// which changes a verdict shows that in its diff.
package verdicts_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

var update = flag.Bool("update", false, "rewrite the golden table")

const (
	golden = "testdata/verdicts.txt"
	header = "# The plain Job and the plain CronJob have all their verdicts. A trait has only those that differ from them.\n" +
		"# A narrow trait and its corrected twin run only a few commands, and have all of those verdicts.\n" +
		"# To rewrite this file: go test ./internal/cli/verdicts -update\n"
	sectionMark = "\n== "
)

func TestVerdicts(t *testing.T) {
	sections := readSections(t)
	table := header
	for _, kind := range []string{"Job", "CronJob"} {
		var base []verdict
		t.Run(kind, func(t *testing.T) { base = ask(t, plain, kind) })
		for _, tr := range traitsOf(kind) {
			title := kind + " " + tr.name
			t.Run(kind+"/"+tr.name, func(t *testing.T) {
				verdicts := base
				if tr.name != plain.name {
					if !tr.isQuick && !*update {
						slow.Test(t)
					}
					verdicts = ask(t, tr, kind)
					if tr.questions == nil {
						verdicts = differences(base, verdicts)
					}
				}
				got := format(verdicts)
				if *update {
					sections[title] = got
				} else if got != sections[title] {
					t.Errorf("the verdicts for %q have changed. If each change is right, run this test with -update, "+
						"and give the reasons in the commit.\n%s", title, changedLines(sections[title], got))
				}
			})
			table += sectionMark + title + "\n" + sections[title]
		}
	}
	if *update {
		require.NoError(t, os.WriteFile(golden, []byte(table), 0o600))
	}
	assert.True(t, table == clitest.ReadText(t, golden), "the list of traits has changed; run this test with -update")
}

// readSections returns the text under each title of the golden table.
func readSections(t *testing.T) map[string]string {
	text := clitest.ReadText(t, golden)
	sections := map[string]string{}
	for _, section := range strings.Split(text, sectionMark)[1:] {
		title, body, _ := strings.Cut(section, "\n")
		sections[title] = body
	}
	return sections
}

// differences returns the verdicts that base does not have. It adds each failure that a search no longer lists.
func differences(base, verdicts []verdict) []verdict {
	var list []verdict
	commands := map[string]bool{}
	hasSearched := false
	for _, v := range verdicts {
		commands[v.command] = true
		hasSearched = hasSearched || strings.HasPrefix(v.command, failurePrefix)
		if !slices.Contains(base, v) {
			list = append(list, v)
		}
	}
	for _, v := range base {
		if hasSearched && !commands[v.command] {
			list = append(list, verdict{v.command, "not listed"})
		}
	}
	return list
}

func format(verdicts []verdict) string {
	var text strings.Builder
	for _, v := range verdicts {
		fmt.Fprintf(&text, "%-31s %s\n", v.command, v.answer)
	}
	return text.String()
}

// changedLines returns the lines that only one of the texts has, marked as in a diff.
func changedLines(before, after string) string {
	var text strings.Builder
	addMissing := func(mark, from, other string) {
		otherLines := slices.Collect(strings.Lines(other))
		for line := range strings.Lines(from) {
			if !slices.Contains(otherLines, line) {
				text.WriteString(mark + line)
			}
		}
	}
	addMissing("- ", before, after)
	addMissing("+ ", after, before)
	return text.String()
}
