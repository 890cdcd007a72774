package runcmd_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestRunWaitsForAFirstJobAfterTheDefaultDay(t *testing.T) {
	const manifest = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: c}, spec: {schedule: %q, jobTemplate: {spec:
  {backoffLimit: 1, template: {spec: {restartPolicy: Never, containers: [{name: main, image: x}]}}}}}}`
	const noJobs = "\n---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {count/jobs.batch: 0}}}"
	for name, c := range map[string]struct {
		schedule, do, more string
		status             int
		want               string
	}{
		"midnight":                {"0 0 * * *", "fail", "", cmdutil.ExitFailed, "created 1 Job."},
		"weekly":                  {"0 3 * * 1", "succeed after 1m", "", cmdutil.ExitComplete, "completed after 1m1s"},
		"yearly":                  {"@yearly", "fail", "", cmdutil.ExitFailed, "created 1 Job."},
		"first Job takes days":    {"0 3 * * 1", "succeed after 50h", "", cmdutil.ExitComplete, "completed after 50h0m1s"},
		"first Job is stuck":      {"0 3 * * 1", "hang", "", cmdutil.ExitBound, "is stuck"},
		"first Job is refused":    {"0 3 * * 1", "succeed", noJobs, cmdutil.ExitBound, "cannot create Jobs"},
		"no Job is ever due":      {"0 0 31 2 *", "fail", "", cmdutil.ExitComplete, "# 24h0m0s later"},
		"a Job is due on the day": {"0 3 * * *", "fail", "", cmdutil.ExitFailed, "# 24h0m0s later"},
	} {
		t.Run(name, func(t *testing.T) {
			status, stdout, stderr := clitest.RunProgram(t, []string{"--do", c.do}, fmt.Sprintf(manifest, c.schedule)+c.more)
			assert.Equal(t, c.status, status, stderr)
			assert.Contains(t, stdout+stderr, c.want)
		})
	}
}
