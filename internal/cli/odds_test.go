package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim/sweep"
)

const oddsJob = `
apiVersion: batch/v1
kind: Job
metadata: {name: odds}
spec:
  backoffLimit: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "busybox:1"}]
`

// onFile runs a command on in.yaml with that content.
func onFile(t *testing.T, content string, args ...string) (status int, stdout, stderr string) {
	t.Helper()
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("in.yaml", []byte(content), 0o600))
	return invoke(append(args, "in.yaml")...)
}

func TestChooseRefusesAnAssumedWorkload(t *testing.T) {
	status, out, stderr := onFile(t, oddsJob, "choose", "--want", "0.99")
	assert.Equal(t, 2, status)
	assert.Empty(t, out)
	assert.Contains(t, stderr, "no advice without knowing how long container main of job odds runs")

	status, _, _ = onFile(t, strings.Replace(oddsJob, "name: main,", `name: main, command: [sleep, "60"],`, 1), "choose", "--want", "0.99")
	assert.Equal(t, 0, status)
}

func TestLastAttemptWarning(t *testing.T) {
	onFailure := strings.Replace(oddsJob, "Never", "OnFailure", 1)
	for run, warns := range map[string]bool{
		"fail x3 after 1s, succeed after 1s": true, "fail x3 after 1s, succeed after 2s": false, "fail x2 after 1s, succeed after 1s": false,
	} {
		_, _, stderr := onFile(t, onFailure, "sweep", "--runs", "1", "--do", run)
		assert.Equal(t, warns, strings.Contains(stderr, "depends on the kubelet's timing"), run)
	}
}

func TestChooseOffersAPolicyForSpotNodes(t *testing.T) {
	status, out, _ := onFile(t, oddsJob, "choose", "--want", "0.9", "--runs", "200", "--do", "succeed after 6h", "--preempt-every", "4h")
	assert.Equal(t, 0, status)
	assert.Regexp(t, `(?s)^With backoffLimit: (9|1\d),.*backoffLimit: 0\n.*action: Ignore`, out)
}

func TestStuckRunsNameTheirCause(t *testing.T) {
	for _, args := range [][]string{{"sweep"}, {"choose", "--want", "0.5"}} {
		_, out, stderr := onFile(t, oddsJob, append(args, "--runs", "5", "--do", "succeed", "--missing", "serviceaccount/default")...)
		assert.Contains(t, out+stderr, "FailedCreate", args[0])
	}
}

func TestCronReportsAPileUp(t *testing.T) {
	slow.Test(t)
	allow := strings.Replace(nightly, "Forbid", "Allow", 1)
	for cause, flags := range map[string][]string{"busybox:1": {"--do", "imageCannotBePulled"}, "serviceaccount": {"--missing", "serviceaccount/default"}} {
		status, out, stderr := cron(t, allow, flags...)
		assert.Equal(t, 0, status)
		assert.Contains(t, stderr, "the Jobs of cronjob nightly pile up and never finish")
		assert.Contains(t, stderr, cause)
		assert.Contains(t, out, "and 0 Jobs complete")
	}
}

// The last workload makes the fast path give up in the middle.
func TestCronIsTheSameWithBothEngines(t *testing.T) {
	two := nightly + "---" + strings.Replace(nightly, "{name: nightly}", "{name: other}", 1)
	for _, run := range []string{"70% succeed after 1h..40h else fail after 1m", "90% succeed after 1h else commandNotFound x"} {
		_, fast, _ := cron(t, two, "--do", run, "--for", "2000h", "-o", "wide")
		_, full, _ := cron(t, two, "--do", run, "--for", "2000h", "-o", "wide", "--engine", "full")
		assert.Contains(t, full, "Run, Complete")
		assert.Equal(t, full, fast)
	}
}

// Advice that is learned from 30 runs must hold for the true workload in 90% of the samples.
func TestLearnedAdviceHolds(t *testing.T) {
	slow.Test(t)
	const truth, samples = "97% succeed after exponential 10m else fail after 1m", 200
	t.Chdir(t.TempDir())
	keepAll := "Forbid\n  successfulJobsHistoryLimit: 30\n  failedJobsHistoryLimit: 30"
	manifest := strings.NewReplacer("Forbid", keepAll, "      template:", "      backoffLimit: 0\n      template:").Replace(nightly)
	require.NoError(t, os.WriteFile("in.yaml", []byte(manifest), 0o600))
	output := func(args ...string) []byte {
		status, out, stderr := invoke(args...)
		require.LessOrEqual(t, status, 1, stderr)
		return []byte(out)
	}
	held := 0
	for seed := range samples {
		_, pods, _ := invoke("run", "in.yaml", "--do", truth, "--until", "720h", "--seed", fmt.Sprint(seed), "--", "kubectl", "get", "pods", "-o", "json")
		require.NoError(t, os.WriteFile("pods.json", []byte(pods), 0o600))
		require.NoError(t, os.WriteFile("learned.yaml", output("learn", "pods.json"), 0o600))
		var c sweep.Choice
		require.NoError(t, json.Unmarshal(output("choose", "in.yaml", "--want", "0.99", "--workload", "learned.yaml", "-o", "json"), &c))
		require.True(t, c.Reached && c.ObservedRuns == 30, "seed %d", seed)
		r, err := sweep.ReadResult("sweep", output("sweep", "in.yaml", "--do", truth, "--runs", "10000", "-o", "json",
			"--set", fmt.Sprint("backoffLimit=", c.Limit), "--set", fmt.Sprint("activeDeadlineSeconds=", c.Deadline)))
		require.NoError(t, err)
		if r.Points[0].Odds.Low >= 0.99 {
			held++
		}
	}
	t.Logf("the advice held in %d of %d samples", held, samples)
	assert.GreaterOrEqual(t, held, samples*9/10)
}

// The first lines must hold for the limit and the deadline together.
func TestChooseAllowsForItsOwnDeadline(t *testing.T) {
	// The longest run has nine pods of 2m each, and 1350s of back-off.
	_, out, _ := onFile(t, oddsJob, "choose", "--want", "0.999999", "--do", "80% succeed after 1m..2m else fail after 1m..2m")
	assert.Contains(t, out, "With backoffLimit: 8, the Job completes at least 99.9999% of the time.\nSet these")
	assert.Contains(t, out, "The deadline covers the longest possible run, plus 27s")
	var deadline int
	_, after, _ := strings.Cut(out, "activeDeadlineSeconds:")
	_, err := fmt.Sscan(after, &deadline)
	require.NoError(t, err)
	assert.Greater(t, deadline, 9*120+1350+27)
	assert.NotContains(t, out, "shorter")

	_, out, _ = onFile(t, oddsJob, "choose", "--want", "0.999999", "--do", "80% succeed after exponential 1h else fail")
	assert.Contains(t, out, "With backoffLimit: 8, the Job completes at least 99.9999% of the time.\nSet these")
	assert.Contains(t, out, "The deadline covers the longest possible run")
}

func TestChooseSaysWhyNoLimitIsEnough(t *testing.T) {
	policy := strings.Replace(oddsJob, "backoffLimit: 3", "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]}", 1)
	status, out, _ := onFile(t, policy, "choose", "--want", "0.99", "--do", "80% succeed after 1m else exit 42")
	assert.Equal(t, exitFailed, status)
	assert.Contains(t, out, "with 100, the Job completes 80% of the time.")
	assert.Contains(t, out, "The podFailurePolicy failed the Job in ")
}
