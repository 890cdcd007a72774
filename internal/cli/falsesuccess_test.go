package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// stopsWith returns a Workload, to append to a manifest, whose containers exit with the code soon after SIGTERM.
func stopsWith(code string) string {
	return "\n---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: {do: succeed, after: 10m, onTerm: {after: 25s, exitCode: " + code + "}}}]}\n"
}

// Either field lets a drain complete a Job whose program exits with 0 on SIGTERM.
func TestAdviceToWaitForADeletedPodStatesItsCondition(t *testing.T) {
	const condition = `[^:]* safe only if exit code 0 always means that the work is done\.`
	plain, noRetry := clitest.PayJob(""), clitest.PayJob("backoffLimit: 0,")
	for name, c := range map[string]struct {
		input, args string
		advice      string // a regular expression that the condition must follow
	}{
		"an overlap":                {plain + stopsWith("0"), "run --case drain@1m", "podReplacementPolicy: Failed prevents that"},
		"an overlap with code 143":  {plain + stopsWith("143"), "run --case drain@1m", "podReplacementPolicy: Failed prevents that"},
		"a success that is counted": {noRetry + stopsWith("0"), "run --case drain@1m", "With podReplacementPolicy: Failed"},
		"general advice":            {plain, "whatif --only drain", "See podReplacementPolicy"},
		"a proposed replacement":    {plain, "whatif --only drain --all", "Change: spec.podReplacementPolicy: Failed Cost:"},
		"a finding":                 {plain, "whatif --only drain --require once -o github", "Change: spec.podReplacementPolicy: Failed. Cost:"},
		"a diff":                    {plain, "whatif --only drain --require once -o diff", "podReplacementPolicy: Failed.* Cost:"},
		"a proposed policy":         {noRetry, "whatif --only drain", "Change: spec.podFailurePolicy: .*? Cost:"},
		"a chosen policy":           {plain + stopsWith("143"), "choose --want 0.9 --runs 100 --preempt-every 1h", "unless a podFailurePolicy ignores it"},
	} {
		t.Run(name, func(t *testing.T) {
			_, stdout, stderr := clitest.OnFile(t, c.input, strings.Fields(c.args)...)
			assert.Regexp(t, c.advice+condition, strings.Join(strings.Fields(stdout+stderr), " "))
		})
	}
}

func TestCronSaysIfItCountsUnfinishedWork(t *testing.T) {
	for code, wantNote := range map[string]bool{"0": true, "143": false} {
		input := clitest.PayCronJob("", "") + stopsWith(code)
		status, _, stderr := clitest.OnFile(t, input, "cron", "--for", "1h", "--preempt-every", "1h")
		assert.Zero(t, status, stderr)
		assert.Equal(t, wantNote, strings.Contains(stderr, "may count unfinished work as complete"), stderr)
	}
}
