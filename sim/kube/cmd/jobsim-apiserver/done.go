package main

import (
	"errors"
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// stuckAfter is the virtual time that untilDone waits before it treats an inactive Job as stuck. It exceeds the default
// eviction delay, because a Job on a lost node is inactive until its pods are evicted.
const stuckAfter = 10 * time.Minute

// untilDone returns a stop condition for advancing virtual time: every Job has finished or is stuck.
//
// If a CronJob is active, the condition covers only the Jobs that already exist, because new Jobs never stop coming.
// Once stuckAfter has passed, such a Job counts as stuck if it cannot make progress by itself.
func untilDone() goal {
	var waiting []*job.Job
	var earliest time.Duration // in a cluster with a CronJob, the earliest time at which a Job counts as stuck
	started := false
	return func(c *sim.Cluster) time.Duration {
		done, err := c.Done()
		_, endless := errors.AsType[*sim.EndlessError](err)
		waiting = dropFinished(c, waiting)
		takesNewJobs := len(waiting) == 0 && !endless
		if !started || takesNewJobs {
			waiting = dropFinished(c, c.Jobs(""))
			earliest = c.Elapsed() + stuckAfter
			started = true
		}
		next, more := c.Next()
		runIsOver := !more || (done && !endless)
		switch {
		case len(waiting) == 0 || runIsOver:
			return c.Elapsed()
		case !endless:
			earliest = next + stuckAfter
			return next
		case c.Elapsed() < earliest:
			return min(next, earliest)
		case slices.ContainsFunc(waiting, func(j *job.Job) bool { return c.JobGoesOn(j.Namespace, j.Name) }):
			return next
		}
		return c.Elapsed()
	}
}

// dropFinished removes finished and deleted Jobs from the front of jobs.
func dropFinished(c *sim.Cluster, jobs []*job.Job) []*job.Job {
	for ; len(jobs) > 0; jobs = jobs[1:] {
		if j := c.Job(jobs[0].Namespace, jobs[0].Name); j != nil && !j.Status.Finished() {
			break
		}
	}
	return jobs
}

// unfinished returns the Jobs that have not finished, as NAMESPACE/NAME.
func unfinished(c *sim.Cluster) (names []string) {
	for _, j := range c.Jobs("") {
		if !j.Status.Finished() {
			names = append(names, j.Namespace+"/"+j.Name)
		}
	}
	return names
}
