package oddscmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/sim/sweep"
)

var disruptions = []string{"preempted", "evicted", "drained", "deleted"}

const (
	ignoresDisruptions = "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}, "
	policyAdvice       = "unless a podFailurePolicy ignores it"
)

func TestChooseProposesToIgnoreDisruptionTarget(t *testing.T) {
	plain := clitest.PayJob("")
	for name, c := range map[string]struct {
		input, flags string
		isProposed   bool
	}{
		"preempted":          {input: plain + doing("30% preempted after 10m, succeed after 1h"), isProposed: true},
		"evicted":            {input: plain + doing("30% evicted after 10m, succeed after 1h"), isProposed: true},
		"drained":            {input: plain + doing("30% drained after 10m, succeed after 1h"), isProposed: true},
		"a later attempt":    {input: plain + doing("fail after 1m, drained after 10m, succeed after 1h"), isProposed: true},
		"a failure rate":     {input: plain + doing("30% drained after 10m, succeed after 1h"), flags: "--set failure=5%", isProposed: true},
		"a CronJob":          {input: cronJob("0 2 * * *", "Forbid") + doing("30% drained after 10m, succeed after 1h"), isProposed: true},
		"deleted":            {input: plain + doing("30% deleted after 10m, succeed after 1h")},
		"no disruption":      {input: plain + doing("30% fail after 10m else succeed after 1h")},
		"OnFailure":          {input: onFailure(plain) + doing("30% drained after 10m, succeed after 1h")},
		"a policy already":   {input: clitest.PayJob(ignoresDisruptions) + doing("30% drained after 10m, succeed after 1h")},
		"no success":         {input: plain + doing("drained after 10m"), flags: "--max-limit 1"},
		"another Job's rule": {input: plain + rules("{job: other, run: drained}, {run: '30% fail after 10m else succeed after 1h'}")},
	} {
		_, stdout, stderr := clitest.OnFile(t, c.input, strings.Fields("choose --want 0.9 --runs 200 "+c.flags)...)
		require.Contains(t, stdout, "backoffLimit", stderr)
		assert.Equal(t, c.isProposed, strings.Contains(stdout, policyAdvice), name)
		assert.Equal(t, c.isProposed, strings.Contains(stdout, "type: DisruptionTarget"), name)
	}
}

func TestTheProposedPolicyReachesTheTarget(t *testing.T) {
	for _, line := range []string{
		"30% preempted after 10m, succeed after 1h",
		"50% evicted after 10m, 10% fail after 1m, succeed after 1h",
		"50% drained after 10m, 20% deleted after 1m, succeed after 1h",
	} {
		_, stdout, stderr := clitest.OnFile(t, clitest.PayJob("")+doing(line), "choose", "--want", "0.99")
		blocks := pasteBlock.FindAllString(stdout, -1)
		require.Len(t, blocks, 2, stdout+stderr)
		pasted := "apiVersion: batch/v1\nkind: Job\nmetadata: {name: pay}\nspec:\n" + blocks[1] + "  " + clitest.PayPod + "\n"
		_, stdout, stderr = clitest.OnFile(t, pasted+doing(line), "sweep", "--runs", "4000", "--seed", "1", "-o", "json")
		r, err := sweep.ReadResult(line, []byte(stdout))
		require.NoError(t, err, stderr)
		assert.GreaterOrEqual(t, r.Points[0].Odds.P, 0.99, line)
	}
}

func TestBothEnginesAgreeOnDisruptions(t *testing.T) {
	const (
		line   = " after 20s..2m, succeed after 3m"
		budget = "---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b}, spec: {minAvailable: 1, selector: {}}}\n"
		sweeps = "sweep --runs 50 -o json"
	)
	for name, c := range map[string]struct {
		input, command string
		line           string // follows the disruption's keyword
	}{
		"a budget":                       {input: clitest.PayJob("") + budget, command: sweeps, line: line},
		"a budget and a failure rate":    {input: clitest.PayJob("") + budget, command: sweeps + " --set failure=10%", line: line},
		"a budget and a CronJob":         {input: clitest.PayCronJob("", "backoffLimit: 0, ") + budget, command: "cron --for 2h", line: line},
		"a budget, a CronJob, a quota":   {input: clitest.PayCronJob("", "backoffLimit: 0, ") + budget + clitest.QuotaDocument("default", "pods: 9"), command: "cron --for 2h", line: line},
		"a critical pod":                 {input: clitest.JobWith("", "priorityClassName: system-node-critical,", ""), command: sweeps, line: line},
		"a rule for DisruptionTarget":    {input: clitest.PayJob(ignoresDisruptions + "backoffLimit: 1, completions: 4, parallelism: 2, "), command: sweeps, line: line},
		"a disruption at a sync":         {input: clitest.PayJob("backoffLimit: 1, completions: 4, parallelism: 2, "), command: sweeps, line: " after 1s, succeed after 3m"},
		"no grace period":                {input: clitest.JobWith("backoffLimit: 1,", "terminationGracePeriodSeconds: 0,", ""), command: sweeps, line: line},
		"a trap and a failure rate":      {input: clitest.JobWith("", "", `command: [sh, -c, "trap 'sleep 9; exit 0' TERM; sleep 600 & wait"],`), command: sweeps + " --set failure=10%", line: line},
		"work within the cloud's notice": {input: clitest.JobWith("", "nodeSelector: {eks.amazonaws.com/capacityType: SPOT},", `command: [sh, -c, "trap '' TERM; sleep 600"],`), command: sweeps, line: line},
	} {
		for _, word := range disruptions {
			outputOf := func(engine string) (int, string) {
				status, stdout, _ := clitest.OnFile(t, c.input, append(strings.Fields(c.command), "--do", "30% "+word+c.line, "--engine", engine)...)
				return status, stdout
			}
			wantStatus, want := outputOf("full")
			status, got := outputOf("auto")
			assert.Equal(t, want, got, "%s, %s", name, word)
			assert.Equal(t, wantStatus, status, "%s, %s", name, word)
			assert.Equal(t, name == "a critical pod" && word == "evicted", status != 0, "%s, %s", name, word)
		}
	}
}

// The next Job replaces every other run after an hour, with or without the policy.
func TestTheProposedPolicyAllowsForReplace(t *testing.T) {
	for success, isProposed := range map[string]bool{"succeed after 10m": true, "succeed after 2h": false} {
		input := cronJob("0 0,1 * * *", "Replace") + doing("30% drained after 1m, 20% fail after 1m, "+success)
		_, stdout, stderr := clitest.OnFile(t, input, "choose", "--want", "0.9", "--runs", "200")
		require.Contains(t, stdout, "backoffLimit", stderr)
		assert.Equal(t, isProposed, strings.Contains(stdout, "type: DisruptionTarget"), stdout)
	}
}
