package explore_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestFinishedWorkIsComparedWithNeededWork(t *testing.T) {
	// Each run takes 1m, and each further index another minute. SIGTERM ends a run after 10s, with code 0.
	work := workload.Func(func(a workload.Attempt) workload.Outcome {
		return workload.Outcome{After: time.Duration(1+max(0, a.Index)) * time.Minute, Term: &workload.Termination{After: 10 * time.Second}}
	})
	single := job.New("pay", "x")
	three := single.WithCompletions(3).WithParallelism(3)
	indexed := three.WithCompletionMode(job.Indexed)
	// waits returns a Job that counts a terminating pod only when the pod has stopped.
	waits := func(j *job.Job) *job.Job { return j.WithPodReplacementPolicy(job.ReplaceFailed) }
	needs := func(indexes *string, count *int32) *job.Job {
		j := waits(indexed)
		j.Spec.SuccessPolicy = &job.SuccessPolicy{Rules: []job.SuccessPolicyRule{{SucceededIndexes: indexes, SucceededCount: count}}}
		return j
	}
	for _, c := range []struct {
		name, caseName string
		job            *job.Job
		isUnfinished   bool
	}{
		{"a replacement does the work", "drain@30s", single, false},
		{"a resumed Job does the work", "suspend@30s", single, false},
		{"no replacement", "drain@30s", waits(single), true},
		{"one of three pods is replaced", "delete@30s", three, false},
		{"one of three pods is not replaced", "delete@30s", waits(three), true},
		{"an index is replaced", "delete@30s", indexed, false},
		{"an index is not replaced", "delete@30s", waits(indexed), true},
		{"the leader's success stops the others", "none", needs(new("0"), nil), false},
		{"the leader quits", "delete@30s", needs(new("0"), nil), true},
		{"a follower quits", "delete@30s:pod=2", needs(new("0"), nil), false},
		{"the leader quits after a follower has finished", "delete@1m30s:pod=2", needs(new("1"), nil), true},
		{"enough indexes finish", "none", needs(nil, new(int32(2))), false},
		{"too few indexes finish", "delete@30s", needs(nil, new(int32(2))), true},
		{"enough listed indexes finish", "none", needs(new("1-2"), new(int32(1))), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, r := replay(t, c.caseName, sim.Config{Workload: work}, c.job)
			assert.Equal(t, job.Complete, r.Outcomes[0].Result.Status)
			assert.Equal(t, c.isUnfinished, r.Outcomes[0].Has(explore.WorkUnfinished))
		})
	}
}
