// Package slots reports what happens to each slot of a CronJob. A slot is a time at which the
// CronJob's schedule fires.
//
// The package owns no state between calls of [Follow]. During a call it drives the run, watches the
// stored Jobs and CronJobs, and observes the CronJob controller. It changes no object.
package slots

import (
	"cmp"
	"container/heap"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A Slot is one scheduled time and what happened to it. See sim.Slot for details.
type Slot struct {
	// Slot holds the scheduled time, and whether and when a Job was created.
	cronjob.Slot
	// Namespace and CronJob name the CronJob. Job names the slot's Job, if there is one.
	Namespace, CronJob, Job string
	// Result and End say how and when the Job ended.
	Result Result
	End    time.Time
	// Overlaps is the number of the CronJob's other unfinished Jobs when the Job was created.
	Overlaps int
	// DueByEdit is set if an edit of the schedule added the slot after its time.
	DueByEdit bool
}

// A Result describes how a slot's Job ended. It has the same values as sim.SlotResult.
type Result string

const (
	resultCompleted  Result = "Complete"
	resultFailed     Result = "Failed"
	resultReplaced   Result = "Replaced"
	resultDeleted    Result = "Deleted"
	resultUnfinished Result = "Unfinished"
)

// These outcomes equal sim.SlotIsUnseen and sim.SlotIsDropped.
const (
	outcomeUnseen         cronjob.SlotOutcome = "Unseen"
	outcomeScheduleEdited cronjob.SlotOutcome = "ScheduleEdited"
)

// Controller is the part of the CronJob controller that [Follow] uses.
type Controller interface {
	// Standing returns the outcome that the latest sync of the named CronJob decided for all later
	// slots. It returns "" if another sync will decide, or if the controller is down.
	Standing(store.Key) cronjob.SlotOutcome
	// Observe arranges for synced to be called in each sync, and for stopped to be called whenever
	// the controller stops, until cancel is called. The row r may belong to a lagging view.
	Observe(synced func(r *store.CronJob, d cronjob.SlotDecision, standing cronjob.SlotOutcome), stopped func()) (cancel func())
}

// Options holds the dependencies of [Follow].
type Options struct {
	// Loop provides the current time.
	Loop *loop.Loop
	// Objects holds the Jobs and CronJobs. It must not lag.
	Objects store.View
	// Controller is the CronJob controller.
	Controller Controller
	// Settings evaluates schedules.
	Settings cronjob.Controller
	// RunFor runs the cluster for a positive duration.
	RunFor func(time.Duration) error
}

// Follow runs the cluster for the duration d and yields the slots of the CronJobs as their results
// become known. The slots of each CronJob are in order. The run stops if yield returns false.
func Follow(opts Options, cronJobs []*store.CronJob, d time.Duration, yield func(Slot) bool) error {
	end := opts.Loop.Now().Add(d)
	var list []*follower
	var waiting queue
	byUID := followers{}
	for i, r := range cronJobs {
		f, err := newFollower(&opts, r, end, yield)
		if err != nil {
			return err
		}
		defer f.close()
		list, byUID[r.UID()], f.position = append(list, f), f, i
		if f.upcoming != nil {
			heap.Push(&waiting, f)
		}
	}
	defer byUID.watch(&opts)()
	for len(waiting) > 0 {
		f := heap.Pop(&waiting).(*follower)
		if f.flush(); f.stopped {
			return nil
		}
		if err := opts.runUntil(f.upcoming.Time); err != nil {
			return err
		}
		if f.advance(); f.upcoming != nil {
			heap.Push(&waiting, f)
		}
	}
	if flushAll(list, false) {
		return nil
	}
	if err := opts.runUntil(end); err != nil {
		return err
	}
	flushAll(list, true)
	return nil
}

// flushAll yields each CronJob's scheduled times whose results are known, or all that remain if
// final is set. It reports whether the caller of Follow has stopped the iteration.
func flushAll(list []*follower, final bool) (stopped bool) {
	for _, f := range list {
		f.final = final
		if f.flush(); f.stopped {
			return true
		}
	}
	return false
}

// A queue is a heap of the tracked CronJobs, ordered by their next scheduled times.
type queue []*follower

func (q queue) Len() int      { return len(q) }
func (q queue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(f any)   { *q = append(*q, f.(*follower)) }

func (q queue) Less(i, j int) bool {
	return cmp.Or(q[i].upcoming.Time.Compare(q[j].upcoming.Time), q[i].position-q[j].position) < 0
}

func (q *queue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

// runUntil runs the cluster until t, if t is in the future.
func (opts *Options) runUntil(t time.Time) error {
	if d := t.Sub(opts.Loop.Now()); d > 0 {
		return opts.RunFor(d)
	}
	return nil
}
