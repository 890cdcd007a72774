package job_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// PlanCounted gets only the counts of a Job's 1,000 active pods. It must return the same plan as Plan, or
// return false if it needs the individual pods, for example to delete some.
func TestPlanCounted(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*job.Job)
		seen   []string // the pods in the Observation, in addition to the 1,000 counted pods
		ok     bool
	}{
		{"nothing to do", nil, nil, true},
		{"pods have ended", nil, []string{"succeeded@5", "failed@7", "terminating"}, true},
		{"one more running pod is observed", nil, []string{"running"}, false}, // 1,001 pods exceed the parallelism
		{"parallelism is lowered", func(j *job.Job) { j.Spec.Parallelism = new(int32(3)) }, nil, false},
		{"suspended", func(j *job.Job) { j.Spec.Suspend = new(true) }, nil, false},
		{"past the backoffLimit", func(j *job.Job) { j.Spec.BackoffLimit = new(int32(0)) }, []string{"failed@5"}, false},
		{"containers restart too often", func(j *job.Job) {
			j.Spec.BackoffLimit, j.Spec.Template.Spec.RestartPolicy = new(int32(1000)), pod.RestartOnFailure
		}, nil, false},
		{"containers restart", func(j *job.Job) {
			j.Spec.BackoffLimit, j.Spec.Template.Spec.RestartPolicy = new(int32(1001)), pod.RestartOnFailure
		}, nil, true},
		{"being deleted", func(j *job.Job) { j.DeletionTimestamp = new(at(1)) }, nil, false},
		{"indexed", func(j *job.Job) { j.Spec.CompletionMode = new(job.Indexed) }, nil, false},
		{"the status lists uncounted pods", func(j *job.Job) { j.Status.UncountedTerminatedPods.Failed = []jobsim.UID{"pod-1"} }, nil, false},
		{"the Job is complete", func(j *job.Job) {
			j.Status.Conditions = []job.Condition{{Type: job.Complete, Status: jobsim.ConditionTrue}}
		}, nil, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := newJob(func(j *job.Job) {
				j.Spec.Completions, j.Spec.Parallelism = new(int32(5000)), new(int32(1000))
				if c.change != nil {
					c.change(j)
				}
			})
			var rest job.PodCounts
			active := newPods(j, slices.Repeat([]string{"ready", "pending"}, 500)...)
			for i, p := range active {
				p.Status.ContainerStatuses = []pod.ContainerStatus{{RestartCount: int32(i % 3)}}
				rest.Count(p, 1)
			}
			assert.Equal(t, job.PodCounts{Active: 1000, Ready: 500, Restarts: 999}, rest)
			rest.Count(active[7], -1)
			active[7].Status.ContainerStatuses[0].RestartCount++
			rest.Count(active[7], 1)

			o := job.Observation{Now: at(10), Job: j, Pods: newPods(j, c.seen...)}
			got, ok := job.Controller{}.PlanCounted(o, rest)
			assert.Equal(t, c.ok, ok)
			if ok {
				o.Pods = append(active, o.Pods...)
				assert.Empty(t, cmp.Diff(job.Controller{}.Plan(o), got))
			}
		})
	}
}

func TestPlanSummarizedEqualsPlan(t *testing.T) {
	j := newJob(indexedJob(4, 4))
	pods := indexedPods(j, 3, "running", 3, "failed@1", 1, "failed@1")
	o := job.Observation{Now: at(30), Job: j}
	var rest job.PodSummary
	for _, empty := range []*job.PodSummary{nil, &rest} {
		suspended := job.Observation{Now: at(30), Job: newJob(suspendedJob)}
		got, ok := job.Controller{}.PlanSummarized(suspended, empty)
		assert.True(t, ok, "no pod is omitted")
		assert.Empty(t, cmp.Diff(job.Controller{}.Plan(suspended), got))
	}

	rest.Add(pods[0])
	rest.Remove(pods[1]) // a pod that has ended occupies no index
	rest.Add(pods[2])
	got, ok := job.Controller{}.PlanSummarized(o, &rest)
	assert.True(t, ok)
	assert.Equal(t, []int{0, 1, 2}, indexesOf(got))
}

func TestPlanCountedAppliesDefaults(t *testing.T) {
	j := job.New("pi", "perl")
	j.Status.Succeeded = 1
	_, ok := job.Controller{}.PlanCounted(job.Observation{Job: j}, job.PodCounts{Active: 1})
	assert.False(t, ok, "the default of one completion is reached, so the active pod must be deleted")
}

func TestANilPodSummaryIgnoresPods(t *testing.T) {
	var s *job.PodSummary
	p := newPods(newJob(nil), "running")[0]
	assert.NotPanics(t, func() { s.Add(p); s.Remove(p) })
}
