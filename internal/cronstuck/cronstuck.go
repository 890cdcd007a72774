// Package cronstuck finds out why the Jobs of a simulated CronJob do not complete.
//
// A [Tracker] follows the slots (scheduled times) of one CronJob, and then explains one of its Jobs.
// [FindPileUp] tells in advance whether a CronJob would fill the cluster with Jobs that never finish.
package cronstuck

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
)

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
	// first and firstUnfinished are nil until there is such a Job.
	first, firstUnfinished *sim.Slot
	longest                time.Duration // the duration of the longest Job that has ended
	anyCompleted           bool
}

// Add records the outcome of the CronJob's next slot.
func (t *Tracker) Add(s *sim.Slot) {
	if s.Start.IsZero() { // the slot got no Job
		return
	}
	if t.first == nil && s.Job != "" {
		t.first = new(*s)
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

// Diagnose explains the first unfinished Job if that Job is stuck, and otherwise the first Job if it
// ended and no Job completed. It returns nil if there is nothing to explain.
//
// c is the cluster that ran the scenario until end. It has not advanced if the fast path was used instead.
func (t *Tracker) Diagnose(s sweep.Scenario, c *sim.Cluster, end time.Time) *Trouble {
	if t.mayBeStuck(c, end) {
		if trouble := replayJob(s, t.firstUnfinished, end); trouble != nil {
			return trouble
		}
	}
	firstHasEnded := t.first != nil && t.first.Result != sim.SlotUnfinished
	if firstHasEnded && !t.anyCompleted {
		return replayJob(s, t.first, end)
	}
	return nil
}

// mayBeStuck reports whether the first unfinished Job is worth a second run of the scenario. A Job
// that merely started late in the period is not.
func (t *Tracker) mayBeStuck(c *sim.Cluster, end time.Time) bool {
	slot := t.firstUnfinished
	if slot == nil {
		return false
	}
	isOverdue := end.Sub(slot.Start) > t.longest
	return isOverdue && !c.JobGoesOn(slot.Namespace, slot.Job)
}

// longestPause is the longest time between two checks of a Job in replayJob.
const longestPause = 365 * 24 * time.Hour

// replayJob runs the scenario again, this time recording causes, until the slot's Job has ended or
// is stuck. It returns nil if the Job still makes progress at the time end.
func replayJob(s sweep.Scenario, slot *sim.Slot, end time.Time) *Trouble {
	s.Config.RecordRuns = true
	s.Config.DetectEndlessRetries = true
	c, err := sim.New(s.Config)
	if err != nil || c.Create(s.Objects...) != nil {
		return nil
	}
	ends := !slot.End.IsZero()
	// A Job that ends is checked at its end. Any other Job is checked whenever its age has doubled.
	for age := time.Hour; c.Now().Before(end); age += min(age, longestPause) {
		checkAt := slot.Start.Add(age)
		if ends {
			checkAt = slot.End
		}
		if checkAt.After(end) {
			checkAt = end
		}
		if c.RunFor(checkAt.Sub(c.Now())) != nil {
			return nil
		}
		if ends || !c.JobGoesOn(slot.Namespace, slot.Job) {
			return &Trouble{
				Job:         slot.Job,
				Stuck:       !ends,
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
