package exportcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestLearnCountsMissingJobs(t *testing.T) {
	nameOn := func(day int) string { return fmt.Sprint("pay-", 29453760+day*24*60) }
	jobOn := func(day int, status string) string {
		return fmt.Sprintf("---\nkind: Job\nmetadata: {name: %s}\nstatus: {%s}\n", nameOn(day), status)
	}
	podOn := func(day, exitCode int, status string) string {
		return fmt.Sprintf(`---
kind: Pod
metadata: {name: %s-a, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: %[1]s, controller: true}]}
spec: {restartPolicy: Never, containers: [{name: main}]}
status: {%s, containerStatuses: [{name: main, state: {terminated: {exitCode: %d}}}]}
`, nameOn(day), status, exitCode)
	}
	const (
		complete  = "succeeded: 1, conditions: [{type: Complete, status: 'True'}]"
		failed    = "failed: 1, conditions: [{type: Failed, status: 'True'}]"
		succeeded = "phase: Succeeded"
	)
	disrupted := func(status string) string {
		return "phase: Failed, conditions: [{type: DisruptionTarget, reason: TerminationByKubelet, status: '" + status + "'}]"
	}
	// Each case adds to one failed Job without pods, and one completed Job.
	base := jobOn(100, failed) + jobOn(101, complete) + podOn(101, 0, succeeded)
	for name, c := range map[string]struct {
		more             string
		missing, sampled int
		isBiased         bool
	}{
		"the same snapshot":      {more: base, missing: 1, sampled: 2},
		"an earlier snapshot":    {more: jobOn(101, "active: 1"), missing: 1, sampled: 2},
		"completed without pods": {more: jobOn(102, complete), missing: 1, sampled: 3},
		"a pod without its Job":  {more: podOn(102, 0, succeeded), missing: 1, sampled: 3},
		"unfinished":             {more: jobOn(102, "active: 1, succeeded: 1") + podOn(102, 0, succeeded), missing: 1, sampled: 2},
		"failed with its pod":    {more: jobOn(102, failed) + podOn(102, 1, "phase: Failed"), missing: 1, sampled: 2},
		"evicted":                {more: jobOn(102, failed) + podOn(102, 137, "phase: Failed, reason: Evicted"), missing: 2, sampled: 3},
		"disrupted":              {more: jobOn(102, failed) + podOn(102, 137, disrupted("True")), missing: 2, sampled: 3},
		"no longer disrupted":    {more: jobOn(102, failed) + podOn(102, 1, disrupted("False")), missing: 1, sampled: 2},
		"history limits":         {more: jobOn(0, failed), missing: 2, sampled: 3, isBiased: true},
	} {
		t.Run(name, func(t *testing.T) {
			status, out, stderr := clitest.OnFile(t, base+c.more, "learn")
			require.Zero(t, status, stderr)
			assert.Contains(t, out, fmt.Sprintf("missingRuns: %d\n  sampledJobs: %d\n", c.missing, c.sampled))
			assert.Equal(t, c.isBiased, strings.Contains(stderr, "history limits"), stderr)
		})
	}
}
