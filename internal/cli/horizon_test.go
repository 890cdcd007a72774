package cli

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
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
		"midnight":                {"0 0 * * *", "fail", "", exitFailed, "created 1 Job."},
		"weekly":                  {"0 3 * * 1", "succeed after 1m", "", exitComplete, "completed after 1m1s"},
		"yearly":                  {"@yearly", "fail", "", exitFailed, "created 1 Job."},
		"first Job takes days":    {"0 3 * * 1", "succeed after 50h", "", exitComplete, "completed after 50h0m1s"},
		"first Job is stuck":      {"0 3 * * 1", "hang", "", exitBound, "is stuck"},
		"first Job is refused":    {"0 3 * * 1", "succeed", noJobs, exitBound, "cannot create Jobs"},
		"no Job is ever due":      {"0 0 31 2 *", "fail", "", exitComplete, "# 24h0m0s later"},
		"a Job is due on the day": {"0 3 * * *", "fail", "", exitFailed, "# 24h0m0s later"},
	} {
		t.Run(name, func(t *testing.T) {
			status, stdout, stderr := program(t, []string{"--do", c.do}, fmt.Sprintf(manifest, c.schedule)+c.more)
			assert.Equal(t, c.status, status, stderr)
			assert.Contains(t, stdout+stderr, c.want)
		})
	}
}
