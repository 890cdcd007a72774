package job_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// namesOfPods returns the names of the pods, or nil if there are none.
func namesOfPods(pods []*pod.Pod) (names []string) {
	for _, p := range pods {
		names = append(names, p.Name)
	}
	return names
}

func TestAReplacementInheritsFailureCounts(t *testing.T) {
	for _, test := range []struct {
		why              string
		counted, ignored string // the annotations of the failed pod
		exit             int32  // the policy ignores exit code 3
		want             job.Creation
	}{
		{"a failure that counts", "2", "4", 1, job.Creation{FailureCount: new(int32(3)), IgnoredFailureCount: new(int32(4))}},
		{"an ignored failure", "2", "4", 3, job.Creation{FailureCount: new(int32(2)), IgnoredFailureCount: new(int32(5))}},
		{"a negative count is 0", "-1", "-1", 1, job.Creation{FailureCount: new(int32(1))}},
		{"an unreadable count is 0", "two", "", 1, job.Creation{FailureCount: new(int32(1))}},
		{"a count beyond int32 is 0", "2147483648", "4294967297", 1, job.Creation{FailureCount: new(int32(1))}},
		{"the largest count", "0", "2147483647", 1, job.Creation{FailureCount: new(int32(1)), IgnoredFailureCount: new(int32(1<<31 - 1))}},
	} {
		j := newJob(both(indexedJob(1, 1), perIndex(9), policy(job.ActionIgnore)))
		pods := indexedPods(j, 0, "failed@1")
		exited(test.exit)(pods[0])
		pods[0].Annotations[job.IndexFailureCountAnnotation] = test.counted
		pods[0].Annotations[job.IndexIgnoredFailureCountAnnotation] = test.ignored
		test.want.Index = new(0)
		assert.Equal(t, []job.Creation{test.want}, job.Controller{}.Plan(job.Observation{Now: at(1000), Job: j, Pods: pods}).Create, test.why)
	}
}

// Only the latest failed pod of an index that awaits a retry keeps its finalizer.
func TestWhichFailedPodIsHeld(t *testing.T) {
	for _, test := range []struct {
		why      string
		pods     []any
		failures []int // the earlier failures of each pod
		held     []string
	}{
		{"the index awaits a retry", []any{0, "failed@1"}, []int{0}, []string{"pi-1"}},
		{"each index has its own", []any{0, "failed@1", 1, "failed@1"}, []int{0, 0}, []string{"pi-1", "pi-2"}},
		{"the replacement exists", []any{0, "failed@1", 0, "running"}, []int{0, 1}, nil},
		{"the index has succeeded", []any{0, "failed@1", 0, "succeeded@2"}, []int{0, 1}, nil},
		{"the index has failed", []any{0, "failed@1"}, []int{5}, nil},
		{"the index is out of range", []any{2, "failed@1"}, []int{0}, nil},
		{"the pod has not ended", []any{0, "terminating"}, []int{0}, nil},
		{"the second pod has more failures and ended later", []any{0, "failed@1", 0, "failed@2"}, []int{0, 1}, []string{"pi-2"}},
		{"the second pod has fewer failures", []any{0, "failed@1", 0, "failed@2"}, []int{1, 0}, []string{"pi-1"}},
		{"the second pod ended earlier", []any{0, "failed@2", 0, "failed@1"}, []int{0, 1}, []string{"pi-1"}},
		{"the second pod wins a tie", []any{0, "failed@1", 0, "failed@1"}, []int{1, 1}, []string{"pi-2"}},
	} {
		j := newJob(both(indexedJob(2, 2), perIndex(5), policy(job.ActionCount)))
		pods := indexedPods(j, test.pods...)
		for i, p := range pods {
			ofIndex(job.CompletionIndex(p), test.failures[i])(p)
		}
		var held []string
		for _, f := range (job.Controller{}).Plan(job.Observation{Now: at(3), Job: j, Pods: pods}).Findings.Finished {
			if f.Delayed {
				held = append(held, f.Pod.Name)
			}
		}
		assert.Equal(t, test.held, held, test.why)
	}
}

