package cli_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// replaceIn takes a step of the changelog, which replaces one string in a file.
func replaceIn(t *testing.T, file, old, new string) {
	text := clitest.ReadText(t, file)
	require.Contains(t, text, old)
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(text, old, new, 1)), 0o600))
}

func TestStepsFrom82d02c26GiveTheReleasedRuns(t *testing.T) {
	inCopyOf(t, "82d02c26")
	const rule, forAll = "- {run:", `- {container: "*", run:`
	for name, step := range map[string]struct {
		old, new, flags string
		// columns, unless it is 0, limits the comparison to the odds and the durations.
		columns int
	}{
		"last-rule":       {old: rule, new: forAll},
		"star-entry":      {old: rule, new: forAll},
		"one-branch":      {old: rule, new: forAll},
		"hidden-rule":     {old: "- {container: fetch, run: succeed after 6m}\n"},
		"response":        {old: ", onTerm: {after: 5s, exitCode: 75}", flags: " --do '30% preempted after 1m else succeed after 10m'"},
		"trap":            {old: "10m}", new: "10m, onTerm: {exitCode: 143}}"},
		"failure-saves":   {old: "90m", new: "90m checkpoint 1d"},
		"success-resumes": {old: " checkpoint 1h", columns: 12},
	} {
		t.Run(name, func(t *testing.T) {
			sweep := func() string {
				status, stdout, stderr := typeLine(t, "sweep --runs 200 -o csv "+name+".yaml"+step.flags)
				require.Zero(t, status, stderr)
				return stdout
			}
			released := clitest.ReadText(t, name+".csv")
			assert.NotEqual(t, released, sweep())
			if step.columns > 0 {
				released = firstColumns(released, step.columns)
			}
			replaceIn(t, name+".yaml", step.old, step.new)
			assertSameColumns(t, released, sweep())
		})
	}
}

func firstColumns(csv string, n int) (cut string) {
	for line := range strings.Lines(csv) {
		cut += strings.Join(strings.Split(line, ",")[:n], ",") + "\n"
	}
	return cut
}

func TestTheStepForAStoryOf82d02c26DropsTheResponse(t *testing.T) {
	inCopyOf(t, "82d02c26")
	const story, line = "stories/response.story", "preempted after 1m, succeed after 10m"
	checkAnswers(t, []wantedAnswer{{line: "play " + story, status: 1, want: "Complete"}})
	replaceIn(t, story, "do "+line, "do\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: '"+line+"'}]}\n----\n")
	checkAnswers(t, []wantedAnswer{{line: "play " + story}})
}

func TestTheStepForAnUnknownInitContainerOf82d02c26GivesADeadline(t *testing.T) {
	inCopyOf(t, "82d02c26")
	for _, line := range []string{"choose unknown-init.yaml --want 0.99", "whatif unknown-init.yaml --require ends -o diff"} {
		_, stdout, stderr := typeLine(t, line)
		assert.NotRegexp(t, aDeadline, stdout)
		require.NoError(t, os.WriteFile("printed.yaml", []byte(regexp.MustCompile(`\{apiVersion:.*\]\}`).FindString(stderr)), 0o600))
		checkAnswers(t, []wantedAnswer{{line: line + " --workload printed.yaml", want: aDeadline}})
	}
}
