package oddscmd_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// exportJob returns a Job whose init container works for 50 minutes. Its regular container follows the rule's run.
func exportJob(spec, run string) string {
	return clitest.JobWith(spec, "initContainers: [{name: extract, image: extract}],", "") +
		"\n---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{container: extract, run: succeed after 50m}, {run: " + run + "}]}"
}

func TestRunAndBothEnginesGiveTheSameWaste(t *testing.T) {
	const crash = "oomKilled after 100m, succeed after 4h checkpoint 30m"
	for name, test := range map[string]struct {
		spec, run string
		flags     []string
		want      time.Duration
	}{
		"a success":    {run: "succeed after 1m"},
		"one failure":  {run: `"fail after 10s, succeed after 2m"`, want: 50*time.Minute + 10*time.Second},
		"two failures": {run: `"fail after 1m x2, succeed after 1m"`, want: 102 * time.Minute},
		"a preemption": {run: `"preempted after 1m, succeed after 2m"`, want: 51 * time.Minute},
		"the deadline": {spec: "activeDeadlineSeconds: 3600,", run: "hang", want: time.Hour},
		// The init container takes no checkpoint from the regular container, so it loses all 50 minutes.
		"a crash with checkpoints":  {run: `"` + crash + `"`, want: time.Hour},
		"the same as --do":          {run: "{onTerm: {exitCode: 3}}", flags: []string{"--do", crash}, want: time.Hour},
		"a checkpoint on the crash": {run: `"oomKilled after 100m checkpoint 30m, succeed after 4h"`, want: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			manifest := exportJob(test.spec, test.run)
			_, out, stderr := clitest.OnFile(t, manifest, append([]string{"run", "-o", "json"}, test.flags...)...)
			var printed struct {
				Results []struct{ WastedTime float64 }
			}
			require.NoError(t, json.Unmarshal([]byte(out), &printed), "%s%s", out, stderr)
			assert.Equal(t, test.want.Seconds(), printed.Results[0].WastedTime)
			for _, engine := range []string{"auto", "full"} {
				points := sweepPoints(t, manifest, append([]string{"--runs", "1", "--engine", engine}, test.flags...)...)
				assert.Equal(t, test.want, time.Duration(points[0].Wasted.Max()), engine)
			}
		})
	}
}

func TestAFailureFollowsTheSweptCheckpoint(t *testing.T) {
	const crash = "oomKilled after 100m, succeed after 4h checkpoint 1h"
	points := sweepPoints(t, trainingJob, "--do", crash, "--runs", "1", "--vary", "checkpoint=0,30m")
	assert.Equal(t, 100*time.Minute, time.Duration(points[0].Wasted.Max()))
	assert.Equal(t, 10*time.Minute, time.Duration(points[1].Wasted.Max()))

	// The two attempts each lose 40 minutes.
	points = sweepPoints(t, clitest.JobWith("backoffLimit: 1,", "", ""), "--do", crash, "--runs", "1", "--set", "failure=1")
	assert.Equal(t, 80*time.Minute, time.Duration(points[0].Wasted.Max()))
}
