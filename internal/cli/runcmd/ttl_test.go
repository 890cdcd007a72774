package runcmd_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// jobsim run shows a Job's outcome, logs and controller decisions even after ttlSecondsAfterFinished has deleted the
// Job.
func TestRunOfAnExpiredJob(t *testing.T) {
	status, stdout, _ := clitest.RunProgram(t, []string{"--do", `fail saying "oops"`, "--show", "jobs,logs,why"}, clitest.WithTTL(clitest.GoodJob, 0))
	assert.Equal(t, cmdutil.ExitFailed, status)
	assert.Contains(t, stdout, "later (seed 0)\n# job pi: Failed; deleted because its ttlSecondsAfterFinished expired\n")
	assert.Regexp(t, `\n# kubectl logs pi-[a-z0-9]{5}, before the pod was removed\noops\n`, stdout)
	assert.Regexp(t, `\n# Decisions about job pi\n(.*\n)+.*spec.backoffLimit`, stdout)
}

// A Job that was deleted by its TTL still appears in the JSON output and in the timeline. kubectl get reports NotFound,
// with a warning that explains the deletion.
func TestOutputsOfAnExpiredJob(t *testing.T) {
	_, stdout, _ := clitest.RunProgram(t, []string{"--do", "fail", "-o", "json"}, clitest.WithTTL(clitest.GoodJob, 0))
	var end struct{ Objects, Removed []struct{ Kind string } }
	require.NoError(t, json.Unmarshal([]byte(stdout), &end))
	assert.Equal(t, []struct{ Kind string }{{"Job"}, {"Pod"}}, end.Removed)
	assert.NotNil(t, end.Objects, "an empty list, and not null")

	require.NoError(t, os.WriteFile("end.json", []byte(stdout), 0o600))
	status, stdout, _ := clitest.Invoke("timeline", "end.json")
	assert.Zero(t, status)
	assert.Contains(t, stdout, "The Job failed, because it had no retries left")

	status, stdout, stderr := clitest.RunProgram(t, []string{"--do", "fail", "--", "kubectl", "get", "job", "pi"}, clitest.WithTTL(clitest.GoodJob, 0))
	assert.Equal(t, cmdutil.ExitFailed, status)
	assert.Empty(t, stdout)
	assert.Equal(t, "Warning: job pi: Failed; deleted because its ttlSecondsAfterFinished expired\nError from server (NotFound): jobs.batch \"pi\" not found\n", stderr)
}

// The story commands "expect" and "why" still work on a Job that was deleted by its TTL. "show" explains why the Job is
// gone.
func TestStoryOfAnExpiredJob(t *testing.T) {
	clitest.InDirectory(t, clitest.WithTTL(clitest.GoodJob, 0))
	require.NoError(t, os.WriteFile("a.story", []byte(`do fail
apply -f in.yaml
run
expect job/pi status=Failed reason=BackoffLimitExceeded pods=1 restarts=0 duration<1m
expect status=Failed
why job/pi
show job/pi status
----
job/pi: the Job was deleted because its ttlSecondsAfterFinished expired
`), 0o600))
	status, stdout, _ := clitest.Invoke("play", "a.story")
	assert.Zero(t, status, stdout)
}

// By default, a run ends when the Job finishes. With --until, it continues until that time or until the TTL deletes the
// Job, whichever comes first.
func TestTTL(t *testing.T) {
	for _, test := range []struct {
		flags []string
		want  string
	}{
		{nil, "pi     Complete   1/1           6s         6s"},
		{[]string{"--until=65s"}, "pi     Complete   1/1           6s         65s"},
		{[]string{"--until=2m"}, "# 1m6s later (seed 0)\n# job pi: Complete; deleted because its ttlSecondsAfterFinished expired\n\n$ kubectl get jobs\n"},
	} {
		status, stdout, _ := clitest.RunProgram(t, append(test.flags, "--show=jobs"), clitest.WithTTL(clitest.GoodJob, 60))
		assert.Zero(t, status)
		assert.Contains(t, stdout, test.want, test.flags)
	}
}
