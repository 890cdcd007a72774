package forecast_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/forecast"
)

// This file tests recordings of real autoscalers and queues. A README beside the files names the versions.

// recording returns a JSON file in testdata, and the options to read it at a time of the day on which it was recorded.
func recording(t *testing.T, name, now string) (forecast.Options, string) {
	t.Helper()
	data, err := os.ReadFile("testdata/" + name + ".json")
	require.NoError(t, err)
	present, err := time.Parse(time.RFC3339, "2027-01-04T"+now+"Z")
	require.NoError(t, err)
	return forecast.Options{Now: present}, string(data)
}

func TestRecordedWaitsAreHeldUpOrStuck(t *testing.T) {
	const refusalForClaim = "the autoscaler reported FailedScheduling: Failed to schedule pod, failed to validate pvc"
	for name, test := range map[string]struct {
		file, now string
		mayPass   bool
		want      string
	}{
		"Replace ends each run":          {file: "replaced", now: "15:15:28", want: "is stuck"},
		"a deadline ends each run":       {file: "short-deadline", now: "16:00:37", want: "is stuck"},
		"a resumed CronJob":              {file: "resumed", now: "16:02:57", mayPass: true},
		"an earlier run was queued":      {file: "queued-first", now: "16:51:30", mayPass: true},
		"a manual run gets a node":       {file: "manual-run", now: "16:51:14", mayPass: true, want: "Job manual/byhand is held up"},
		"another node is consolidated":   {file: "consolidating", now: "15:40:17", mayPass: true, want: "1m19s ago. Its latest announcement is Nominated"},
		"the node never joins":           {file: "never-joins", now: "15:36:42", want: "first announced a node for pod work-bf5dd 17m52s ago"},
		"a volume is being provisioned":  {file: "unbound", now: "15:38:47", mayPass: true, want: refusalForClaim},
		"the claim is never bound":       {file: "unbound", now: "15:43:18", want: refusalForClaim},
		"the claim has been bound":       {file: "claim-bound", now: "15:58:03", mayPass: true, want: refusalForClaim},
		"no pool has the label":          {file: "misspelled-pool", now: "15:38:30", want: "pool In [bacth] not in pool In [batch]"},
		"a quota has room for some pods": {file: "some-fit", now: "15:08:49", want: "If nothing changes, the Job fails"},
	} {
		t.Run(name, func(t *testing.T) {
			o, input := recording(t, "scaling/"+test.file, test.now)
			assert.Contains(t, checkObstacle(t, o, input, test.mayPass), test.want)
		})
	}
}

func TestLongRefusalOfANodeKeepsItsReason(t *testing.T) {
	o, input := recording(t, "scaling/too-large", "15:41:00")
	text := strings.Join(read(t, o, input).Jobs[0].Explanation, "\n")
	assert.Contains(t, text, "The autoscaler reported FailedScheduling: Failed to schedule pod, no instance type has enough resources")
	assert.Equal(t, 1, strings.Count(text, "has enough resources"))
}

func TestRecordedJobsOfKueue(t *testing.T) {
	const showWorkload = "Next: kubectl describe workloads.kueue.x-k8s.io -l kueue.x-k8s.io/job-uid="
	for file, test := range map[string]struct {
		now       string
		want, not string // regular expressions
	}{
		"no-event": {now: "16:22:05", want: "in queue taem. No event .*\n" + showWorkload + "d62a800a-bbad-49b1-a323-e3977fea934e -n lab\n", not: "localqueue"},
		"nightly":  {now: "16:22:05", want: "starts its next Job at 2027-01-05 16:22:00 .* if its current Job has finished by then", not: "skips"},
		"no-node":  {now: "16:22:27", want: "PodsReady timeout .*\n.*deleted pod train-n5xjt .* didn't match Pod's node affinity/selector", not: "stuck"},
		"refused":  {now: "16:24:42", want: "deactivated .*\nBefore it was suspended, .* exceeded quota: team", not: "stuck"},
		// The first pod lacked a Secret, and the second pod ran until it was preempted.
		"preempted":   {now: "16:24:02", want: "Stopped: Preempted", not: "secret|deleted pod"},
		"deactivated": {now: "16:53:44", want: "2 CronJobs are on schedule: kq-daily-dead/backup .*cleanup", not: "skips"},
		// The manual says that a forecast ignores Kueue's limit on the run time.
		"time-limit": {now: "16:22:05", want: "the Job completes at 16:24:14", not: "Kueue"},
	} {
		t.Run(file, func(t *testing.T) {
			o, input := recording(t, "kueue/"+file, test.now)
			text := read(t, o, input).String()
			assert.Regexp(t, test.want, text)
			assert.NotRegexp(t, test.not, text)
		})
	}
}
