package job_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// The package comment says what a caller loses if it does not store the back-off record.
func TestDelaysWithAndWithoutTheBackoffRecord(t *testing.T) {
	plain := job.New("pi", "perl").WithBackoffLimit(3)
	perIndex := job.New("pi", "perl").WithCompletionMode(job.Indexed).WithCompletions(1).WithBackoffLimitPerIndex(3)
	assert.Equal(t, []int{0, 10, 30, 70}, startsOfFailingPods(t, *plain, true))
	assert.Equal(t, []int{0, 2, 4, 6}, startsOfFailingPods(t, *plain, false))
	assert.Equal(t, []int{0, 10, 30, 70}, startsOfFailingPods(t, *perIndex, false))
}

// startsOfFailingPods syncs the Job once a second, and returns the seconds at which it creates pods. Each pod fails at once.
func startsOfFailingPods(t *testing.T, j job.Job, storesRecord bool) (starts []int) {
	require.NoError(t, j.Prepare())
	o := job.Observation{Job: &j}
	for second := 0; second < 100 && !j.Status.Finished(); second++ {
		o.Now = at(float64(second))
		d := job.Controller{}.Reconcile(o)
		for _, c := range d.Create {
			p := j.NewPod(c)
			p.Name = fmt.Sprint(p.GenerateName, len(o.Pods))
			p.UID, p.CreationTimestamp = jobsim.UID(p.Name), o.Now
			finish(p, pod.Failed, second)
			o.Pods = append(o.Pods, p)
			starts = append(starts, second)
		}
		for _, p := range d.Release {
			p.Finalizers = nil
		}
		j.Status = *cmp.Or(d.Final, d.Status, &j.Status)
		if storesRecord {
			o.Backoff = d.Backoff
		}
	}
	return starts
}
