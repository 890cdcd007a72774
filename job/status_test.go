package job_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// In each case, one field of the stored status is outdated.
func TestAStatusIsStoredOnlyIfItChanges(t *testing.T) {
	for field, outdate := range map[string]func(*job.Status){
		"active":           func(s *job.Status) { s.Active = 2 },
		"ready":            func(s *job.Status) { s.Ready = new(int32(0)) },
		"terminating":      func(s *job.Status) { s.Terminating = new(int32(1)) },
		"completedIndexes": func(s *job.Status) { s.CompletedIndexes = "0,7" },
		"failedIndexes":    func(s *job.Status) { s.FailedIndexes = new("1,7") },
	} {
		j := newJob(both(indexedJob(3, 1), perIndex(0)))
		j.Status.Active, j.Status.Ready = 1, new(int32(1))
		j.Status.Succeeded, j.Status.CompletedIndexes, j.Status.FailedIndexes = 1, "0", new("1")
		o := job.Observation{Now: at(5), Job: j, Pods: indexedPods(j, 2, "ready")}
		require.Zero(t, job.Controller{}.Reconcile(o).Outcome)

		want := j.Status
		outdate(&j.Status)
		assert.Equal(t, job.Outcome{Status: &want}, job.Controller{}.Reconcile(o).Outcome, field)
	}
}

func TestTheSuspendedCondition(t *testing.T) {
	other := job.Condition{Type: "Other", Status: jobsim.ConditionTrue}
	want := job.Condition{
		Type: job.Suspended, Status: jobsim.ConditionTrue, Reason: "JobSuspended", Message: "Job suspended", LastProbeTime: at(5), LastTransitionTime: at(5),
	}
	reconcile := func(old job.Condition) job.Decision {
		j := newJob(suspendedJob)
		j.Status.Conditions = []job.Condition{old, other}
		return job.Controller{}.Reconcile(job.Observation{Now: at(5), Job: j})
	}
	assert.Nil(t, reconcile(want).Status, "the condition is up to date")
	for field, change := range map[string]func(*job.Condition){
		"status":  func(c *job.Condition) { c.Status = jobsim.ConditionFalse },
		"reason":  func(c *job.Condition) { c.Reason = "Other" },
		"message": func(c *job.Condition) { c.Message = "other" },
	} {
		old := want
		change(&old)
		d := reconcile(old)
		require.NotNil(t, d.Status, field)
		assert.Equal(t, []job.Condition{want, other}, d.Status.Conditions, field)
	}
}

func TestASuspendedJobDoesNotStart(t *testing.T) {
	j := newJob(suspendedJob)
	j.Status = job.Status{Conditions: []job.Condition{{Type: job.Suspended, Status: jobsim.ConditionTrue, Reason: "JobSuspended", Message: "Job suspended"}}}
	d := job.Controller{}.Reconcile(job.Observation{Now: at(5), Job: j})
	require.NotNil(t, d.Status)
	assert.Nil(t, d.Status.StartTime)
}

// The failed pod keeps its finalizer until it is replaced, so the next sync sees the same failure.
func TestTheBackOffChangesOnlyWithTheStatus(t *testing.T) {
	j := newJob(both(indexedJob(1, 1), perIndex(5)))
	d := job.Controller{}.Reconcile(job.Observation{Now: at(2), Job: j, Pods: indexedPods(j, 0, "failed@1")})
	require.Nil(t, d.Status)
	assert.NotZero(t, d.Findings.Backoff)
	assert.Zero(t, d.Backoff)
}

func TestSettleAppliesDefaults(t *testing.T) {
	j := job.New("pi", "perl")
	d := job.Controller{}.Reconcile(job.Observation{Now: at(2), Job: j, Pods: newPods(j, "succeeded@1")})
	assert.Contains(t, sorts(d.Why), "state spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded")
}

func TestTheTotalsIncludeEarlierSuccesses(t *testing.T) {
	j := newJob(parallel(9, 1))
	j.Status.UncountedTerminatedPods.Succeeded = []jobsim.UID{"pod-1"}
	j.Status.Succeeded = 3
	d := job.Controller{}.Reconcile(job.Observation{Now: at(2), Job: j, Pods: newPods(j, "succeeded@1", "succeeded@2")})
	assert.Contains(t, sorts(d.Why), "act tracking finalizers: pod pi-2 counts as succeeded: the totals are 5 succeeded and 0 failed")
}

func TestSettleLeavesThePlanUnchanged(t *testing.T) {
	j := newJob(parallel(9, 1))
	o := job.Observation{Now: at(2), Job: j, Pods: newPods(j, "succeeded@1", "failed@1")}
	p := job.Controller{}.Plan(o)
	spare := make([]jobsim.UID, 2)
	p.Findings.Uncounted = job.UncountedTerminatedPods{Succeeded: spare[:0], Failed: spare[1:1]}
	job.Controller{}.Settle(o, p, job.Results{})
	assert.Equal(t, []jobsim.UID{"", ""}, spare, "two Outcomes of one Plan must not share an array")
}

func TestTheTotalsLeaveOutPodsThatALaterSyncCounts(t *testing.T) {
	j := newJob(parallel(9, 2))
	d := job.Controller{MaxUncountedPods: 1}.Reconcile(job.Observation{Now: at(2), Job: j, Pods: newPods(j, "succeeded@1", "succeeded@2")})
	assert.Contains(t, sorts(d.Why), "act tracking finalizers: pod pi-1 counts as succeeded: the totals are 1 succeeded and 0 failed")
}
