package simenv

import (
	"reflect"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// retriesFail is the name of the disruption that fails a Job and its retries.
const retriesFail = "retries-fail"

// maxFailedRetries is the number of retries that retriesFail hits. A later retry succeeds, so that a function
// that retries without a limit returns.
const maxFailedRetries = 10

// retriesFailDisruption returns a disruption that applies fail-always to a Job, and then to each of its retries.
func retriesFailDisruption() explore.Disruption {
	failAlways := explore.Named("fail-always")[0]
	fail := func(c *sim.Cluster, t explore.Target) error {
		first := c.Job(t.Namespace, t.Job)
		retries := 0
		c.Watch(func(e sim.WatchEvent) {
			j, isJob := e.Object.(*job.Job)
			if e.Type != sim.Added || !isJob || !isRetry(j, first) || retries == maxFailedRetries {
				return
			}
			retries++
			retry := t
			retry.Job = j.Name
			c.At(c.Elapsed(), func(c *sim.Cluster) error { return failAlways.Do(c, retry) })
		})
		return failAlways.Do(c, t)
	}
	return explore.Disruption{Name: retriesFail, Text: "a container always fails, also in each new Job", On: failAlways.On, Do: fail}
}

// isRetry reports whether the later Job j repeats the work of the Job first.
func isRetry(j, first *job.Job) bool {
	return j.Namespace == first.Namespace && reflect.DeepEqual(j.Spec.Template.Spec, first.Spec.Template.Spec)
}
