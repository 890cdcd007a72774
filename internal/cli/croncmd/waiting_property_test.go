package croncmd_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/croncmd"
	_ "github.com/jobsim/jobsim/internal/dev/seed"
)

// cron and the timeline agree on whether the last slot is still waiting, and a longer run confirms them.
func TestLostSlotNeverRunsLater(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		minutes := rapid.SampledFrom([]string{"1-3", "1-9/2", "2,4,6,15", "1,2,10,11,12", "*/10"}).Draw(rt, "minutes")
		input := strings.Replace(clitest.PollCronJob, "*/5 ", minutes+" ", 1)
		deadline := rapid.SampledFrom([]int{0, 90, 600, 7200}).Draw(rt, "deadline")
		if deadline > 0 {
			input = strings.Replace(input, "  jobTemplate:", fmt.Sprintf("  startingDeadlineSeconds: %d\n  jobTemplate:", deadline), 1)
		}
		end := time.Duration(rapid.IntRange(3, 30).Draw(rt, "end"))*time.Minute + 17*time.Second
		isDown := rapid.Bool().Draw(rt, "the controller is down at the end")
		if isDown {
			back := end + time.Duration(rapid.IntRange(1, 600).Draw(rt, "back"))*time.Second
			input += clitest.ClusterDocument(fmt.Sprintf(
				"steps: [{at: 70s, stopController: cronjob-controller}, {at: %v, startController: cronjob-controller}]", back))
		}
		do := fmt.Sprintf("--do=succeed after %dm20s", rapid.IntRange(1, 15).Draw(rt, "run time"))

		report := cronReportOf(t, input, do, "--for", end.String())
		_, picture, stderr := clitest.Invoke("run", "in.yaml", do, "--until", end.String(), "--timeline", "-")
		require.Equal(rt, report.Waiting != nil, strings.Contains(picture, "1 run still waiting"), picture+stderr)

		runsLater := startsEarlierSlotAfter(cronReportOf(t, input, do, "--for=2h"), report.To)
		if runsLater {
			require.NotNil(rt, report.Waiting, "a lost slot ran later")
		}
		mayBeFoundLater := isDown || report.Results["Unfinished"] > 0 || deadline == 600
		if !mayBeFoundLater {
			require.Nil(rt, report.Waiting, "the slot has nothing to wait for")
		}
	})
}

func startsEarlierSlotAfter(r croncmd.CronReport, end time.Time) bool {
	for _, slot := range append(r.Odd, r.Next...) {
		if slot.Time.Before(end) && slot.Start.After(end) {
			return true
		}
	}
	return false
}
