package precheck

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/util/tuning"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
)

// This file finds out why the Jobs of a simulated CronJob do not complete.

// Trouble explains one Job of a CronJob that is stuck or did not complete. It is part of the output
// of jobsim cron -o json.
type Trouble struct {
	// Job is the name of the Job, without its namespace.
	Job string `json:"job"`
	// Stuck is true if the Job will never end by itself, and false if it ended without completing.
	Stuck bool `json:"stuck"`
	// At is the time to which the explanation refers.
	At          time.Time `json:"at"`
	Explanation []string  `json:"explanation"`
}

// A Tracker remembers which Jobs of one CronJob may need an explanation. Its zero value is ready to use.
type Tracker struct {
	// first, firstFailed and firstUnfinished are nil until there is such a Job.
	first, firstFailed, firstUnfinished *sim.Slot
	longest                             time.Duration // the duration of the longest Job that has ended
	anyCompleted                        bool
}

// Add records the outcome of a slot, which is one scheduled time of the CronJob. Slots must be added in
// order.
func (t *Tracker) Add(s *sim.Slot) {
	if s.Start.IsZero() { // the slot got no Job
		return
	}
	if t.first == nil && s.Job != "" {
		t.first = new(*s)
	}
	if t.firstFailed == nil && s.Result == sim.SlotFailed {
		t.firstFailed = new(*s)
	}
	if s.Result == sim.SlotCompleted {
		t.anyCompleted = true
	}
	if !s.End.IsZero() {
		t.longest = max(t.longest, s.End.Sub(s.Start))
	} else if s.Result == sim.SlotUnfinished && t.firstUnfinished == nil {
		t.firstUnfinished = new(*s)
	}
}

// HasUnfinished reports whether one of the slots has a Job that did not finish.
func (t *Tracker) HasUnfinished() bool { return t.firstUnfinished != nil }

// Diagnose explains one of the CronJob's Jobs, or returns nil if there is nothing to explain. It prefers
// the first unfinished Job, if that Job is stuck. Otherwise, if no Job completed and the very first Job
// has ended, it explains that Job.
//
// c is the cluster that ran the scenario until endTime. If the slots were computed without a simulation, c
// is still at its start.
func (t *Tracker) Diagnose(s sweep.Scenario, c *sim.Cluster, endTime time.Time) *Trouble {
	if t.mayBeStuck(c, endTime) {
		if trouble := replayJob(s, t.firstUnfinished, endTime); trouble != nil {
			return trouble
		}
	}
	firstHasEnded := t.first != nil && t.first.Result != sim.SlotUnfinished
	if firstHasEnded && !t.anyCompleted {
		return replayJob(s, t.first, endTime)
	}
	return nil
}

// replaySteps limits the simulation in FirstFailure. It is enough for several hundred Jobs of one pod.
const replaySteps = 10_000

// FirstFailure explains the first Job that failed. It returns nil if there is none, or if it would take
// long to run the scenario up to that failure.
func (t *Tracker) FirstFailure(s sweep.Scenario, endTime time.Time) *Trouble {
	if t.firstFailed == nil {
		return nil
	}
	s.Config.MaxSteps = replaySteps
	return replayJob(s, t.firstFailed, endTime)
}

// mayBeStuck reports whether the first unfinished Job may be stuck at endTime. The Job must be older than
// the longest duration of any finished Job, and it must be stuck in c if c has run. The age check
// rules out a Job that merely started shortly before endTime.
func (t *Tracker) mayBeStuck(c *sim.Cluster, endTime time.Time) bool {
	slot := t.firstUnfinished
	if slot == nil {
		return false
	}
	isOverdue := endTime.Sub(slot.Start) > t.longest
	wasSimulated := c.Job(slot.Namespace, slot.Job) != nil
	return isOverdue && (!wasSimulated || c.JobIsStuck(slot.Namespace, slot.Job))
}

// longestPause is the longest time between two checks of a Job in replayJob.
const longestPause = 365 * 24 * time.Hour

// replayJob runs the scenario again and records its container runs, in order to explain the slot's Job. It
// stops when that Job has ended or is stuck. It returns nil if the Job may still finish at endTime, or
// if the simulation fails.
func replayJob(s sweep.Scenario, slot *sim.Slot, endTime time.Time) *Trouble {
	tuning.DetectEndlessRetries(&s.Config)
	c, err := sim.New(s.Config)
	if err != nil || c.Create(s.Objects...) != nil {
		return nil
	}
	jobEnds := !slot.End.IsZero()
	// A Job that ended in the first run is checked once, when it ends. Any other Job is checked
	// whenever its age has doubled.
	for age := time.Hour; c.Now().Before(endTime); age += min(age, longestPause) {
		checkAt := slot.Start.Add(age)
		if jobEnds {
			checkAt = slot.End
		}
		if checkAt.After(endTime) {
			checkAt = endTime
		}
		if c.RunFor(checkAt.Sub(c.Now())) != nil {
			return nil
		}
		if jobEnds || c.JobIsStuck(slot.Namespace, slot.Job) {
			return &Trouble{
				Job:         slot.Job,
				Stuck:       !jobEnds,
				At:          c.Now().In(slot.Time.Location()),
				Explanation: c.Result(slot.Namespace, slot.Job).Explanation,
			}
		}
	}
	return nil
}

// CountPods counts the CronJob's unfinished pods in c that have a node, and those that wait for one.
func CountPods(c *sim.Cluster, cj *cronjob.CronJob) (placed, unplaced int) {
	for _, j := range c.Jobs(cj.Namespace) {
		owner := j.ControllerOf()
		if owner == nil || owner.UID != cj.UID {
			continue
		}
		for _, p := range c.PodsOf(j.Namespace, j.Name) {
			if p.Status.Phase == pod.Pending && p.Spec.NodeName == "" {
				unplaced++
			} else if !p.IsTerminal() {
				placed++
			}
		}
	}
	return placed, unplaced
}
