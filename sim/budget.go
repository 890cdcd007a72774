package sim

import (
	"fmt"
	"iter"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/memsize"
	"github.com/jobsim/jobsim/sim/internal/reasonlog"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// measure returns the number of stored objects, and the estimated size of everything that the
// cluster retains.
func (c *clusterState) measure() (objects, bytes int64) {
	var counter memsize.Counter
	bytes = c.events.Size() + c.usage.size()
	if c.accounts != nil {
		bytes += c.accounts.bytes
	}
	for r := range withRetained(&c.store.Jobs) {
		objects++
		bytes += memsize.Object + memsize.JobExtra + memsize.Job(r.Get()) + reasonlog.Size(c.jobController.Why(r)) + reasonlog.Size(c.ttlController.Why(r))
		bytes += c.results.Size(r)
	}
	for r := range withRetained(&c.store.Pods) {
		objects++
		bytes += counter.Pod(r.Outline(), r.Archived()) + c.kubelets.NotesSize(r, &counter)
	}
	for r := range c.store.CronJobs.All("") {
		objects++
		bytes += memsize.Object + memsize.JobExtra + reasonlog.Size(c.cronJobController.Why(r))
	}
	return objects, bytes
}

// withRetained yields a table's current objects, and then the removed objects that it still keeps.
func withRetained[T any](t *store.Table[T]) iter.Seq[*store.Row[T]] {
	return func(yield func(*store.Row[T]) bool) {
		for r := range t.All("") {
			if !yield(r) {
				return
			}
		}
		t.Retained(yield)
	}
}

// countJobSize counts a new Job, whose template may be large, against the memory limit.
func (c *clusterState) countJobSize(change store.Change[job.Job]) {
	if change.Type == store.Added {
		c.budget.Add(memsize.Job(change.Row.Get()))
	}
}

func (c *clusterState) byteBound() error {
	return c.bounded(ByteBound, fmt.Sprintf("%d stored bytes", c.cfg.MaxBytes))
}
