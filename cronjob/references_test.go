package cronjob_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/job"
)

// hangingJobs syncs a CronJob three times, as a scheduler would, and returns its Jobs, which never finish.
func hangingJobs(t *testing.T, c *cronjob.CronJob, every time.Duration, fillsUID bool) (jobs []*job.Job) {
	now := c.CreationTimestamp.Add(time.Second)
	for range 3 {
		now = now.Add(every)
		d := cronjob.Controller{}.Reconcile(cronjob.Observation{Now: now, CronJob: c, Jobs: jobs})
		assert.NotRegexp(t, "MissingJob|UnexpectedJob", shown(d))
		jobs = slices.DeleteFunc(jobs, func(j *job.Job) bool { return slices.Contains(d.Replace, j) })
		if j := d.Create; j != nil {
			assert.Equal(t, c.Namespace, j.Namespace)
			require.NoError(t, j.Prepare())
			jobs = append(jobs, j)
			if fillsUID {
				d.Status.Active[len(d.Status.Active)-1].UID = j.UID
			}
		}
		if d.Status != nil {
			c.Status = *d.Status
		}
	}
	return jobs
}

func TestReconcileFindsTheJobsThatItAskedFor(t *testing.T) {
	for _, c := range []struct {
		policy cronjob.ConcurrencyPolicy
		every  time.Duration
		want   int
	}{
		{cronjob.ReplaceConcurrent, time.Hour, 1},
		{cronjob.ForbidConcurrent, time.Hour, 1},
		{cronjob.AllowConcurrent, time.Hour, 3},
		{cronjob.AllowConcurrent, 10 * time.Second, 1}, // the slots of one minute share a Job
	} {
		for _, namespace := range []string{"", "default"} {
			for _, fillsUID := range []bool{false, true} {
				cj := newCronJob(policy(c.policy), schedule("@every "+c.every.String()))
				cj.Namespace = namespace
				jobs := hangingJobs(t, cj, c.every, fillsUID)
				assert.Equal(t, c.want, len(jobs), "%v in %q, fillsUID: %v", c, namespace, fillsUID)
			}
		}
	}
}

func TestPartialReferences(t *testing.T) {
	type ref = jobsim.ObjectReference
	for _, c := range []struct {
		ref      ref
		jobs     []*job.Job
		isActive bool
		why      string
	}{
		{ref{Name: "a"}, newJobs("a"), true, "only a name"},
		{ref{Name: "a", UID: "a"}, newJobs("a"), true, "no namespace"},
		{ref{Name: "a", Namespace: "default"}, newJobs("a"), true, "no UID"},
		{ref{Name: "a"}, newJobs("b"), false, "another name"},
		{ref{Name: "a"}, newJobs("!a"), false, "another owner"},
		{ref{Name: "a", UID: "earlier"}, newJobs("a"), false, "another UID"},
		{ref{Name: "a", Namespace: "shop"}, newJobs("a"), false, "another namespace"},
		{ref{Name: "a"}, []*job.Job{nil}, false, "a nil Job"},
	} {
		cj, stale := newCronJob(policy(cronjob.ReplaceConcurrent)), newCronJob(policy(cronjob.ReplaceConcurrent))
		cj.Status.Active = []ref{c.ref}
		before := clone.Of(cj)
		for source, o := range map[string]cronjob.Observation{
			"cache":         {CronJob: cj, Jobs: c.jobs},
			"fresh Jobs":    {CronJob: cj, Reads: cronjob.Reads{Jobs: c.jobs}},
			"fresh CronJob": {CronJob: stale, Jobs: c.jobs, Reads: cronjob.Reads{CronJob: cj}},
		} {
			o.Now = moment(t, "2026-01-01T02:00:00.1Z")
			assert.Equal(t, c.isActive, len(cronjob.Controller{}.Reconcile(o).Replace) == 1, "%s: %s", c.why, source)
			assert.Equal(t, before, cj, "the CronJob is unchanged")
		}
	}
}

// The simulator calls Plan, which must treat an exported status as Kubernetes does.
func TestPlanDoesNotCompleteReferences(t *testing.T) {
	cj := newCronJob(policy(cronjob.ForbidConcurrent))
	cj.Status.Active = []jobsim.ObjectReference{{Name: "a"}}
	o := cronjob.Observation{Now: moment(t, "2026-01-01T02:00:00.1Z"), CronJob: cj, Jobs: newJobs("a")}
	assert.NotNil(t, cronjob.Controller{}.Plan(o).Create)
	assert.Nil(t, cronjob.Controller{}.Reconcile(o).Create)
}
