package sweep

import (
	"cmp"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// This file ends the Jobs that concurrencyPolicy Replace would delete. A sweep's cluster has no CronJob to do that.

// A replacement is the time at which a CronJob deletes its Job, unless that Job has finished.
type replacement struct {
	job   *jobsim.ObjectMeta
	after time.Duration
}

// replacedAfter returns the least time that a Job of o has until the next Job replaces it. It returns 0 if that does
// not happen within the time limit of a run.
func (s *Scenario) replacedAfter(o jobsim.Object) time.Duration {
	gap, _ := firstrun.ReplacedAfter(s.Config.CronJobController, o, cmp.Or(s.Config.Start, sim.DefaultStart))
	if gap > s.maxTime() {
		return 0
	}
	return gap
}

// onlyJobReplacedAfter is like replacedAfter, for a prepared scenario with one Job.
func (s *Scenario) onlyJobReplacedAfter() time.Duration {
	if len(s.replacements) == 0 {
		return 0
	}
	return s.replacements[0].after
}

// replacedJobs counts the Jobs that were replaced in one run.
type replacedJobs struct {
	count int64
	last  time.Duration
	// isFirstFailure is set if no Job had failed before.
	isFirstFailure bool
}

// plan makes c delete r's Job when its time is up. The deletion precedes the Job's sync at that instant, as the CronJob
// controller's does.
func (j *replacedJobs) plan(c *sim.Cluster, r replacement) {
	c.At(r.after, func(c *sim.Cluster) error {
		jobs := c.Jobs(cmp.Or(r.job.Namespace, sim.DefaultNamespace))
		i := slices.IndexFunc(jobs, r.deletes)
		if i < 0 {
			return nil
		}
		j.count++
		j.last = r.after
		j.isFirstFailure = j.isFirstFailure || c.Totals().Failed == 0
		return c.DeleteJob(jobs[i].Namespace, jobs[i].Name, jobsim.PropagateBackground)
	})
}

// deletes reports whether the stored Job is r's Job, and is unfinished.
func (r replacement) deletes(stored *job.Job) bool {
	hasName := stored.Name == r.job.Name || r.job.Name == "" && stored.GenerateName == r.job.GenerateName
	return hasName && !stored.Status.Finished()
}

// asFailed returns a cluster's totals, with the replaced Jobs counted as failed.
func (j *replacedJobs) asFailed(t sim.Totals) sim.Totals {
	t.Failed += j.count
	t.Finished = max(t.Finished, j.last)
	if j.isFirstFailure {
		t.FirstFailure = EndReplaced
	}
	return t
}
