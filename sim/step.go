package sim

import (
	"time"

	"github.com/jobsim/jobsim"
)

// Next returns the time of the next scheduled task, measured from the start of the cluster. If
// there is no such task, ok is false. Periodic resyncs of unchanged CronJobs (see
// [Config.ResyncPeriod]) do not count as tasks.
func (c *Cluster) Next() (at time.Duration, ok bool) {
	c = c.orZero()
	if c.isZero() {
		return 0, false
	}
	at, ok = c.queue.peek(c.now)
	return at, ok && !c.onlyResyncs()
}

// Step advances virtual time to the next scheduled task and runs that one task. Use it to do your
// own work between steps, such as letting goroutines react to a change. If no tasks are left, Step
// returns an [*IdleError].
func (c *Cluster) Step() error { return c.runStep() }

// Done reports whether [Cluster.Run] would return now. It also returns the error that Run would
// return: a [*PanicError], an [*EndlessError], or an [*IdleError] if only endless retries are left.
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
