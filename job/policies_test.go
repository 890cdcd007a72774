package job_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Each case checks whether a FailJob rule matches a failed pod. want is the Job's failure message, or "" if
// the rule does not match.
func TestPodFailurePolicyMatches(t *testing.T) {
	codes := func(operator job.ExitCodesOperator, container *string) job.PodFailurePolicyRule {
		return job.PodFailurePolicyRule{OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: operator, Values: []int32{3}, ContainerName: container}}
	}
	broken := job.PodFailurePolicyRule{OnPodConditions: []job.PodFailurePolicyOnPodCondition{{Type: "Broken", Status: jobsim.ConditionTrue}}}
	either := job.PodFailurePolicyRule{OnPodConditions: append([]job.PodFailurePolicyOnPodCondition{{Type: "Other", Status: jobsim.ConditionTrue}}, broken.OnPodConditions...)}
	condition := func(status jobsim.ConditionStatus) func(*pod.Pod) {
		return func(p *pod.Pod) { p.Status.Conditions = []pod.Condition{{Type: "Broken", Status: status}} }
	}
	initExited := func(p *pod.Pod) {
		exited(0)(p)
		p.Status.InitContainerStatuses = []pod.ContainerStatus{{Name: "init", State: pod.ContainerState{Terminated: &pod.ContainerStateTerminated{ExitCode: 3}}}}
	}
	for _, test := range []struct {
		name string
		rule job.PodFailurePolicyRule
		pod  func(*pod.Pod)
		want string
	}{
		{"In", codes(job.ExitCodesIn, nil), exited(3), "Container main for pod default/pi-1 failed with exit code 3 matching FailJob rule at index 0"},
		{"In, an unlisted exit code", codes(job.ExitCodesIn, nil), exited(4), ""},
		{"NotIn", codes(job.ExitCodesNotIn, nil), exited(4), "Container main for pod default/pi-1 failed with exit code 4 matching FailJob rule at index 0"},
		{"NotIn, a listed exit code", codes(job.ExitCodesNotIn, nil), exited(3), ""},
		{"NotIn, exit code 0", codes(job.ExitCodesNotIn, nil), exited(0), ""},
		{"the rule names another container", codes(job.ExitCodesIn, new("init")), exited(3), ""},
		{"an init container", codes(job.ExitCodesIn, nil), initExited, "Container init for pod default/pi-1 failed with exit code 3 matching FailJob rule at index 0"},
		{"a condition", broken, condition(jobsim.ConditionTrue), "Pod default/pi-1 has condition Broken matching FailJob rule at index 0"},
		{"the second of two conditions", either, condition(jobsim.ConditionTrue), "Pod default/pi-1 has condition Broken matching FailJob rule at index 0"},
		{"containers before init containers", codes(job.ExitCodesIn, nil), func(p *pod.Pod) { initExited(p); exited(3)(p) }, "Container main for pod default/pi-1 failed with exit code 3 matching FailJob rule at index 0"},
		{"a condition with another status", broken, condition(jobsim.ConditionFalse), ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.rule.Action = job.ActionFailJob
			j := newJob(func(j *job.Job) {
				j.Spec.PodReplacementPolicy = new(job.ReplaceFailed)
				j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{test.rule}}
			})
			pods := newPods(j, "failed@9")
			test.pod(pods[0])
			var c job.Controller
			p := c.Plan(job.Observation{Now: at(10), Job: j, Pods: pods})
			if test.want == "" {
				assert.Nil(t, p.Findings.FinishedCondition)
				return
			}
			require.NotNil(t, p.Findings.FinishedCondition)
			assert.Equal(t, job.ReasonPodFailurePolicy, p.Findings.FinishedCondition.Reason)
			assert.Equal(t, test.want, p.Findings.FinishedCondition.Message)
			pods[0].Finalizers = nil
			assert.False(t, j.IsHistory(pods[0]), "it fails the Job also when it has been counted")
		})
	}
}

