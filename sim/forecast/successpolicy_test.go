package forecast_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// Of four indexes, index 0 fails for good, and each other index succeeds after as many hours as its number.
func TestSuccessPolicyAfterAFailedIndex(t *testing.T) {
	w := workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Index == 0 {
			return workload.Outcome{After: time.Minute, ExitCode: 1}
		}
		return workload.Outcome{After: time.Duration(a.Index) * time.Hour}
	})
	type rules = []job.SuccessPolicyRule
	const tooLate = "That meets the successPolicy, but too late"
	for name, test := range map[string]struct {
		rules         rules
		want, wantEnd string
	}{
		"leader":         {rules{{SucceededIndexes: new("0")}}, "successPolicy can no longer be met", "FailedIndexes"},
		"all indexes":    {rules{{SucceededCount: new(int32(4))}}, "successPolicy can no longer be met", "FailedIndexes"},
		"all the rest":   {rules{{SucceededCount: new(int32(3))}}, "cannot complete. Its successPolicy needs every remaining index", tooLate},
		"another rule":   {rules{{SucceededIndexes: new("0")}, {SucceededCount: new(int32(2))}}, "only its successPolicy can complete", "meets rule 1"},
		"some of a list": {rules{{SucceededIndexes: new("0-2"), SucceededCount: new(int32(2))}}, "only its successPolicy can complete", "meets rule 0"},
	} {
		j := job.New("j", "app:1").WithCompletionMode(job.Indexed).WithCompletions(4).WithParallelism(4).WithBackoffLimitPerIndex(0)
		j.Spec.SuccessPolicy = &job.SuccessPolicy{Rules: test.rules}
		_, f := diagnoseRun(t, j, w, 90*time.Minute)
		assert.Contains(t, f.String(), test.want, name)
		c, f := diagnoseRun(t, j, w, 4*time.Hour)
		for _, text := range []string{f.String(), c.Result("", "j").String()} {
			assert.Contains(t, text, test.wantEnd, name)
			if test.wantEnd != tooLate {
				assert.NotContains(t, text, tooLate, name)
			}
		}
	}
}

func TestReportsSayThatMaxFailedIndexesIsNoAllowance(t *testing.T) {
	const rule = "Staying within its maxFailedIndexes of"
	w := workload.PerIndex(map[int]workload.Workload{0: workload.Outcome{After: time.Minute, ExitCode: 1}}).Else(workload.Outcome{After: time.Hour})
	shards := job.New("j", "app:1").WithCompletionMode(job.Indexed).WithCompletions(4).WithParallelism(2).WithBackoffLimitPerIndex(0)
	needing := func(successes int32) *job.Job {
		j := shards.WithMaxFailedIndexes(3)
		j.Spec.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{{SucceededCount: &successes}}}
		return j
	}
	for name, test := range map[string]struct {
		job                 *job.Job
		whileRunning, atEnd bool
	}{
		"within the limit":       {job: shards.WithMaxFailedIndexes(3), whileRunning: true, atEnd: true},
		"at the limit":           {job: shards.WithMaxFailedIndexes(1), whileRunning: true, atEnd: true},
		"the Job completes":      {job: needing(2), whileRunning: true},
		"the policy is too late": {job: needing(3), whileRunning: true},
		"over the limit":         {job: shards.WithMaxFailedIndexes(0)},
		"no limit":               {job: shards},
	} {
		t.Run(name, func(t *testing.T) {
			_, f := diagnoseRun(t, test.job, w, 30*time.Minute)
			assert.Equal(t, test.whileRunning, strings.Contains(f.String(), rule), f.String())
			c, f := diagnoseRun(t, test.job, w, 4*time.Hour)
			for _, text := range []string{f.String(), c.Result("", "j").String()} {
				assert.Equal(t, test.atEnd, strings.Contains(text, rule), text)
			}
		})
	}
}

func TestFlakyJobWhoseSuccessPolicyIsLost(t *testing.T) {
	for leader, want := range map[string]string{"0": "the Job fails at", "2": "The outcome is unknown"} {
		j := testJob{
			spec:   "completionMode: Indexed, completions: 4, backoffLimitPerIndex: 1, successPolicy: {rules: [{succeededIndexes: '" + leader + "'}]}",
			status: "failedIndexes: '0', completedIndexes: '1'",
			pods: pods(failedPod(0, 9, 1).withIndex(0), failedPod(20, 29, 1).withIndex(0),
				failedPod(30, 39, 1).withIndex(1), succeededPod(50, 59).withIndex(1), runningPod(60).withIndex(2)),
		}
		f := read(t, forecast.Options{Now: at(61)}, j.yaml())
		assert.Contains(t, f.String(), want)
	}
}
