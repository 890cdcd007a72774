package job_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

func TestRestartsThatDoNotEndAJob(t *testing.T) {
	for why, test := range map[string]struct {
		controller job.Controller
		change     func(*job.Job)
	}{
		"the restartPolicy is Never":       {job.Controller{}, limit(1)},
		"the controller ignores the limit": {job.Controller{IgnoreBackoffLimit: true}, both(onFailure, limit(1))},
	} {
		j := newJob(test.change)
		pods := newPods(j, "running")
		pods[0].Status.InitContainerStatuses = []pod.ContainerStatus{{RestartCount: 5}}
		assert.Nil(t, test.controller.Plan(job.Observation{Now: at(1), Job: j, Pods: pods}).Findings.FinishedCondition, why)
	}
}

func TestExtremeDeadlines(t *testing.T) {
	for seconds, want := range map[int64]string{
		0:             "the Job has been active for 5s, and 0s is the limit, so the Job fails",
		math.MaxInt64: "a deadline of 9223372036854775807 seconds overflows in the controller, and becomes -1s: that deadline has passed",
	} {
		p := job.Controller{}.Plan(job.Observation{Now: at(5), Job: newJob(deadline(seconds))})
		assert.Equal(t, []string{"act spec.activeDeadlineSeconds: " + want}, sorts(p.Findings.Why))
	}
	p := job.Controller{}.Plan(job.Observation{Now: epoch.AddDate(-300, 0, 0), Job: newJob(deadline(5))})
	assert.Equal(t, time.Duration(math.MaxInt64), p.Findings.RequeueAfter, "the start is far in the future")
}

func TestHowAnIndexedJobEnds(t *testing.T) {
	successRule := func(r job.SuccessPolicyRule) func(*job.Job) {
		return func(j *job.Job) { j.Spec.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{r}} }
	}
	for _, test := range []struct {
		why       string
		change    func(*job.Job)
		completed string
		want      string
	}{
		{"all indexes have ended, and none has failed", perIndex(0), "0-4", job.ReasonCompletionsReached},
		{"the deadline comes before the successPolicy", both(leader, deadline(5)), "1", job.ReasonDeadlineExceeded},
		{"maxFailedIndexes needs backoffLimitPerIndex", maxFailed(0), "1", ""},
		{"one success too few", successRule(job.SuccessPolicyRule{SucceededCount: new(int32(2))}), "1", ""},
		{"enough successes", successRule(job.SuccessPolicyRule{SucceededCount: new(int32(2))}), "1,3", job.ReasonSuccessPolicy},
		{"an empty rule", successRule(job.SuccessPolicyRule{}), "1", ""},
		{"the rule's indexes were scaled away", successRule(job.SuccessPolicyRule{SucceededIndexes: new("5-7")}), "1", ""},
		{"one range covers the rule's indexes", successRule(job.SuccessPolicyRule{SucceededIndexes: new("0,2")}), "0-3", job.ReasonSuccessPolicy},
	} {
		j := newJob(both(indexedJob(5, 5), test.change))
		j.Status.CompletedIndexes = test.completed
		assert.Equal(t, test.want, announcedReason(job.Controller{}.Reconcile(job.Observation{Now: at(5), Job: j})), test.why)
	}
}

// The API server stores times in whole seconds.
func TestTheStatusOfACompleteJob(t *testing.T) {
	j := newJob(nil)
	j.Status.UncountedTerminatedPods.Succeeded = []jobsim.UID{"gone"}
	d := job.Controller{}.Reconcile(job.Observation{Now: at(5.5), Job: j})
	met := job.Condition{
		Type: job.SuccessCriteriaMet, Status: jobsim.ConditionTrue, LastProbeTime: at(5), LastTransitionTime: at(5),
		Reason: "CompletionsReached", Message: "Reached expected number of succeeded pods",
	}
	complete := met
	complete.Type = job.Complete
	assert.Empty(t, d.Create, "the uncounted pod has succeeded")
	require.NotNil(t, d.Final)
	assert.Equal(t, []job.Condition{met, complete}, d.Final.Conditions)
	assert.Equal(t, new(at(5)), d.Final.CompletionTime)
}

func TestAFailureIsAnnouncedOnceAndAtOnce(t *testing.T) {
	j := newJob(deadline(5))
	d := job.Controller{}.Reconcile(job.Observation{Now: at(5), Job: j})
	require.NotNil(t, d.Status, "nothing but the condition has changed")
	require.Len(t, d.Status.Conditions, 1)

	j.Status = *d.Status
	d = job.Controller{}.Reconcile(job.Observation{Now: at(6), Job: j})
	assert.Nil(t, d.Status)
	require.NotNil(t, d.Final)
	assert.Len(t, d.Final.Conditions, 2)
	assert.True(t, d.Final.IsTrue(job.Failed))
	assert.Nil(t, d.Final.CompletionTime)
}

// The pod is listed as uncounted and has its finalizer, but this sync does not release it.
func TestAnUncountedPodDelaysTheEnd(t *testing.T) {
	j := newJob(both(limit(0), uncountedFailure))
	o := job.Observation{Now: at(5), Job: j}
	p := job.Controller{}.Plan(o)
	p.Findings.Uncounted = *j.Status.UncountedTerminatedPods
	out := job.Controller{}.Settle(o, p, job.Results{})
	require.NotNil(t, out.Status)
	assert.True(t, out.Status.IsTrue(job.FailureTarget))
	assert.Nil(t, out.Final)
}

func TestAFailedReleaseDelaysTheEnd(t *testing.T) {
	j := newJob(indexedJob(1, 1))
	o := job.Observation{Now: at(5), Job: j, Pods: indexedPods(j, 0, "succeeded@1")}
	out := job.Controller{}.Settle(o, job.Controller{}.Plan(o), job.Results{Release: []error{errRefused}})
	assert.True(t, out.Failed)
	assert.Nil(t, out.Final)
}