// An ignored failure counts toward neither backoffLimitPerIndex nor backoffLimit. The next pod of the index
// records it in IgnoredFailureCount.
func TestAnIgnoredFailureOfAnIndex(t *testing.T) {
	j := newJob(both(both(indexedJob(2, 2), perIndex(0)), policy(job.ActionIgnore)))
	pods := newPods(j, "failed@9")
	ofIndex(0, 0)(pods[0])
	exited(3)(pods[0])
	var c job.Controller
	p := c.Plan(job.Observation{Now: at(30), Job: j, Pods: pods})
	assert.Zero(t, p.Findings.FailedIndexes.Count())
	assert.Zero(t, p.Findings.Failed)
	assert.Equal(t, int32(1), p.Findings.Backoff.Failures, "it prolongs the delay")
	require.Len(t, p.Create, 2)
	assert.Equal(t, int32(0), *p.Create[0].FailureCount)
	assert.Equal(t, int32(1), *p.Create[0].IgnoredFailureCount)
	assert.Nil(t, p.Create[1].IgnoredFailureCount)
}

func TestSuccessPolicy(t *testing.T) {
	for _, test := range []struct {
		name      string
		rule      job.SuccessPolicyRule
		completed string
		want      bool
	}{
		{"all listed indexes have succeeded", job.SuccessPolicyRule{SucceededIndexes: new("0,2")}, "0,2", true},
		{"a listed index has not succeeded", job.SuccessPolicyRule{SucceededIndexes: new("0,2")}, "0,1", false},
		{"succeededCount of the listed indexes have succeeded", job.SuccessPolicyRule{SucceededIndexes: new("0-3"), SucceededCount: new(int32(2))}, "1,3", true},
		{"too few of the listed indexes have succeeded", job.SuccessPolicyRule{SucceededIndexes: new("0-3"), SucceededCount: new(int32(2))}, "3-5", false},
		{"succeededCount is reached without a list of indexes", job.SuccessPolicyRule{SucceededCount: new(int32(2))}, "4,5", true},
		{"no index has succeeded", job.SuccessPolicyRule{SucceededCount: new(int32(0))}, "", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			j := newJob(both(indexedJob(6, 6), func(j *job.Job) {
				j.Spec.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{test.rule}}
				j.Status.CompletedIndexes = test.completed
			}))
			var c job.Controller
			p := c.Plan(job.Observation{Now: at(30), Job: j})
			assert.Equal(t, test.want, p.Findings.FinishedCondition != nil)
		})
	}
}

func TestPodFailurePolicyRuleFor(t *testing.T) {
	exit3 := func(action job.PodFailurePolicyAction, container string) job.PodFailurePolicyRule {
		codes := &job.PodFailurePolicyOnExitCodes{Operator: job.ExitCodesIn, Values: []int32{3}, ContainerName: &container}
		return job.PodFailurePolicyRule{Action: action, OnExitCodes: codes}
	}
	has := func(condition pod.ConditionType) job.PodFailurePolicyRule {
		patterns := []job.PodFailurePolicyOnPodCondition{{Type: condition, Status: jobsim.ConditionTrue}}
		return job.PodFailurePolicyRule{Action: job.ActionIgnore, OnPodConditions: patterns}
	}
	type rules = []job.PodFailurePolicyRule
	p := newPods(newJob(nil), "failed@1")[0]
	exited(3)(p)
	p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, pod.ContainerStatus{Name: "waiting"})
	p.Status.Conditions = []pod.Condition{{Type: "Broken", Status: jobsim.ConditionTrue}}
	for _, test := range []struct {
		why   string
		rules rules
		index int
		ok    bool
	}{
		{"the first match wins", rules{exit3(job.ActionCount, "main"), has("Broken")}, 0, true},
		{"a container that has not ended", rules{exit3(job.ActionCount, "waiting")}, 0, false},
		{"a condition of another type", rules{has("Other"), has("Broken")}, 1, true},
		{"an unknown action is skipped", rules{exit3("Retry", "main"), has("Broken")}, 1, true},
	} {
		j := newJob(func(j *job.Job) { j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: test.rules} })
		index, ok := j.PodFailurePolicyRuleFor(p)
		assert.Equal(t, test.index, index, test.why)
		assert.Equal(t, test.ok, ok, test.why)
	}
	_, ok := newJob(policy(job.ActionCount)).PodFailurePolicyRuleFor(nil)
	assert.False(t, ok, "no pod")
	_, ok = (*job.Job)(nil).PodFailurePolicyRuleFor(p)
	assert.False(t, ok, "no Job")
}
