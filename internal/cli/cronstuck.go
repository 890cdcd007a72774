package cli

import (
	"cmp"
	"fmt"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
)

// cronTrouble explains one Job of a CronJob that is stuck or did not complete.
type cronTrouble struct {
	Job   string `json:"job"`
	Stuck bool   `json:"stuck"`
	// At is the time to which the explanation refers.
	At          time.Time `json:"at"`
	Explanation []string  `json:"explanation"`
}

// diagnose finds out why the CronJob's Jobs did not complete. It explains the first unfinished Job
// if that Job is stuck, and otherwise the first Job if none completed. c is the cluster that ran
// the scenario; its time is still zero if the fast path was used instead.
func (r *cronReport) diagnose(s sweep.Scenario, c *sim.Cluster) {
	first, unfinished := r.firstJob, r.firstUnfinished
	if unfinished != nil {
		r.countPods(c)
		// These checks spare a second run for a Job that merely started late in the period.
		if r.To.Sub(unfinished.Start) > r.longestJob && !c.JobGoesOn(unfinished.Namespace, unfinished.Job) {
			r.Trouble = replayJob(s, unfinished, r.To)
		}
	}
	if r.Trouble == nil && first != nil && first.Result != sim.SlotUnfinished && r.Results[sim.SlotCompleted] == 0 {
		r.Trouble = replayJob(s, first, r.To)
	}
}

// countPods counts the CronJob's unfinished pods in c, by whether they have a node.
func (r *cronReport) countPods(c *sim.Cluster) {
	for _, j := range c.Jobs(r.of.Namespace) {
		if owner := j.ControllerOf(); owner == nil || owner.UID != r.of.UID {
			continue
		}
		for _, p := range c.PodsOf(j.Namespace, j.Name) {
			if p.Status.Phase == pod.Pending && p.Spec.NodeName == "" {
				r.unplaced++
			} else if !p.IsTerminal() {
				r.placed++
			}
		}
	}
}

// replayJob runs the scenario again, this time recording causes, until the slot's Job has ended or
// is stuck. It returns nil if the Job still makes progress at the time end.
func replayJob(s sweep.Scenario, slot *sim.Slot, end time.Time) *cronTrouble {
	s.Config.RecordRuns, s.Config.DetectEndlessRetries = true, true
	c, err := sim.New(s.Config)
	if err != nil || c.Create(s.Objects...) != nil {
		return nil
	}
	for age := time.Hour; c.Now().Before(end); age += min(age, aYear) {
		at := cmp.Or(slot.End, slot.Start.Add(age))
		if c.RunFor(min(at.Sub(c.Now()), end.Sub(c.Now()))) != nil {
			break
		}
		if !slot.End.IsZero() || !c.JobGoesOn(slot.Namespace, slot.Job) {
			return &cronTrouble{slot.Job, slot.End.IsZero(), c.Now().In(slot.Time.Location()), c.Result(slot.Namespace, slot.Job).Explanation}
		}
	}
	return nil
}

// noteSuspendedCronJobs says how to run each suspended CronJob, unless a step could resume it.
func noteSuspendedCronJobs(in *load.Input, e *environment) {
	for _, o := range in.Objects {
		if cj, ok := o.(*cronjob.CronJob); ok && field.ValueOr(cj.Spec.Suspend, false) && len(in.Config(sim.Config{}).Steps) == 0 {
			fix := e.either("add --once to run one Job from it", "remove that line to see it run")
			e.note(fmt.Sprintf("cronjob %s has spec.suspend: true, so it creates no Jobs; %s", cj.Name, fix))
		}
	}
}
