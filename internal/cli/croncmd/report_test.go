package croncmd_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestOccasionalFailures(t *testing.T) {
	flags := []string{"--for", "79m", "--do", "succeed after 1m..3m"}
	for _, limit := range []string{"", "failedJobsHistoryLimit: 0, "} {
		input := clitest.PayCronJob(limit, "activeDeadlineSeconds: 120, ")
		_, out, _ := cron(t, input, append(flags, "-o", "json")...)
		assert.NotContains(t, out, "trouble")
		var reports []struct {
			Results struct{ Failed int }
			Odd     []struct{ Job string }
		}
		require.NoError(t, json.Unmarshal([]byte(out), &reports))
		r := reports[0]
		require.Len(t, r.Odd, r.Results.Failed, "JSON keeps the whole list")

		_, out, _ = cron(t, input, flags...)
		assert.Equal(t, r.Results.Failed, strings.Count(out, "the Job failed"), "no slot is listed twice")
		assert.Contains(t, out, "\nLater unusual slots:\n")
		assert.Regexp(t, `The first failed Job, as of .*\n  Job `+r.Odd[0].Job+` failed .*\n.* activeDeadlineSeconds of 120`, out)
	}
	_, out, _ := cron(t, clitest.PayCronJob("", ""), flags...)
	assert.NotContains(t, out, "The first")
}

func TestLateFailureIsNotReplayed(t *testing.T) {
	_, out, _ := cron(t, clitest.PayCronJob("", "backoffLimit: 0, "), "--do", "0.005% fail")
	assert.Contains(t, out, "the Job failed")
	assert.NotContains(t, out, "The first")
}
