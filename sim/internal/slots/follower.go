package slots

import (
	"iter"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A follower reports the result of each slot (scheduled time) of one CronJob. To save memory, it
// stores only the slots that have a Job, and recomputes the other slots when it yields them.
type follower struct {
	opts     *Options
	owner    *store.CronJob
	position int // the CronJob's index in Follow's argument, which breaks ties
	schedule cronjob.Schedule
	end      time.Time
	yield    func(Slot) bool
	stopped  bool // yield has returned false
	final    bool // the run has ended, so the remaining slots are yielded as they are

	// ahead iterates over the scheduled times as virtual time reaches them. upcoming is the next of
	// them, or nil at the end. skipped counts the times before upcoming that never occur because of
	// a clock change; they become due together with upcoming.
	ahead    func() (cronjob.Slot, bool)
	upcoming *cronjob.Slot
	skipped  int
	// behind iterates over the scheduled times as they are yielded. head is the next such time, or
	// nil if not fetched yet. due counts the times that have passed but were not yielded.
	behind    func() (cronjob.Slot, bool)
	head      *cronjob.Slot
	due       int
	latestDue time.Time
	outcomes  outcomes
	edit      diagnosis.ScheduleEdit

	// jobs lists the scheduled times that got a Job and have not been yielded, in order.
	jobs []*jobSlot
	// running maps the UID of each unfinished Job to its scheduled time and result.
	running map[jobsim.UID]*jobSlot
	// deleted lists the unfinished Jobs deleted at deletedAt. A Job created then has replaced them.
	deleted   []*jobSlot
	deletedAt time.Duration

	stopAhead, stopBehind func()
}

// A jobSlot is a scheduled time for which the CronJob created a Job.
type jobSlot struct {
	Slot
	ended bool // the Job has finished or was deleted
}

// newFollower returns a follower that reports on a CronJob's scheduled times from now until end.
func newFollower(opts *Options, r *store.CronJob, end time.Time, yield func(Slot) bool) (*follower, error) {
	cj := r.Copy()
	planned, err := opts.Settings.Slots(cj, cronjob.Interval{From: opts.Loop.Now(), To: end})
	if err != nil {
		return nil, err
	}
	schedule, err := opts.Settings.Schedule(cj)
	if err != nil {
		return nil, err
	}
	f := &follower{opts: opts, owner: r, schedule: schedule, end: end, running: map[jobsim.UID]*jobSlot{}}
	f.yield = func(s Slot) bool {
		s.Namespace, s.CronJob = cj.Namespace, cj.Name
		return yield(s)
	}
	f.ahead, f.stopAhead = iter.Pull(planned)
	f.behind, f.stopBehind = iter.Pull(planned)
	f.outcomes.standing = opts.Controller.Standing(r.Key())
	f.fetchUpcoming()
	return f, nil
}

func (f *follower) close() {
	f.stopAhead()
	f.stopBehind()
}

// fetchUpcoming sets f.upcoming to the CronJob's next scheduled time, or to nil if there is none.
func (f *follower) fetchUpcoming() {
	f.upcoming, f.skipped = nil, 0
	for f.upcoming == nil {
		switch s, ok := f.ahead(); {
		case !ok:
			return
		case s.Outcome == cronjob.SlotIsLeftOut:
			f.skipped++
		default:
			f.upcoming = &s
			f.outcomes.expect(s.Time)
		}
	}
}

// advance records that the next scheduled time has been reached, and fetches the time after it.
func (f *follower) advance() {
	f.due += f.skipped + 1
	f.latestDue = f.upcoming.Time
	f.fetchUpcoming()
}

// flush yields the scheduled times in order, up to the first whose result may still change.
func (f *follower) flush() {
	f.outcomes.catchUp(f.opts.Loop.Now())
	for !f.stopped {
		s, ok := f.pop()
		if !ok {
			return
		}
		f.stopped = !f.yield(s)
	}
}

// pop removes and returns the earliest scheduled time, if its result can no longer change.
func (f *follower) pop() (Slot, bool) {
	planned := f.peekPlanned()
	switch {
	case planned != nil && planned.Outcome == cronjob.SlotIsLeftOut:
		f.dropPlanned()
		return Slot{Slot: *planned}, true
	case len(f.jobs) > 0 && (planned == nil || !planned.Time.Before(f.jobs[0].Time)):
		return f.popJob(planned)
	case planned == nil || !f.final && !planned.Time.Before(f.latestDue):
		return Slot{}, false
	}
	outcome := f.outcomes.of(planned.Time)
	if outcome == "" && !f.final {
		return Slot{}, false
	}
	s := Slot{Slot: *planned}
	s.Start, s.Outcome = time.Time{}, outcome
	if outcome == "" { // the simulation has ended before the scheduled time was decided
		s.Outcome = cronjob.SlotFails
		if f.outcomes.lastFailure.Before(planned.Time) {
			s.Outcome = outcomeUnseen
		}
	}
	f.dropPlanned()
	return s, true
}

// popJob removes and returns the earliest scheduled time that has a Job, if the Job or the
// simulation has ended. The time need not be in the original schedule.
func (f *follower) popJob(planned *cronjob.Slot) (Slot, bool) {
	s := f.jobs[0]
	if !s.ended && !f.final {
		return Slot{}, false
	}
	f.jobs[0] = nil
	f.jobs = f.jobs[1:]
	if planned != nil && planned.Time.Equal(s.Time) {
		s.Repeated, s.Stray = planned.Repeated, planned.Stray
		f.dropPlanned()
	}
	return s.Slot, true
}

// peekPlanned returns the earliest scheduled time that has passed and has not been yielded, or nil
// if there is none. Once the simulation has ended, all times count as passed.
func (f *follower) peekPlanned() *cronjob.Slot {
	if f.due == 0 && !f.final {
		return nil
	}
	if f.head == nil {
		if s, ok := f.behind(); ok {
			f.head = &s
		}
	}
	return f.head
}

// dropPlanned consumes the scheduled time that peekPlanned returned.
func (f *follower) dropPlanned() {
	f.head = nil
	f.due--
}
