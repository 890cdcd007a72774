package sim_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// heavy lists Jobs that each make the cluster use a lot of memory in a different way.
var heavy = []struct {
	what string
	edit func(*job.Job)
	work workload.Workload
}{
	{"pods that succeed", func(j *job.Job) { j.Spec.Parallelism = new(int32(100)) }, workload.Succeed()},
	{"pods that fail", func(j *job.Job) { j.Spec.Parallelism = new(int32(100)) }, workload.Fail()},
	{"logs", func(j *job.Job) { j.Spec.Parallelism = new(int32(100)) }, workload.Succeed().WithLog(strings.Repeat("{replica}", 1000))},
	{"crash loops", func(j *job.Job) {
		j.Spec.Parallelism = new(int32(1000))
		j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
	}, workload.Fail()},
	{"reasons", func(j *job.Job) { j.Spec.Parallelism = new(int32(100)) }, workload.Func(func(a workload.Attempt) workload.Outcome {
		return workload.Outcome{ExitCode: int32(1 + a.Replica%250)}
	})},
	{"messages", func(j *job.Job) { j.Spec.Parallelism = new(int32(100)) }, workload.Func(func(a workload.Attempt) workload.Outcome {
		return workload.Outcome{ExitCode: 1, Message: strings.Repeat(strconv.Itoa(a.Replica), 1000)}
	})},
	{"many containers at once", func(j *job.Job) { j.Spec.Template, j.Spec.Parallelism = jobOf(200).Spec.Template, new(int32(1000)) }, workload.Hang()},
	{"labels", indexedWithLabels(100), workload.Hang()},
	{"containers", func(j *job.Job) { j.Spec.Template = jobOf(50).Spec.Template }, workload.Succeed()},
}

func heavyJob(edit func(*job.Job)) *job.Job {
	j := job.New("heavy", "busybox")
	j.Spec.Completions, j.Spec.BackoffLimit = new(int32(2_000_000_000)), new(int32(2_000_000_000))
	edit(j)
	return j
}

// A run stops when the cluster's estimated size exceeds MaxBytes. At that point, the real heap growth must
// be between a third of the limit and twice the limit.
func TestMaxBytes(t *testing.T) {
	slow.Test(t)
	const bound = 10 << 20
	for _, h := range heavy {
		before := heap()
		c, err := sim.New(sim.Config{Workload: h.work, MaxBytes: bound})
		require.NoError(t, err)
		require.NoError(t, c.Create(heavyJob(h.edit)))
		err = c.Run()
		bounded, ok := errors.AsType[*sim.BoundError](err)
		require.Truef(t, ok, "%s: %v", h.what, err)
		assert.Equal(t, sim.ByteBound, bounded.Kind, h.what)
		assert.Equal(t, "10485760 stored bytes", bounded.Bound, h.what)
		assert.ErrorContains(t, bounded, "ttlSecondsAfterFinished", h.what)
		assert.Contains(t, err.Error(), "job default/heavy", h.what)
		used, counted := heap()-before, c.Weight()
		t.Logf("%s: counted %d, in use %d, ratio %.2f, %s, %d pods", h.what, counted, used, float64(used)/float64(counted), c.Elapsed().Round(time.Second), c.Totals().Pods)
		assert.Less(t, used, int64(2*bound), h.what)
		assert.Greater(t, used, int64(bound/3), h.what)
	}
}

// A termination message that many pods share counts only once toward MaxBytes.
func TestMaxBytesSharedMessage(t *testing.T) {
	message := strings.Repeat("x", 4000)
	c, err := sim.New(sim.Config{MaxBytes: 10 << 20, Workload: workload.Func(func(workload.Attempt) workload.Outcome {
		return workload.Outcome{Message: message}
	})})
	require.NoError(t, err)
	j := task("x", parallel(4000, 1000))
	j.Spec.CompletionMode = new(job.Indexed)
	require.NoError(t, c.Create(j))
	require.NoError(t, c.Run())
}

func indexedWithLabels(n int) func(*job.Job) {
	return func(j *job.Job) {
		j.Spec.CompletionMode, j.Spec.Parallelism = new(job.Indexed), new(int32(100_000))
		j.Spec.Template.Labels = map[string]string{}
		for i := range n {
			j.Spec.Template.Labels[strconv.Itoa(i)] = "a"
		}
	}
}

// A large template counts toward MaxBytes each time it is copied into a pod or Job, so the run stops after
// a small number of pods.
func TestMaxBytesOfLargeTemplates(t *testing.T) {
	j, cj := heavyJob(indexedWithLabels(20_000)), newCronJob("often", "* * * * *")
	cj.Spec.JobTemplate.Spec.Template.Labels = j.Spec.Template.Labels
	for _, o := range []jobsim.Object{j, cj} {
		c := newCluster(t, sim.Config{Workload: workload.Hang(), MaxBytes: 10 << 20}, o)
		assert.ErrorContains(t, c.RunFor(2*time.Hour), "the limit of 10485760 stored bytes was reached")
		assert.Less(t, c.Totals().Pods, int64(60))
	}
}
