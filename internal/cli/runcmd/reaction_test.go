package runcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// A Job is not stuck while a lagging controller, or the collector of a removed node's pods, has yet to act.
func TestAJobThatAwaitsAReactionIsNotStuck(t *testing.T) {
	cronJob := func(schedule, jobSpec, podSpec string) string {
		const format = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: %q,
  jobTemplate: {spec: {%s template: {spec: {%s restartPolicy: Never, containers: [{name: main, image: app}]}}}}}}
`
		return fmt.Sprintf(format, schedule, jobSpec, podSpec)
	}
	const ignore = "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},"
	hourly, nightly := cronJob("0 * * * *", "", ""), cronJob("0 0 * * *", "", "")
	lag := clitest.ClusterDocument("watchLag: {job-controller: 2s}")
	removed := clitest.ClusterDocument("nodes: [{name: a}, {name: b}], steps: [{at: 24h5m, removeNode: a}]")
	for name, c := range map[string]struct {
		input, command, do string
		wantStatus         int
		want               string
	}{
		"lag at the end":        {input: hourly + lag, command: "run", do: "succeed after 59m57s", want: "completed"},
		"lag at the end, cron":  {input: hourly + lag, command: "cron --for 2h", do: "succeed after 59m57s", want: "1 Unfinished"},
		"lag at the start":      {input: nightly + lag, command: "run", do: "succeed after 10m", want: "completed"},
		"removed node":          {input: nightly + removed, command: "run", do: "succeed after 10m", want: "completed"},
		"hang":                  {input: nightly, command: "run", do: "hang", wantStatus: 3, want: "24h0m2s"},
		"lag and missing image": {input: nightly + lag, command: "run", do: "imageCannotBePulled", wantStatus: 3, want: "is stuck"},
		"pinned, with a policy": {
			input:   cronJob("0 0 * * *", ignore, "nodeName: a,") + removed,
			command: "run", do: "succeed after 10m", wantStatus: 3, want: "is stuck",
		},
		"pinned, with a huge limit": {
			input:   cronJob("0 0 * * *", "backoffLimit: 2147483647,", "nodeName: a,") + removed,
			command: "run", do: "succeed after 10m", wantStatus: 3, want: "is stuck",
		},
		"pinned, with a small limit": {
			input:   cronJob("0 0 * * *", "backoffLimit: 2,", "nodeName: a,") + removed,
			command: "run", do: "succeed after 10m", wantStatus: 1, want: "BackoffLimitExceeded",
		},
		"pinned, with a policy that counts": {
			input:   cronJob("0 0 * * *", strings.Replace(ignore, "Ignore", "Count", 1), "nodeName: a,") + removed,
			command: "run", do: "succeed after 10m", wantStatus: 1, want: "BackoffLimitExceeded",
		},
		"pinned, with a limit per index": {
			input:   cronJob("0 0 * * *", "completionMode: Indexed, completions: 1, backoffLimitPerIndex: 1,", "nodeName: a,") + removed,
			command: "run", do: "succeed after 10m", wantStatus: 1, want: "FailedIndexes",
		},
		"hang under count/pods": {
			input:   clitest.JobWith("parallelism: 4, backoffLimit: 0,", "", "") + clitest.QuotaDocument("default", "count/pods: 3"),
			command: "run", do: "hang", wantStatus: 3, want: "exceeded quota",
		},
	} {
		t.Run(name, func(t *testing.T) {
			status, stdout, stderr := clitest.OnFile(t, c.input, append(strings.Fields(c.command), "--do", c.do)...)
			assert.Equal(t, c.wantStatus, status, stdout+stderr)
			assert.Contains(t, stdout+stderr, c.want)
			if c.wantStatus != 3 {
				assert.NotContains(t, stdout+stderr, "stuck")
			}
		})
	}

	_, withLag, _ := clitest.OnFile(t, hourly+lag, "whatif", "--only", "drain")
	assert.Contains(t, withLag, "It completes despite a drain.")
	assert.NotContains(t, withLag, "but not with")
}
