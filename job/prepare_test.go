package job_test

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

func TestPrepare(t *testing.T) {
	a, b, own := job.New("a", "perl"), job.New("b", "perl"), job.New("a", "perl")
	own.Namespace, own.UID = "batch", "7"
	for _, j := range []*job.Job{a, b, own} {
		require.NoError(t, j.Prepare())
		assert.Equal(t, int32(6), *j.Spec.BackoffLimit)
		assert.Equal(t, string(j.UID), j.Spec.Selector.MatchLabels[job.ControllerUIDLabel])
	}
	assert.Equal(t, "default", a.Namespace)
	assert.NotEqual(t, a.UID, b.UID)
	assert.Equal(t, "batch/7", own.Namespace+"/"+string(own.UID))
}

func TestPrepareLeavesAnInvalidJobUnchanged(t *testing.T) {
	j := job.New("pi", "perl").WithBackoffLimit(-1)
	var invalid *jobsim.InvalidError
	require.ErrorAs(t, j.Prepare(), &invalid)
	assert.ErrorContains(t, invalid, "spec.backoffLimit")
	assert.Equal(t, job.New("pi", "perl").WithBackoffLimit(-1), j)
}

// reconcileFailing reconciles j with pods that fail at once, and returns how many it created.
func reconcileFailing(t *testing.T, j *job.Job) int {
	o := job.Observation{Job: j, Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	for !j.Status.Finished() {
		require.Less(t, len(o.Pods), 50)
		d := job.Controller{}.Reconcile(o)
		for _, c := range d.Create {
			p := j.NewPod(c)
			p.Name = fmt.Sprint(p.GenerateName, len(o.Pods))
			p.UID, p.Status = jobsim.UID(p.Name), failedAt(o.Now)
			o.Pods = append(o.Pods, p)
		}
		for _, p := range d.Release {
			p.Finalizers = nil
		}
		j.Status, o.Backoff = *cmp.Or(d.Final, d.Status, &j.Status), d.Backoff
		o.Now = o.Now.Add(time.Hour)
	}
	return len(o.Pods)
}

func TestUnpreparedJobRunsLikeAPreparedOne(t *testing.T) {
	base := job.New("pi", "perl")
	for pods, j := range map[int]*job.Job{
		7:  base,
		3:  base.WithBackoffLimit(2),
		10: base.WithCompletionMode(job.Indexed).WithCompletions(5).WithBackoffLimitPerIndex(1),
	} {
		prepared := *j
		require.NoError(t, prepared.Prepare())
		assert.Equal(t, pods, reconcileFailing(t, &prepared))
		assert.Equal(t, pods, reconcileFailing(t, j))
		assert.Equal(t, prepared.Status, j.Status)
		assert.Nil(t, j.Spec.Parallelism, "Reconcile does not change the spec")
	}
}

func TestUnpreparedJobLeavesOtherPodsAlone(t *testing.T) {
	other := job.New("other", "perl").NewPod(job.Creation{})
	d := job.Controller{}.Reconcile(job.Observation{Job: job.New("pi", "perl"), Pods: []*pod.Pod{other, {}}})
	assert.Len(t, d.Create, 1)
	assert.Empty(t, d.Orphan)
	assert.Empty(t, d.Adopt)
}

func TestPrepareSetsTheKind(t *testing.T) {
	j := decodeJob(t, validJob)
	require.NoError(t, j.Prepare())
	assert.Equal(t, jobsim.TypeMeta{APIVersion: "batch/v1", Kind: "Job"}, j.TypeMeta)
}

func TestPrepareAsksForAName(t *testing.T) {
	j := job.New("pi", "perl")
	j.Name = ""
	j.GenerateName = "pi-"
	assert.ErrorContains(t, j.Prepare(), "metadata.name: Required value: Prepare does not use generateName; set Name")
}
