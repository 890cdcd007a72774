package cronjob_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

func TestNewAndWithSetFieldsOnACopy(t *testing.T) {
	j := job.New("dump", "postgres")
	j.Namespace, j.Labels = "db", map[string]string{"app": "db"}
	base := cronjob.New("backup", "@daily", j)
	c := base.WithConcurrencyPolicy(cronjob.ForbidConcurrent).WithStartingDeadlineSeconds(60).WithTimeZone("UTC").
		WithSuspend(true).WithSuccessfulJobsHistoryLimit(5).WithFailedJobsHistoryLimit(2)
	assert.Equal(t, jobsim.ObjectMeta{Name: "backup", Namespace: "db"}, c.ObjectMeta)
	assert.Equal(t, cronjob.Spec{
		Schedule: "@daily", ConcurrencyPolicy: cronjob.ForbidConcurrent, StartingDeadlineSeconds: new(int64(60)),
		TimeZone: new("UTC"), Suspend: new(true), SuccessfulJobsHistoryLimit: new(int32(5)), FailedJobsHistoryLimit: new(int32(2)),
		JobTemplate: cronjob.JobTemplate{ObjectMeta: jobsim.ObjectMeta{Labels: j.Labels}, Spec: j.Spec},
	}, c.Spec)
	c.SetDefaults()
	assert.Empty(t, cronjob.Validate(c))

	assert.Equal(t, cronjob.New("backup", "@daily", j), base)
	base.SetDefaults()
	assert.Equal(t, job.New("dump", "postgres").Spec, j.Spec)
}

// failureLog records the message of a failed assertion.
type failureLog struct{ text string }

func (f *failureLog) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

func TestObjectsPrintWithoutAddresses(t *testing.T) {
	j := job.New("pi", "perl", "a && b").WithBackoffLimit(4)
	p := j.NewPod(job.Creation{})
	p.Status.ContainerStatuses = []pod.ContainerStatus{{State: pod.ContainerState{Terminated: &pod.ContainerStateTerminated{ExitCode: 42}}}}
	for _, test := range []struct {
		value any
		want  string
	}{
		{job.Status{Ready: new(int32(2))}, `{"ready":2}`},
		{&job.Status{FailedIndexes: new("1,3")}, `{"failedIndexes":"1,3"}`},
		{j, `"a && b"`},
		{*p, `"controller":true`},
		{[]*pod.Pod{p}, `"exitCode":42`},
		{p.Status, `"exitCode":42`},
		{cronjob.New("pi", "@daily", j), `"backoffLimit":4`},
		{cronjob.Status{Active: []jobsim.ObjectReference{{Name: "pi-1"}}}, `{"active":[{"name":"pi-1"}]}`},
	} {
		var failure failureLog
		assert.Equal(&failure, nil, test.value)
		for _, text := range []string{failure.text, fmt.Sprintf("%v", test.value), fmt.Sprintf("%+v", test.value)} {
			assert.Contains(t, text, test.want)
			assert.NotRegexp(t, `0x[0-9a-f]{6}`, text)
		}
	}
	assert.Equal(t, "<nil> <nil>", fmt.Sprintf("%v %#v", (*pod.Pod)(nil), (*job.Status)(nil)))
}
