package oddscmd_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// falseSuccessNote matches a note, which --fail-on-warning ignores.
var falseSuccessNote = regexp.MustCompile(`Note: .* so the results may count unfinished work as complete`)

func TestOddsSayIfTheyIncludeUnfinishedWork(t *testing.T) {
	const (
		quits  = "{do: succeed, after: 1h, onTerm: {after: 20s, exitCode: 0}}"
		fails  = "{do: succeed, after: 1h, onTerm: {after: 20s, exitCode: 143}}"
		queue  = "workQueue: {items: 6, item: succeed after 10m}"
		helper = "initContainers: [{name: proxy, image: proxy, restartPolicy: Always}],"
	)
	plain := clitest.JobWith("", "", "")
	script := func(text string) string { return clitest.JobWith("", "", `command: [sh, -c, "`+text+`"],`) }
	trap := script("trap 'exit 0' TERM; sleep 3600 & wait")
	for name, c := range map[string]struct {
		input        string
		noPreemption bool
		wantNote     bool
	}{
		"exit code 0":     {input: plain + rules("{run: "+quits+"}"), wantNote: true},
		"a CronJob":       {input: clitest.NightlyCronJob + rules("{run: "+quits+"}"), wantNote: true},
		"a later attempt": {input: plain + rules("{run: {sequence: [fail after 1m, "+quits+"]}}"), wantNote: true},
		"one index": {
			input:    clitest.JobWith("completionMode: Indexed, completions: 3,", "", "") + rules(`{run: {indexes: {1: `+quits+`, "*": `+fails+`}}}`),
			wantNote: true,
		},
		"a queue that quits": {input: plain + rules("{run: {"+queue+", onTerm: {exitCode: 0}}}"), wantNote: true},
		"a trap":             {input: trap, wantNote: true},
		"a trap and a rule":  {input: trap + rules("{run: succeed after 1h}"), wantNote: true},
		"a disruption":       {input: trap + rules("{run: '30% preempted after 1m, succeed'}"), noPreemption: true, wantNote: true},

		"no preemption":     {input: plain + rules("{run: "+quits+"}"), noPreemption: true},
		"exit code 143":     {input: plain + rules("{run: "+fails+"}")},
		"no handler":        {input: plain + rules("{run: succeed after 1h}")},
		"a queue":           {input: plain + rules("{run: {"+queue+"}}")},
		"a sidecar":         {input: clitest.JobWith("", helper, "") + rules("{container: proxy, run: {do: hang, onTerm: {exitCode: 0}}}, {run: "+fails+"}")},
		"a trap with 143":   {input: script("trap 'exit 143' TERM; sleep 3600 & wait")},
		"no trap":           {input: script("sleep 3600")},
		"an overruled trap": {input: trap + rules("{run: {onTerm: {exitCode: 143}}}")},
	} {
		for _, command := range []string{"sweep", "choose --want 0.5"} {
			t.Run(name+"/"+command, func(t *testing.T) {
				args := append(strings.Fields(command), "--runs", "20")
				if !c.noPreemption {
					args = append(args, "--preempt-every", "4h")
				}
				status, stdout, stderr := clitest.OnFile(t, c.input, args...)
				assert.Zero(t, status, stderr)
				assert.Equal(t, c.wantNote, falseSuccessNote.MatchString(stderr), stderr)
				assert.NotContains(t, stdout, "Each preemption counts as a failure")
			})
		}
	}
}

// sweep counts all Jobs together, whereas choose ignores the others.
func TestOnlyAJobInTheOddsGetsTheNoteOnUnfinishedWork(t *testing.T) {
	input := clitest.OddsJob + "---" + clitest.GoodJob + rules("{job: pi, run: {do: succeed, after: 1h, onTerm: {exitCode: 0}}}, {run: succeed after 1h}")
	for command, wantNote := range map[string]bool{"sweep --job odds": true, "choose --want 0.5 --job pi": true, "choose --want 0.5 --job odds": false} {
		status, _, stderr := clitest.OnFile(t, input, append(strings.Fields(command), "--runs", "20", "--preempt-every", "4h")...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, wantNote, strings.Contains(stderr, "a container of pi can exit with 0"), command)
	}
}
