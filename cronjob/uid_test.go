package cronjob_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// uids says which objects have UIDs.
type uids struct{ cronJobs, jobs bool }

// reasonsOfCronJobs syncs three CronJobs that share one list of Jobs, which finish or vanish at random.
func reasonsOfCronJobs(seed uint64, policy cronjob.ConcurrencyPolicy, has uids) (reasons []string) {
	random := rand.New(rand.NewPCG(seed, 0))
	now := time.Date(2026, 1, 1, 0, 30, 0, 0, time.UTC)
	var cronJobs []*cronjob.CronJob
	for _, id := range []struct{ namespace, name string }{{"", "a"}, {"prod", "b"}, {"test", "b"}} {
		c := cronjob.New(id.name, "@hourly", job.New("work", "app")).WithConcurrencyPolicy(policy)
		c.Namespace, c.CreationTimestamp = id.namespace, now
		c.SetDefaults()
		if has.cronJobs {
			c.UID = jobsim.UID(id.namespace + id.name)
		}
		cronJobs = append(cronJobs, c)
	}
	var jobs []*job.Job
	for range 40 {
		now = now.Add(20 * time.Minute)
		for _, c := range cronJobs {
			d := cronjob.Controller{}.Reconcile(cronjob.Observation{Now: now, CronJob: c, Jobs: jobs})
			reasons = append(reasons, fmt.Sprint(d.Why))
			deleted := slices.Concat(d.Delete, d.Replace)
			jobs = slices.DeleteFunc(jobs, func(j *job.Job) bool { return slices.Contains(deleted, j) || random.IntN(50) == 0 })
			if d.Create != nil {
				if has.jobs {
					d.Create.UID = jobsim.UID(c.Namespace + d.Create.Name)
				}
				jobs = append(jobs, d.Create)
			}
			if d.Status != nil {
				c.Status = *d.Status
			}
		}
		for _, j := range jobs {
			if random.IntN(4) == 0 {
				j.Status.Conditions = []job.Condition{{Type: job.Complete, Status: jobsim.ConditionTrue}}
			}
		}
	}
	return reasons
}

func TestReconcileDecidesTheSameWithoutUIDs(t *testing.T) {
	for _, policy := range []cronjob.ConcurrencyPolicy{cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent} {
		for seed := range uint64(30) {
			t.Run(fmt.Sprint(policy, seed), func(t *testing.T) {
				want := reasonsOfCronJobs(seed, policy, uids{cronJobs: true, jobs: true})
				for _, has := range []uids{{}, {cronJobs: true}, {jobs: true}} {
					assert.Equal(t, want, reasonsOfCronJobs(seed, policy, has), "%+v", has)
				}
			})
		}
	}
}

func TestObjectsWithUIDsAreComparedByUIDAlone(t *testing.T) {
	c, jobs := newCronJob(policy(cronjob.ForbidConcurrent), active("a")), newJobs("a")
	jobs[0].Name, jobs[0].OwnerReferences[0].Name = "renamed", "renamed"
	o := cronjob.Observation{Now: moment(t, "2026-01-01T02:00:00.1Z"), CronJob: c, Jobs: jobs}
	assert.Nil(t, cronjob.Controller{}.Reconcile(o).Create)
}
