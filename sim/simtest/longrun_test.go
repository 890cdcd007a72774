package simtest

import (
	"cmp"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestSlowCaseIsNamed(t *testing.T) {
	printed := captureStderr(t)
	pollEvery(t, 4*time.Millisecond)
	ExploreProgram(t, oneCase(payJob(), "none"), unchecked(func(ctx context.Context) error {
		currentCaseRun().noticeSlowCase()
		assert.Empty(t, printed(), "the process has only just started")
		time.Sleep(time.Hour)
		Step(ctx, "fetch")
		for printed() == "" {
			casetest.ProgramCaseOf(ctx).Progress()
		}
		return nil
	}))
	assert.Regexp(t, `case none, the program in pod pay-00001 is still running after 1h .*activeDeadlineSeconds`, printed())
}

func TestOvertakenRunIsNamedOnce(t *testing.T) {
	pollEvery(t, time.Hour) // so that a slow machine adds no line
	const forever = 2 * maxRunTime
	for name, test := range map[string]struct {
		firstRun   time.Duration
		schedule   string
		policy     cronjob.ConcurrencyPolicy
		deadline   int64
		wantStarts int
		isNamed    bool
		wantReport string
	}{
		"slow":          {firstRun: 90 * time.Minute, wantStarts: 91},
		"slow and rare": {firstRun: 9 * time.Hour, schedule: "*/5 * * * *", wantStarts: 109},
		"499 starts":    {firstRun: 499 * time.Minute, wantStarts: 500},
		"500 starts":    {firstRun: 500 * time.Minute, wantStarts: 501, isNamed: true},
		"over a day":    {firstRun: 25 * time.Hour, wantStarts: 1501, isNamed: true},
		"Forbid":        {firstRun: forever, policy: cronjob.ForbidConcurrent, wantStarts: 1, wantReport: "still running after a week"},
		"a deadline":    {firstRun: forever, deadline: 630, wantStarts: 12},
	} {
		t.Run(name, func(t *testing.T) {
			printed := captureStderr(t)
			c := cronjob.New("sweep", cmp.Or(test.schedule, "* * * * *"), payJob())
			c.Spec.ConcurrencyPolicy = test.policy
			if test.deadline > 0 {
				c.Spec.JobTemplate.Spec.ActiveDeadlineSeconds = &test.deadline
			}
			var pods []string
			r := record(t, Scenario{Job: c, Search: explore.Search{Case: "none"}}, unchecked(func(ctx context.Context) error {
				pods = append(pods, ProcessOf(ctx).Pod)
				if len(pods) == 1 || len(pods) == 2 && test.isNamed { // a second slow run gets no second line
					return sleep(ctx, test.firstRun+10*time.Second)
				}
				return nil
			}))
			assert.Len(t, pods, test.wantStarts)
			assert.Contains(t, r.Messages(), cmp.Or(test.wantReport, "which passes"))
			if test.isNamed {
				assert.Regexp(t, `^jobsim: .*`+pods[0]+` is still running .*500 later starts.*activeDeadlineSeconds.*concurrencyPolicy.*\n$`, printed())
			} else {
				assert.Empty(t, printed())
			}
		})
	}
}

func TestSlowPodOfALargeJobIsNotNamed(t *testing.T) {
	pollEvery(t, time.Hour)
	printed := captureStderr(t)
	runCase(t, oneCase(payJob().WithParallelism(2).WithCompletions(510), "none"), func(ctx context.Context) error {
		if ProcessOf(ctx).Pod == "pay-00001" {
			time.Sleep(time.Hour)
		}
		return nil
	})
	assert.Empty(t, printed())
}
