package cli

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var trainingJob = jobWith("podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},", "", "")

func TestWorkloadNotes(t *testing.T) {
	const outage, replaced = "fail after 5s until 3m, succeed after 40s", "Note: failure replaces the Workload's outage"
	for _, c := range []struct {
		want string
		args []string
	}{
		{"write 'fail, succeed'", []string{"run", "--do", "fail x1"}},
		{replaced, []string{"sweep", "--runs", "1", "--do", outage, "--vary", "failure=0.1"}},
		{replaced, []string{"sweep", "--runs", "1", "--do", outage, "--set", "failure=0.1"}},
		{"Note: a checkpoint covers only", []string{"sweep", "--runs", "1", "--do", "50% oomKilled after 10h else succeed after 72h checkpoint 1h"}},
	} {
		_, _, stderr := onFile(t, oddsJob, c.args...)
		assert.Contains(t, stderr, c.want, c.args)
		assert.NotContains(t, stderr, "Warning", c.args)
	}
	_, _, stderr := onFile(t, oddsJob, "run", "--do", "succeed after 2h checkpoint 1h", "--set", "failure=0.1")
	assert.Empty(t, stderr)
}

func TestTextAndPictureAgreeOnTheBackOff(t *testing.T) {
	lanes := jobWith("completions: 60, parallelism: 20,", "", "")
	for _, c := range [][2]string{{oddsJob, "fail after 5400ms, succeed"}, {lanes, "fail after 5432ms, succeed after 10s..12s"}} {
		_, out, _ := onFile(t, c[0], "run", "--do", c[1], "--timeline", "out.svg")
		picture, err := os.ReadFile("out.svg")
		require.NoError(t, err)
		wait := regexp.MustCompile(`controller waited (\S+) before the replacement pod `).FindStringSubmatch(out)
		require.NotNil(t, wait, out)
		assert.Contains(t, string(picture), "; "+wait[1]+" of back-off")
	}
}

func TestWastedTimeDoesNotOverflow(t *testing.T) {
	many := jobWith("completions: 400, parallelism: 400, backoffLimit: 0,", "", "")
	for _, engine := range []string{"auto", "full"} {
		_, out, _ := onFile(t, many, "sweep", "--do", "fail after 7200h", "--runs", "1", "-o", "wide", "--engine", engine)
		assert.Regexp(t, ` unknown +unknown `, out, engine)
	}

	for _, shard := range []string{"0", "1"} {
		status, _, stderr := invoke("sweep", "in.yaml", "--do", "fail after 7200h", "--runs", "2", "--shard", shard+"/2", "-o", "json", "--to", shard+".json")
		require.Equal(t, 0, status, stderr)
	}
	status, _, stderr := invoke("merge", "0.json", "1.json")
	assert.Equal(t, 0, status, stderr)
	data, err := os.ReadFile("1.json")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("old.json", []byte(strings.Replace(string(data), `"capsWasted": true,`, "", 1)), 0o600))
	status, _, stderr = invoke("merge", "0.json", "old.json")
	assert.Equal(t, 2, status)
	assert.Contains(t, stderr, "old.json: shard 1/2 is from an earlier release")
}

func TestFiguresOfCutRunsAreLowerBounds(t *testing.T) {
	_, out, _ := onFile(t, trainingJob, "sweep", "--do", "succeed after 72h checkpoint 1h", "--preempt-every", "4h",
		"--vary", "checkpoint=0,1h", "--until", "200h", "--runs", "3", "-o", "wide")
	assert.Regexp(t, `(?m)^0 .*>200h( +>=\S+){7} +3$`, out)
	assert.Regexp(t, `(?m)^1h [^>\n]*$`, out)
}

func TestSavingMakesShortIntervalsCostly(t *testing.T) {
	points := sweepPoints(t, trainingJob, "--do", "succeed after 72h checkpoint 1h saving 5m", "--preempt-every", "4h",
		"--runs", "100", "--vary", "checkpoint=10m,1h")
	// Daly's formula: each interval c takes 4h × (e^((c+5m)/4h) − 1) on average.
	assert.InDelta(t, 111.4, *points[0].ContainerHours, 0.6)
	assert.InDelta(t, 89.6, *points[1].ContainerHours, 1.2)
}

func TestCommandsReadTheClustersBackOff(t *testing.T) {
	const short, long = "jobController: {podFailureBackOff: {initial: 1s, max: 4s}}", "jobController: {podFailureBackOff: {initial: 1h, max: 1h}}"
	limited := jobWith("backoffLimit: 4, activeDeadlineSeconds: 100,", "", "")
	restarting := strings.Replace(strings.Replace(limited, "Never", "OnFailure", 1), "100", "40", 1)
	for _, in := range []string{limited + clusterDocument(short), restarting + clusterDocument("kubelet: {crashLoop: {initial: 1s, max: 4s}}")} {
		status, out, stderr := onFile(t, in, "lint", "--do", "fail after 1s")
		assert.Equal(t, 0, status, out)
		assert.Equal(t, "1 Job checked, 0 files skipped.\n", stderr)
	}
	_, out, _ := onFile(t, limited+clusterDocument(long), "lint")
	assert.Contains(t, out, "= 4h0m0s, and the deadline is 1m40s")

	_, out, stderr := onFile(t, oddsJob+clusterDocument(long), "bounds", "--do", "fail after 5s")
	assert.Contains(t, out, "Latest end: 3h0m21s (exact)")
	assert.Empty(t, stderr)

	_, out, _ = onFile(t, oddsJob+clusterDocument(long), "choose", "--want", "0.5", "--do", "fail after 5s, succeed after 5s", "--runs", "10", "-o", "json")
	assert.Contains(t, out, `"limitDeadline": 3611`)
}
