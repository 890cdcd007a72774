package whatifcmd_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/whatif"
)

const unchecked = "not-checked"

func quickGate(args string) (status int, stdout, stderr string) {
	return clitest.Invoke(strings.Fields("whatif --fail-on critical,not-checked " + args)...)
}

// quickVerdicts returns the names of the critical weaknesses that the quick gate finds, and "not-checked" for a doubt.
func quickVerdicts(t testing.TB, args string) string {
	status, stdout, stderr := quickGate(args + " -o github")
	var verdicts []string
	for _, m := range regexp.MustCompile(`%3A ([\w-]+)::`).FindAllStringSubmatch(stdout, -1) {
		verdicts = append(verdicts, m[1])
	}
	require.Equal(t, min(1, len(verdicts)), status, stderr)
	return strings.Join(verdicts, " ")
}

// fullVerdicts is like quickVerdicts, for the full search of one Job.
func fullVerdicts(t *testing.T, args string) string {
	_, stdout, stderr := quickGate(args + " -o json")
	var output struct{ Jobs []whatif.Report }
	require.NoError(t, json.Unmarshal([]byte(stdout), &output), stderr)
	require.Len(t, output.Jobs, 1)
	var verdicts []string
	for _, w := range output.Jobs[0].Failing(whatif.Critical) {
		verdicts = append(verdicts, string(w.Kind))
	}
	if len(output.Jobs[0].NotChecked) > 0 {
		verdicts = append(verdicts, unchecked)
	}
	return strings.Join(verdicts, " ")
}

func TestQuickGateOfFiles(t *testing.T) {
	t.Chdir("testdata/gate")
	for _, c := range []struct {
		args, want string
		isSlow     bool
	}{
		{args: "spot.yaml --preempt-every 4h", want: "blocksLaterRuns"},
		{args: "quits.yaml", want: "falseSuccess", isSlow: true},
		{args: "backlog --job report", want: "neverCompletes", isSlow: true},
		{args: "shards"},
		{args: "weekly", isSlow: true},
		{args: "affinity", isSlow: true},
	} {
		t.Run(c.args, func(t *testing.T) {
			if c.isSlow {
				slow.Test(t)
			}
			assert.Equal(t, c.want, quickVerdicts(t, c.args))
		})
	}
	status, summary, _ := quickGate("spot.yaml shards --preempt-every 4h")
	assert.Equal(t, 1, status)
	assert.Contains(t, summary, "(blocksLaterRuns, 1 Job)")
}

func TestQuickGateFindsWhatTheFullSearchFinds(t *testing.T) {
	const (
		forbid, blocks = "concurrencyPolicy: Forbid, ", "blocksLaterRuns"
		spot, oneDay   = "preemptEvery: 4h", "activeDeadlineSeconds: 86400, "
	)
	for name, c := range map[string]struct {
		input sketch
		want  string
	}{
		"preemption ends a hang":    {sketch{schedule: "@daily", runTime: "1m", cron: forbid, cluster: spot}, blocks},
		"preemption and a deadline": {sketch{schedule: "@daily", runTime: "1m", cron: forbid, job: oneDay, cluster: spot}, ""},
		"preemption and a pile":     {sketch{schedule: "@hourly", runTime: "1m", cluster: spot}, "pilesUp"},
		"preemption and a quota":    {sketch{schedule: "@daily", runTime: "1m", quota: "pods: 1", cluster: spot}, blocks},
		"a suspension and a slow retry": {
			sketch{schedule: "0 */6 * * *", cron: forbid, job: oneDay, run: "'succeed after 2h, succeed after 30h'"}, blocks,
		},
		"a suspension of a long run": {sketch{schedule: "0 */12 * * *", runTime: "14h", cron: forbid, job: oneDay}, blocks},
		"a pile until the pods stop": {sketch{schedule: "@hourly", job: oneDay, pod: "terminationGracePeriodSeconds: 3600, "}, "pilesUp"},
		"a random run that quits":    {sketch{run: "{do: succeed after 4m..5m, onTerm: {exitCode: 0}}"}, "falseSuccess"},
		"only a retry is random":     {sketch{run: "'succeed after 5m, 50% fail else succeed'"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, c.input.String())
			assert.Equal(t, c.want, quickVerdicts(t, "in.yaml"))
			t.Run("full", func(t *testing.T) {
				slow.Test(t)
				assert.Equal(t, c.want, fullVerdicts(t, "in.yaml"))
			})
		})
	}
}
