package cronjob_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// cmp.Diff needs no options to compare the arguments and results of Plan and Settle.
func TestDecisionsCompareAsTheyAre(t *testing.T) {
	cj := &cronjob.CronJob{}
	cj.Name, cj.UID, cj.CreationTimestamp, cj.Spec.Schedule = "nightly", "u", time.Unix(1e9, 0).UTC(), "* * * * *"
	cj.Spec.JobTemplate.Spec = job.New("nightly", "busybox").Spec
	cj.SetDefaults()
	c := cronjob.Controller{}
	observe := func() cronjob.Observation {
		schedule, err := c.Schedule(cj)
		require.NoError(t, err)
		return cronjob.Observation{
			Now: cj.CreationTimestamp.Add(time.Minute), CronJob: cj, Schedule: &schedule,
			Reads: cronjob.Reads{JobErrs: map[string]error{"a": errors.New("refused")}},
		}
	}
	refused := func(err error) cronjob.Results {
		return cronjob.Results{Delete: []error{errors.New("gone")}, CreateErr: err}
	}
	plan := c.Plan(observe())
	require.NotNil(t, plan.Create)
	assert.Empty(t, cmp.Diff(observe(), observe()))
	assert.Empty(t, cmp.Diff(plan, c.Plan(observe())))
	assert.Empty(t, cmp.Diff(refused(errors.New("quota")), refused(errors.New("quota"))))
	settle := func(r cronjob.Results) cronjob.Outcome { return c.Settle(observe(), plan, r) }
	assert.Empty(t, cmp.Diff(settle(refused(errors.New("quota"))), settle(refused(errors.New("quota")))))
	assert.NotEmpty(t, cmp.Diff(settle(refused(errors.New("quota"))), settle(cronjob.Results{})))
	assert.NotEmpty(t, cmp.Diff(observe(), cronjob.Observation{}))
	assert.NotEmpty(t, cmp.Diff(plan, cronjob.Plan{}))
}

func TestResultsAreEqualIfSettleMakesTheSameOfThem(t *testing.T) {
	quota := errors.New("quota")
	sameText := errors.New(cronjob.ErrNamespaceTerminating.Error())
	for _, c := range []struct {
		a, b cronjob.Results
		want bool
		why  string
	}{
		{cronjob.Results{}, cronjob.Results{Replace: []error{nil}}, true, "no failure"},
		{cronjob.Results{CreateErr: quota}, cronjob.Results{CreateErr: errors.New("quota")}, true, "the same text"},
		{cronjob.Results{CreateErr: quota}, cronjob.Results{}, false, "a failure and none"},
		{cronjob.Results{CreateErr: cronjob.ErrAlreadyExists}, cronjob.Results{CreateErr: errors.New(cronjob.ErrAlreadyExists.Error())}, false, "a name that is taken"},
		{cronjob.Results{Replace: []error{&cronjob.GetError{Err: quota}}}, cronjob.Results{Replace: []error{quota}}, false, "a read and a deletion"},
		{cronjob.Results{Delete: []error{quota}}, cronjob.Results{Delete: []error{nil, quota}}, false, "different deletions fail"},
		{cronjob.Results{CreateErr: cronjob.ErrNamespaceTerminating}, cronjob.Results{CreateErr: sameText}, false, "a namespace that is being deleted"},
		{cronjob.Results{Created: job.New("a", "b")}, cronjob.Results{Created: job.New("a", "b")}, true, "the same Job"},
		{cronjob.Results{Created: job.New("a", "b")}, cronjob.Results{Created: job.New("a", "c")}, false, "another Job"},
	} {
		assert.Equal(t, c.want, c.a.Equal(c.b), c.why)
		assert.Equal(t, c.want, c.b.Equal(c.a), c.why)
	}
}

func TestReadsEqual(t *testing.T) {
	reads := func() cronjob.Reads {
		return cronjob.Reads{CronJob: newCronJob(), Jobs: newJobs("a"), CronJobErr: errors.New("x"), JobErrs: map[string]error{"b": errors.New("y")}}
	}
	assert.True(t, reads().Equal(reads()))
	for why, change := range map[string]func(*cronjob.Reads){
		"another CronJob":           func(r *cronjob.Reads) { r.CronJob = newCronJob(suspended) },
		"another Job":               func(r *cronjob.Reads) { r.Jobs = newJobs("c") },
		"no error for the CronJob":  func(r *cronjob.Reads) { r.CronJobErr = nil },
		"another error for a Job":   func(r *cronjob.Reads) { r.JobErrs["b"] = errors.New("z") },
		"an error for one more Job": func(r *cronjob.Reads) { r.JobErrs["c"] = errors.New("y") },
	} {
		changed := reads()
		change(&changed)
		assert.False(t, reads().Equal(changed), why)
	}
}
