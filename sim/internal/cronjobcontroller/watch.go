package cronjobcontroller

import (
	"reflect"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// cronJobChanged updates the state of a CronJob and queues it (upstream: enqueueController,
// updateCronJob).
func (c *Controller) cronJobChanged(ch store.Change[cronjob.CronJob]) {
	c.updateState(ch)
	switch {
	case c.down:
	case ch.Type == store.Modified:
		c.queueModified(ch)
	default:
		c.queue.Add(ch.Row.Key())
	}
}

// queueModified queues a modified CronJob, either now or for its next scheduled time.
func (c *Controller) queueModified(ch store.Change[cronjob.CronJob]) {
	change := c.opts.Settings.Changed(ch.Old, ch.Row.Get(), c.opts.Loop.Now())
	c.record(ch.Row, change.Events)
	switch {
	case !change.Sync:
	case change.After > 0:
		c.queue.AddInBackground(ch.Row.Key(), change.After)
	default:
		c.queue.Add(ch.Row.Key())
	}
}

// updateState parses the CronJob's schedule if it has changed, and updates the count of CronJobs
// that will create Jobs forever.
func (c *Controller) updateState(ch store.Change[cronjob.CronJob]) {
	s, cj := c.state.Of(ch.Row), ch.Row.Get()
	sameSchedule := ch.Old != nil && ch.Old.Spec.Schedule == cj.Spec.Schedule && reflect.DeepEqual(ch.Old.Spec.TimeZone, cj.Spec.TimeZone)
	if !sameSchedule {
		s.schedule = nil
		if schedule, err := c.opts.Settings.Schedule(cj); err == nil {
			s.schedule = &schedule
		}
	}
	if s.endless {
		c.endless--
	}
	active := ch.Type != store.Deleted && cj.DeletionTimestamp == nil && !field.ValueOr(cj.Spec.Suspend, false)
	s.endless = active && s.schedule != nil && !s.schedule.Never()
	if s.endless {
		c.endless++
	}
	if ch.Type == store.Added {
		c.scheduleResync()
	}
}

// jobChanged updates the index of Jobs by owner, and queues the CronJobs that owned the Job before
// and after the change (upstream: addJob, updateJob, deleteJob).
func (c *Controller) jobChanged(ch store.Change[job.Job]) {
	owner, old := ch.Row.Get().ControllerOf(), (*jobsim.OwnerReference)(nil)
	if ch.Type == store.Modified {
		old = ch.Old.ControllerOf()
	}
	switch {
	case ch.Type == store.Deleted:
		c.unindex(ch.Row, owner)
	case owner != old && !reflect.DeepEqual(owner, old): // the pointers are usually equal
		c.unindex(ch.Row, old)
		c.index(ch.Row, owner)
		c.queueOwner(ch.Row, old)
	}
	c.queueOwner(ch.Row, owner)
}

func (c *Controller) index(r *store.Job, owner *jobsim.OwnerReference) {
	if owner != nil {
		field.Put(&c.byController, owner.UID, append(c.byController[owner.UID], r))
	}
}

func (c *Controller) unindex(r *store.Job, owner *jobsim.OwnerReference) {
	if owner == nil {
		return
	}
	rest := slices.DeleteFunc(c.byController[owner.UID], func(other *store.Job) bool { return other == r })
	if len(rest) == 0 {
		delete(c.byController, owner.UID)
		return
	}
	c.byController[owner.UID] = rest
}

// queueOwner queues the CronJob that a Job's reference names (upstream: resolveControllerRef).
func (c *Controller) queueOwner(r *store.Job, ref *jobsim.OwnerReference) {
	if ref == nil || ref.Kind != cronjob.Kind || c.down {
		return
	}
	if owner := c.opts.View.CronJobs.Find(r.Namespace(), ref.Name); owner != nil && owner.UID() == ref.UID {
		c.queue.Add(owner.Key())
	}
}
