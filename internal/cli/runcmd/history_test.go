package runcmd_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestRunNamesTheHistoryLimit(t *testing.T) {
	limit := regexp.MustCompile(`\w+HistoryLimit is \d+`)
	for _, c := range []struct{ cron, job, do, until, want string }{
		{"", "", "succeed after 5m", "6h30m", "successfulJobsHistoryLimit is 3"},
		{"", "", "succeed after 5m", "3h30m", ""},
		{"", "backoffLimit: 0,", "fail", "2h30m", "failedJobsHistoryLimit is 1"},
		{"successfulJobsHistoryLimit: 0, failedJobsHistoryLimit: 0,", "", "succeed", "1h30m", "successfulJobsHistoryLimit is 0"},
		{"", "ttlSecondsAfterFinished: 60,", "succeed", "6h30m", ""},
	} {
		manifest := "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: a}\nspec: {schedule: '@hourly', " + c.cron +
			" jobTemplate: {spec: {" + c.job + " template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}"
		_, stdout, stderr := clitest.RunProgram(t, []string{"--until", c.until, "--do", c.do}, manifest)
		assert.Contains(t, stdout, "CronJob a created", stderr)
		assert.Equal(t, c.want, strings.Join(limit.FindAllString(stdout, -1), ", "), c)
	}
}
