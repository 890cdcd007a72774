package whatif

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestTheSampleHasTheSlowestPod(t *testing.T) {
	shards := pay.WithCompletionMode(job.Indexed).WithCompletions(10).WithParallelism(10)
	work := workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Index == 3 {
			return workload.Outcome{After: time.Hour}
		}
		return workload.Outcome{After: 5 * time.Minute}
	})
	assert.Equal(t, "oom@59m31s:pod=4", breaker(t, doing(shards.WithActiveDeadlineSeconds(6000), work), "completes", "oom"))
	assert.Empty(t, breaker(t, doing(shards.WithActiveDeadlineSeconds(7300), work), "completes", "oom"))
}

func TestAFailureCanStopARunJustBeforeItsEnd(t *testing.T) {
	waiting := edited(pay, func(j *job.Job) { j.Spec.PodReplacementPolicy = new(job.ReplaceFailed) })
	halfHour := workload.Outcome{After: 30 * time.Minute}
	for _, c := range []struct {
		failure  string
		work     workload.Workload
		deadline int64
		want     string
	}{
		{"lose-node", halfHour, 3500, "lose-node@19m59s"},
		{"lose-node", halfHour, 3700, ""},
		{"lose-node", workload.IgnoreTerm(halfHour), 3500, "lose-node@19m29s"},
		{"drain", workload.IgnoreTerm(halfHour), 3500, "drain@29m29s"},
		{"drain", workload.IgnoreTerm(halfHour), 3700, ""},
	} {
		assert.Equal(t, c.want, breaker(t, doing(waiting.WithActiveDeadlineSeconds(c.deadline), c.work), "completes", c.failure))
	}
}

func TestAnIgnoredExitCodeIsTriedAsALastingFailure(t *testing.T) {
	rule := func(action job.PodFailurePolicyAction, container *string, codes ...int32) job.PodFailurePolicyRule {
		return job.PodFailurePolicyRule{Action: action, OnExitCodes: &job.PodFailurePolicyOnExitCodes{ContainerName: container, Operator: job.ExitCodesIn, Values: codes}}
	}
	allButOne := rule(job.ActionIgnore, nil, 1)
	allButOne.OnExitCodes.Operator = job.ExitCodesNotIn
	for want, rules := range map[string][]job.PodFailurePolicyRule{
		"fail-always@0s:exit=75":                {rule(job.ActionIgnore, nil, 75)},
		"fail-always@0s:exit=2":                 {allButOne},
		"fail-always@0s:exit=76":                {rule(job.ActionFailJob, nil, 75), rule(job.ActionIgnore, nil, 75, 76)},
		"fail-always@0s:container=init:exit=75": {rule(job.ActionIgnore, new("init"), 75)},
		"":                                      {rule(job.ActionCount, nil, 75)},
	} {
		j := edited(pay.WithInitContainer("init", "x"), func(j *job.Job) { j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: rules} })
		assert.Equal(t, want, breaker(t, taking(j, time.Minute), "ends", "fail-always"))
		assert.Empty(t, breaker(t, taking(j.WithActiveDeadlineSeconds(600), time.Minute), "ends", "fail-always"))
	}
}

func TestADeadlineDoesNotHideAnEarlyReplacement(t *testing.T) {
	r := assessed(t, undescribed(pay.WithActiveDeadlineSeconds(3600)), "drain")
	require.Len(t, r.Weaknesses, 1)
	assert.Equal(t, EarlyReplacement, r.Weaknesses[0].Kind)
	assert.False(t, r.Weaknesses[0].ShortRunsOnly)
}

func TestShortcutsGiveTheResultOfAReplay(t *testing.T) {
	inputs := map[string]Input{
		"runs always overlap":       taking(cronjob.New("pay", "* * * * *", pay), 3*time.Minute),
		"a long deadline":           taking(cronjob.New("pay", "* * * * *", pay.WithActiveDeadlineSeconds(2000)), 15*time.Second),
		"only delayed runs overlap": taking(cronjob.New("pay", "* * * * *", pay), 15*time.Second),
	}
	for _, policy := range []cronjob.ConcurrencyPolicy{cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent} {
		inputs[fmt.Sprint("every other day, ", policy)] = taking(cronjob.New("pay", "0 0 */2 * *", pay).WithConcurrencyPolicy(policy), time.Minute)
	}
	for name, in := range inputs {
		for _, c := range explored(t, in, "pull", "cron-down", "hang", "bad-image", "bad-image-all", "node-gone").Cases {
			assert.Equal(t, replayed(t, in, c.Case).Summary, c.Summary, "%s: %s", name, c.Case)
		}
	}
}

func TestEqualPodsAreDisruptedOnceUnlessSomethingTellsThemApart(t *testing.T) {
	shards := pay.WithCompletionMode(job.Indexed).WithCompletions(10).WithParallelism(10)
	withLeader := edited(shards, func(j *job.Job) {
		j.Spec.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{{SucceededIndexes: new("9")}}}
	})
	cases := func(in Input) int { return len(explored(t, in, "oom").Cases) - 1 }
	perPod := cases(undescribed(pay))
	assert.Equal(t, perPod, cases(undescribed(shards)))
	assert.GreaterOrEqual(t, cases(undescribed(withLeader)), 3*perPod)
	assert.Equal(t, 3*perPod, cases(taking(shards, 2*time.Minute)))
	assert.Greater(t, cases(undescribed(shards.WithParallelism(5))), perPod, "the pods start at different times")
}
