package cronjobcontroller

import (
	"time"

	"github.com/jobsim/jobsim/internal/util/random"
)

// Stop stops the controller until Start or Restart is called.
func (c *Controller) Stop() {
	c.stopped = true
	c.shutDown()
}

// Start starts a stopped controller, which then syncs every CronJob. A crashed controller first
// waits for its lease.
func (c *Controller) Start() {
	c.stopped = false
	c.startUp()
}

// Restart stops the controller and starts it again.
func (c *Controller) Restart() {
	c.Stop()
	c.Start()
}

// shutDown discards the state that a real controller keeps only in memory.
func (c *Controller) shutDown() {
	c.down = true
	for _, o := range c.observers {
		o.stopped()
	}
	c.opts.Events.DropBacklog()
	c.queue.Clear()
	c.resyncs.Clear()
}

// startUp lists and queues all CronJobs as a new process does, unless the controller is running or
// must stay down.
func (c *Controller) startUp() {
	if !c.down || c.stopped || c.opts.Client.Crashed() {
		return
	}
	c.opts.View.Relist()
	c.down = false
	c.startResync()
	for r := range c.opts.View.CronJobs.All("") {
		c.opts.Events.ForgetAll(r) // a new process does not know the earlier events
		c.queue.Add(r.Key())
	}
}

// minResyncPeriod is kube-controller-manager's --min-resync-period.
const minResyncPeriod = 12 * time.Hour

// startResync chooses the resync period of a new process (upstream: ResyncPeriod in
// cmd/kube-controller-manager).
func (c *Controller) startResync() {
	c.started, c.resyncPeriod = c.opts.Loop.Elapsed(), c.opts.ResyncPeriod
	if c.resyncPeriod == 0 {
		source := random.New(c.opts.Seed).Name("resync period").Number(int64(c.started)).Source()
		c.resyncPeriod = minResyncPeriod + time.Duration(source.Uint64()%uint64(minResyncPeriod))
	}
	c.scheduleResync()
}

// resync queues every CronJob (upstream: updateCronJob, with an unchanged object).
func (c *Controller) resync(struct{}) error {
	for r := range c.opts.View.CronJobs.All("") {
		c.queue.Add(r.Key())
	}
	c.scheduleResync()
	return nil
}

// scheduleResync schedules the next resync if there is a CronJob.
func (c *Controller) scheduleResync() {
	if c.opts.View.CronJobs.Len() > 0 && !c.down {
		c.resyncs.AddInBackground(struct{}{}, c.resyncPeriod-(c.opts.Loop.Elapsed()-c.started)%c.resyncPeriod)
	}
}

// OnlyResyncs reports whether the loop has no pending tasks other than resyncs. A resync of
// unchanged CronJobs can only repeat their events.
func (c *Controller) OnlyResyncs() bool { return c.opts.Loop.OnlyTimers(c.resyncs.Owns) }
