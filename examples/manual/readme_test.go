package demo

import (
	"testing"
	"time"

	"github.com/benbjohnson/clock"
	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestReconcile(t *testing.T) {
	j := job.New("pi", "perl:5.34").WithCompletions(5).WithParallelism(2)
	if err := j.Prepare(); err != nil { // it defaults and validates, as the API server does
		t.Fatal(err)
	}
	d := job.Controller{}.Reconcile(job.Observation{Job: j, Pods: nil, Now: time.Now()})
	t.Log(len(d.Create), d.Why) // 2 pods to create, with j.NewPod, and the reasons

	assert.Len(t, d.Create, 2)
	assert.NotEmpty(t, d.Why)
	assert.Equal(t, "pi-", j.NewPod(d.Create[0]).GenerateName)
}

func TestFollow(t *testing.T) {
	c := simtest.New(t, sim.Config{Workload: workload.MustParseRun("succeed after 20m")}, job.New("pi", "perl:5.34"))
	mock := clock.NewMock() // github.com/benbjohnson/clock
	mock.Set(c.Now())
	live := sim.Follow(c, mock)
	defer live.Stop()
	mock.Add(time.Hour)
	err := live.Do(func(c *sim.Cluster) error { // another goroutine advances c, so use it only in Do
		assert.Equal(t, job.Complete, c.Result("default", "pi").Status)
		return nil
	})
	assert.NoError(t, err)
}
