package cli

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A run says how a Job ended, and why, that is gone by its end.
func TestRunOfAnExpiredJob(t *testing.T) {
	status, stdout, _ := program(t, []string{"--do", `fail saying "oops"`, "--show", "jobs,logs,why"}, withTTL(good, 0))
	assert.Equal(t, exitFailed, status)
	assert.Contains(t, stdout, "later (seed 0)\n# job pi: Failed; deleted because its ttlSecondsAfterFinished expired\n")
	assert.Regexp(t, `\n# kubectl logs pi-[a-z0-9]{5}, before the pod was removed\noops\n`, stdout)
	assert.Regexp(t, `\n# Why job pi went as it did\n(.*\n)+.*spec.backoffLimit`, stdout)
}

// As an object, to a question and in a picture such a Job is there, too.
func TestOutputsOfAnExpiredJob(t *testing.T) {
	_, stdout, _ := program(t, []string{"--do", "fail", "-o", "json"}, withTTL(good, 0))
	var end struct{ Objects, Removed []struct{ Kind string } }
	require.NoError(t, json.Unmarshal([]byte(stdout), &end))
	assert.Equal(t, []struct{ Kind string }{{"Job"}, {"Pod"}}, end.Removed)
	assert.NotNil(t, end.Objects, "an empty list, and not null")

	require.NoError(t, os.WriteFile("end.json", []byte(stdout), 0o600))
	status, stdout, _ := invoke("timeline", "end.json")
	assert.Zero(t, status)
	assert.Contains(t, stdout, "The Job failed, because it had no retries left")

	status, stdout, stderr := program(t, []string{"--do", "fail", "--", "kubectl", "get", "job", "pi"}, withTTL(good, 0))
	assert.Equal(t, exitFailed, status)
	assert.Empty(t, stdout)
	assert.Equal(t, "Warning: job pi: Failed; deleted because its ttlSecondsAfterFinished expired\nError from server (NotFound): jobs.batch \"pi\" not found\n", stderr)
}

// expect and why are about such a Job, too; other commands say why it is not there.
func TestStoryOfAnExpiredJob(t *testing.T) {
	inDirectory(t, withTTL(good, 0))
	require.NoError(t, os.WriteFile("a.story", []byte(`do fail
apply -f in.yaml
run
expect job/pi status=Failed reason=BackoffLimitExceeded pods=1 restarts=0 duration<1m
expect status=Failed
why job/pi
show job/pi status
----
job/pi: its ttlSecondsAfterFinished has removed it
`), 0o600))
	status, stdout, _ := invoke("play", "a.story")
	assert.Zero(t, status, stdout)
}
