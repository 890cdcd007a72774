package runcmd_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// hourlyCronJob returns a CronJob with further fields in its own spec and in its Jobs' spec.
func hourlyCronJob(name, cron, job string) string {
	return "---\napiVersion: batch/v1\nkind: CronJob\nmetadata: {name: " + name + "}\nspec: {schedule: '@hourly', " + cron +
		" jobTemplate: {spec: {" + job + " template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}\n"
}

func TestRunNamesTheHistoryLimit(t *testing.T) {
	limit := regexp.MustCompile(`\w+HistoryLimit is \d+`)
	for _, c := range []struct{ cron, job, do, until, want string }{
		{"", "", "succeed after 5m", "6h30m", "successfulJobsHistoryLimit is 3"},
		{"", "", "succeed after 5m", "3h30m", ""},
		{"", "backoffLimit: 0,", "fail", "2h30m", "failedJobsHistoryLimit is 1"},
		{"successfulJobsHistoryLimit: 0, failedJobsHistoryLimit: 0,", "", "succeed", "1h30m", "successfulJobsHistoryLimit is 0"},
		{"", "ttlSecondsAfterFinished: 60,", "succeed", "6h30m", ""},
		{"", "ttlSecondsAfterFinished: 2400, backoffLimit: 0,", "fail", "2h30m", ""}, // the TTL deleted the first Job
	} {
		_, stdout, stderr := clitest.RunProgram(t, []string{"--until", c.until, "--do", c.do}, hourlyCronJob("a", c.cron, c.job))
		assert.Contains(t, stdout, "CronJob a created", stderr)
		assert.Equal(t, c.want, strings.Join(limit.FindAllString(stdout, -1), ", "), c)
	}
}

func TestRunNamesTheTTLOfACronJobsJobs(t *testing.T) {
	const ttl = "backoffLimit: 0, ttlSecondsAfterFinished: 600,"
	forty := ""
	for n := range 40 {
		forty += hourlyCronJob(fmt.Sprint("c", n), "", ttl)
	}
	for name, test := range map[string]struct{ manifest, do, until, want string }{
		"completed Jobs":      {manifest: hourlyCronJob("a", "", ttl), do: "succeed", until: "2h30m", want: "cronjob a"},
		"failed Jobs":         {manifest: hourlyCronJob("a", "", ttl), do: "fail", until: "1h30m", want: "cronjob a"},
		"one of two CronJobs": {manifest: hourlyCronJob("a", "", "") + hourlyCronJob("b", "", ttl), do: "succeed", until: "1h30m", want: "cronjob b"},
		"forty CronJobs":      {manifest: forty, do: "succeed", until: "1h30m", want: `(cronjob c\d+, ){9}cronjob c\d+ and 30 more`},
		"no Job has expired":  {manifest: hourlyCronJob("a", "", ttl), do: "succeed", until: "1h5m"},
		"a limit came first":  {manifest: hourlyCronJob("a", "successfulJobsHistoryLimit: 0,", ttl), do: "succeed", until: "2h30m"},
	} {
		t.Run(name, func(t *testing.T) {
			_, stdout, stderr := clitest.RunProgram(t, []string{"--until", test.until, "--do", test.do}, test.manifest)
			if test.want == "" {
				assert.Contains(t, stdout, "CronJob a created", stderr)
				assert.NotContains(t, stdout, "ttlSecondsAfterFinished")
				return
			}
			assert.Regexp(t, "\n# ttlSecondsAfterFinished has deleted finished Jobs of "+test.want+"\n", stdout)
			assert.Equal(t, 1, strings.Count(stdout, "ttlSecondsAfterFinished"))
		})
	}
}
