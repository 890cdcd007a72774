package job_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
)

func TestSurplusPods(t *testing.T) {
	const badIndex = "act spec.completionMode: deleting 1 pod that has an invalid or duplicate completion index"
	for _, test := range []struct {
		why     string
		change  func(*job.Job)
		perSync int
		pods    []any
		deleted []string
		reason  string
	}{
		{"a sync has a limit", parallel(9, 0), 2, []any{-1, "ready", -1, "running", -1, "pending"}, []string{"pi-3", "pi-2"},
			"act spec.parallelism: 3 pods are active, 0 are desired: deleting 2"},
		{"the index with the least progress", indexedJob(9, 2), 0, []any{0, "ready", 1, "pending", 2, "running"}, []string{"pi-2"},
			"act spec.parallelism: 3 pods are active, 2 are desired: deleting 1"},
		{"duplicates come first", indexedJob(9, 2), 0, []any{0, "ready", 0, "running", 1, "ready", 2, "pending"}, []string{"pi-2", "pi-4"},
			"act spec.parallelism: 4 pods are active, 2 are desired: deleting 2"},
		{"a duplicate at full parallelism", indexedJob(9, 2), 0, []any{0, "ready", 0, "pending"}, []string{"pi-2"}, badIndex},
		{"a terminating pod is no duplicate", indexedJob(9, 2), 0, []any{0, "terminating", 0, "ready", 9, "ready"}, []string{"pi-3"}, badIndex},
	} {
		j := newJob(test.change)
		p := job.Controller{MaxPodCreateDeletePerSync: test.perSync}.Plan(job.Observation{Now: at(9), Job: j, Pods: indexedPods(j, test.pods...)})
		var deleted []string
		for _, d := range p.Delete {
			deleted = append(deleted, d.Pod.Name)
		}
		assert.Equal(t, test.deleted, deleted, test.why)
		assert.Equal(t, []string{test.reason}, sorts(p.Findings.Why), test.why)
		for _, f := range p.Findings.Finished {
			assert.False(t, f.Pod.IsActive(), "%s: the Job goes on, so no active pod is released", test.why)
		}
	}
}

func TestAFullWorkQueueNeedsNoExplanation(t *testing.T) {
	j := newJob(queue(2))
	j.Status.Succeeded = 1
	assert.Empty(t, job.Controller{}.Plan(job.Observation{Now: at(1), Job: j, Pods: newPods(j, "running", "running")}).Findings.Why)
}

func TestTheEarliestRequeueWins(t *testing.T) {
	for seconds, want := range map[int64]time.Duration{5: 4 * time.Second, 60: 10 * time.Second} {
		j := newJob(deadline(seconds))
		d := job.Controller{}.Reconcile(job.Observation{Now: at(1), Job: j, Pods: newPods(j, "failed@1")})
		assert.Equal(t, want, d.RequeueAfter, "a back-off of 10s, and a deadline of %ds", seconds)
	}
}

// Without podReplacementPolicy Failed, a terminating pod counts as failed and is replaced.
func TestAnUnsetReplacementPolicy(t *testing.T) {
	j := newJob(func(j *job.Job) { j.Spec.PodReplacementPolicy = nil })
	p := job.Controller{}.Plan(job.Observation{Now: at(60), Job: j, Pods: newPods(j, "terminating")})
	assert.Equal(t, int32(1), p.Findings.Failed)
	assert.Len(t, p.Create, 1)
}
