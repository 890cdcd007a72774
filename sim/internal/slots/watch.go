package slots

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// watch subscribes to the objects and the controller. It returns the function that stops observing
// the controller. Jobs that are already running count as overlaps, but their slots are not yielded.
func (f *follower) watch() (cancel func()) {
	objects, controller := f.opts.Objects, f.opts.Controller
	for r := range objects.Jobs.All(f.owner.Namespace()) {
		if j := r.Get(); f.owns(j) && !j.Status.Finished() && j.DeletionTimestamp == nil {
			if _, ok := cronjob.SlotOf(j.ObjectMeta); ok {
				f.running[j.UID] = &jobSlot{}
			}
		}
	}
	f.outcomes.standing = controller.Standing(f.owner.Key())
	objects.Jobs.Subscribe(f.jobChanged)
	objects.CronJobs.Subscribe(f.cronJobChanged)
	return controller.Observe(f.synced, func() { f.outcomes.controllerStopped(f.opts.Loop.Now()) })
}

func (f *follower) owns(j *job.Job) bool {
	ref := j.ControllerOf()
	return ref != nil && ref.UID == f.owner.UID()
}

func (f *follower) synced(r *store.CronJob, d cronjob.SlotDecision, standing cronjob.SlotOutcome) {
	if r.Origin() == f.owner {
		f.outcomes.synced(f.opts.Loop.Now(), d, r.Get().Spec.StartingDeadlineSeconds, standing)
	}
}

// cronJobChanged handles the deletion of the CronJob and edits of its schedule.
func (f *follower) cronJobChanged(c store.Change[cronjob.CronJob]) {
	if f.stopped || c.Row != f.owner {
		return
	}
	now := f.opts.Loop.Now()
	if c.Type == store.Deleted {
		f.outcomes.override(now, cronjob.SlotIsDeleted)
		return
	}
	switch s, err := f.opts.Settings.Schedule(c.Row.Get()); {
	case err != nil || !s.Equal(f.schedule):
		f.outcomes.override(now, outcomeScheduleEdited)
	case f.outcomes.overridden:
		f.outcomes.resume(now)
	}
}

// jobChanged records when the CronJob's Jobs start and end.
func (f *follower) jobChanged(c store.Change[job.Job]) {
	j := c.Row.Get()
	if f.stopped || !f.owns(j) {
		return
	}
	switch s := f.running[j.UID]; {
	case c.Type == store.Added:
		f.jobCreated(j)
	case s == nil:
	case j.Status.Finished():
		result := resultFailed
		if j.Status.IsTrue(job.Complete) {
			result = resultCompleted
		}
		f.jobEnded(j, s, result)
	case c.Type == store.Deleted || j.DeletionTimestamp != nil:
		f.jobEnded(j, s, resultDeleted)
		if now := f.opts.Loop.Elapsed(); f.deletedAt != now {
			f.deleted, f.deletedAt = nil, now
		}
		f.deleted = append(f.deleted, s)
	}
}

// jobCreated assigns a new Job to its slot. It ignores a Job that was created by hand.
func (f *follower) jobCreated(j *job.Job) {
	t, ok := cronjob.SlotOf(j.ObjectMeta)
	if !ok || !t.Before(f.end) {
		return
	}
	s := f.slotAt(t.In(f.schedule.Location()))
	s.Outcome, s.Start, s.Job, s.Result = cronjob.SlotRuns, f.localNow(), j.Name, resultUnfinished
	s.Overlaps = len(f.running)
	if f.deletedAt == f.opts.Loop.Elapsed() {
		for _, d := range f.deleted {
			d.Result = resultReplaced
		}
		f.deleted = nil
	}
	f.running[j.UID] = s
}

func (f *follower) jobEnded(j *job.Job, s *jobSlot, result Result) {
	s.Result, s.End, s.ended = result, f.localNow(), true
	delete(f.running, j.UID)
}

// slotAt returns the element of f.jobs for the time t, after inserting it if necessary.
func (f *follower) slotAt(t time.Time) *jobSlot {
	i, found := slices.BinarySearchFunc(f.jobs, t, func(s *jobSlot, t time.Time) int { return s.Time.Compare(t) })
	if !found {
		f.jobs = slices.Insert(f.jobs, i, &jobSlot{Slot: Slot{Slot: cronjob.Slot{Time: t}}})
	}
	return f.jobs[i]
}

// localNow returns the current time in the schedule's time zone.
func (f *follower) localNow() time.Time { return f.opts.Loop.Now().In(f.schedule.Location()) }