// Lowering parallelism to 0 deletes the active pod of index 1. Index 0 may still be retried later.
func TestAHeldPodStaysHeldWhenAllActivePodsAreDeleted(t *testing.T) {
	j := newJob(both(indexedJob(2, 0), perIndex(5)))
	d := job.Controller{}.Reconcile(job.Observation{Now: at(3), Job: j, Pods: indexedPods(j, 0, "failed@1", 0, "failed@2", 1, "running")})
	require.Len(t, d.Delete, 1)
	assert.Equal(t, []string{"pi-1"}, namesOfPods(d.Release))
}

func TestAJobThatIsBeingDeletedReleasesAllPods(t *testing.T) {
	j := newJob(both(indexedJob(2, 2), perIndex(5)))
	j.DeletionTimestamp = new(at(2))
	d := job.Controller{}.Reconcile(job.Observation{Now: at(3), Job: j, Pods: indexedPods(j, 1, "running", 0, "failed@1")})
	assert.Equal(t, []string{"pi-2", "pi-1"}, namesOfPods(d.Release), "in the order of their indexes")
	require.NotNil(t, d.Final)
	assert.Equal(t, int32(1), d.Final.Failed, "the running pod does not count")
}

func TestBackOffPerIndex(t *testing.T) {
	waits := func(index int) string {
		return fmt.Sprintf("state pod failure back-off: index %d has had 1 failure: its next pod is created 10s after the last failure", index)
	}
	const creating = "act spec.parallelism: 0 pods are active, 2 are desired: creating 1"
	for _, test := range []struct {
		why     string
		pods    []any
		create  []int
		requeue time.Duration
		reasons []string
	}{
		{"the shortest wait decides", []any{0, "failed@8", 1, "failed@6"}, []int{}, 4 * time.Second, []string{waits(1)}},
		{"the lowest index explains equal waits", []any{0, "failed@6", 1, "failed@6"}, []int{}, 4 * time.Second, []string{waits(0)}},
		{"a new pod triggers the next sync", []any{0, "failed@6", 1, "failed@2"}, []int{1}, 0, []string{waits(0), creating}},
	} {
		j := newJob(both(indexedJob(2, 2), perIndex(5)))
		p := job.Controller{}.Plan(job.Observation{Now: at(12), Job: j, Pods: indexedPods(j, test.pods...)})
		assert.Equal(t, test.create, indexesOf(p), test.why)
		assert.Equal(t, test.requeue, p.Findings.RequeueAfter, test.why)
		assert.Equal(t, test.reasons, sorts(p.Findings.Why), test.why)
	}
}

func TestAFailedIndexIsExplainedOnce(t *testing.T) {
	j := newJob(both(indexedJob(3, 3), perIndex(0)))
	j.Status.FailedIndexes = new("0")
	p := job.Controller{}.Plan(job.Observation{Now: at(2), Job: j, Pods: indexedPods(j, 0, "failed@1", 1, "failed@1", 1, "failed@1", 2, "running")})
	assert.Equal(t, []string{"act spec.backoffLimitPerIndex: index 1 has failed permanently, with more failures than the limit of 0"}, sorts(p.Findings.Why))
	assert.Zero(t, p.Findings.RequeueAfter, "no index awaits a retry")
}

// Such a Job is invalid, but the controller does not validate Jobs.
func TestALimitPerIndexHoldsNoPodOfANonIndexedJob(t *testing.T) {
	j := newJob(perIndex(1))
	d := job.Controller{}.Reconcile(job.Observation{Now: at(2), Job: j, Pods: newPods(j, "failed@1")})
	assert.Equal(t, []string{"pi-1"}, namesOfPods(d.Release))
}
