package sim

import (
	"time"

	"github.com/jobsim/jobsim"
)

// Next returns the time of the next scheduled task, measured from the start of the cluster. A task
// is one unit of simulated work, such as a Job sync or a container exit. If none is scheduled, ok
// is false. Periodic resyncs of unchanged CronJobs (see [Config.ResyncPeriod]) do not count as
// tasks.
func (c *Cluster) Next() (at time.Duration, ok bool) {
	c = c.orZero()
	if c.isZero() {
		return 0, false
	}
	at, ok = c.queue.peek(c.now)
	return at, ok && !c.onlyResyncs()
}

// Step advances virtual time to the next scheduled task and runs that one task, such as a Job sync
// or a container exit. Use Step to do your own work between tasks, such as letting goroutines react
// to a change. If no tasks are left, Step returns an [*IdleError].
func (c *Cluster) Step() error { return c.runStep() }

// Done reports whether [Cluster.Run] would return now. If Run would fail, Done also returns the
// error: a [*PanicError] after a panic, an [*EndlessError] if a CronJob keeps scheduling Jobs, or
// an [*IdleError] if only endless retries are left.
func (c *Cluster) Done() (bool, error) {
	c = c.orZero()
	if c.isZero() {
		return true, errZeroCluster
	}
	if c.broken != nil {
		return true, c.broken
	}
	return c.isOver()
}

// UpdateStatus replaces the stored status of an object with the status of o, like an update of the
// status subresource. Use it to set a pod's phase in a test, or to act as the controller of a Job
// that sets managedBy. The object is looked up by namespace and name. If o has a UID or a
// resourceVersion, it must match the stored object.
//
// UpdateStatus returns a *jobsim.InvalidError if the status is invalid, and an *[APIError] for
// other rejections.
func (c *Cluster) UpdateStatus(o jobsim.Object) error {
	if c.isZero() {
		return errZeroCluster
	}
	return c.updateStatus(actorUser, o)
}
