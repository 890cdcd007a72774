package lint

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
)

// HasTrials reports whether [Check] simulates the object if it is given a workload. It does so for a
// Job or CronJob with activeDeadlineSeconds, and for a CronJob with concurrencyPolicy Forbid. The
// trials run in the default cluster, without policies.
func HasTrials(o jobsim.Object) bool {
	if c, _ := o.(*cronjob.CronJob); c != nil && c.Spec.ConcurrencyPolicy == cronjob.ForbidConcurrent {
		return true
	}
	j, _ := sweep.Single(o).(*job.Job)
	return j != nil && j.Spec.ActiveDeadlineSeconds != nil
}

// run runs the Job without its deadline, at most a year each time; nil: it is not known what the
// containers do.
func (s *subject) run() (*sweep.Tally, error) {
	if s.work == nil || s.trials != nil {
		return s.trials, nil
	}
	j := s.withoutDeadline()
	j.Spec.Selector, j.Spec.ManualSelector = nil, nil
	cfg := sim.Config{Workload: s.work, MaxTime: 365 * 24 * time.Hour, KeepRemoved: -1}
	r, err := sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{j}, Config: cfg}, Runs: Trials, Worst: Trials}.Run(s.ctx)
	if err != nil {
		return nil, err
	}
	s.trials = &r.Points[0].Tally
	return s.trials, nil
}

// withoutDeadline is the Job without what may end or stop it before its pods do.
func (s *subject) withoutDeadline() *job.Job {
	j := *s.job
	j.Spec.ActiveDeadlineSeconds, j.Spec.Suspend, j.Spec.Template.Spec.SchedulingGates = nil, nil, nil
	spec := &j.Spec.Template.Spec // the trial cluster has none of the user's nodes
	spec.NodeName, spec.NodeSelector, spec.Affinity = "", nil, nil
	return &j
}

// forbidStarves finds Jobs that may last longer than from one slot to the next.
func (s *subject) forbidStarves() (*Finding, error) {
	if s.cronJob == nil || s.cronJob.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent {
		return nil, nil
	}
	gap, ok := s.shortestGap()
	if !ok {
		return nil, nil
	}
	found := &Finding{Field: "spec.concurrencyPolicy"}
	t, err := s.run()
	if err != nil {
		return nil, err
	}
	deadline := time.Duration(math.MaxInt64)
	if d := s.job.Spec.ActiveDeadlineSeconds; d != nil {
		deadline = apitime.Seconds(*d)
	}
	if t != nil && t.Unfinished > 0 && deadline > gap {
		found.Message = "a Job may hang, and Forbid then skips all later runs; set an activeDeadlineSeconds that is shorter than the schedule's interval"
		found.Arithmetic = fmt.Sprintf("%d of %d trial runs without a deadline did not end, and scheduled runs are %s apart", t.Unfinished, Trials, gap)
		return found, nil
	}
	if t != nil && min(time.Duration(t.Duration.Max()), deadline) > gap {
		found.Message = "a Job may outlast the schedule's interval, and Forbid skips the runs in that time"
		found.Arithmetic = fmt.Sprintf("in %d trial runs the Job took from %s to %s, and scheduled runs are %s apart", Trials,
			min(time.Duration(t.Duration.Min()), deadline), min(time.Duration(t.Duration.Max()), deadline), gap)
		return found, nil
	}
	total, shown := sum(waits(s.job))
	if total <= gap || deadline <= gap {
		return nil, nil
	}
	found.Message = "a failing Job outlasts the schedule's interval, and Forbid skips the runs in that time; set activeDeadlineSeconds to limit this"
	found.Arithmetic = fmt.Sprintf("the waits between its attempts are %s, and scheduled runs are %s apart", shown, gap)
	return found, nil
}

// slotsSeen is how many slots are looked at for the shortest gap between two.
const slotsSeen = 1000

// shortestGap is the shortest time from one slot to the next, of some from the default
// start on.
func (s *subject) shortestGap() (gap time.Duration, ok bool) {
	slots, err := cronjob.Controller{}.Slots(s.cronJob, cronjob.Interval{From: sim.DefaultStart, To: sim.DefaultStart.AddDate(5, 0, 0)})
	if err != nil {
		return 0, false
	}
	var last time.Time
	seen := 0
	for slot := range slots {
		if slot.Outcome == cronjob.SlotIsLeftOut {
			continue
		}
		if d := slot.Time.Sub(last); !last.IsZero() && (!ok || d < gap) {
			gap, ok = d, true
		}
		last = slot.Time
		if seen++; seen == slotsSeen {
			break
		}
	}
	return gap, ok
}

// neverFires finds a schedule without a slot, and a deadline for starting that is over
// when the controller looks.
func (s *subject) neverFires() *Finding {
	if s.cronJob == nil {
		return nil
	}
	spec := &s.cronJob.Spec
	if d := spec.StartingDeadlineSeconds; d != nil && *d == 0 {
		return &Finding{
			Field:      "spec.startingDeadlineSeconds",
			Message:    "no Job is ever created",
			Arithmetic: "the controller checks 100ms after the scheduled time, but the deadline is 0s",
		}
	}
	if f := longInterval(s.cronJob); f != nil {
		return f
	}
	_, err := cronjob.Controller{}.Slots(s.cronJob, cronjob.Interval{From: sim.DefaultStart, To: sim.DefaultStart.AddDate(8, 0, 0)})
	if !errors.Is(err, cronjob.ErrNoSlots) {
		return nil
	}
	return &Finding{
		Field:      "spec.schedule",
		Message:    "no Job is ever created: the schedule never fires",
		Arithmetic: fmt.Sprintf("no date has what %q asks for", spec.Schedule),
	}
}

// longInterval finds an interval that is longer than the deadline: it counts from the
// deadline where that is later than the latest slot, see package cronjob.
func longInterval(c *cronjob.CronJob) *Finding {
	if c.Spec.StartingDeadlineSeconds == nil || !strings.HasPrefix(c.Spec.Schedule, "@every") {
		return nil
	}
	schedule, err := cronjob.Controller{}.Schedule(c)
	if err != nil {
		return nil
	}
	interval, deadline := schedule.Next(sim.DefaultStart).Sub(sim.DefaultStart), apitime.Seconds(*c.Spec.StartingDeadlineSeconds)
	if interval <= deadline {
		return nil
	}
	return &Finding{
		Field:      "spec.startingDeadlineSeconds",
		Message:    "no Job is ever created: the interval is longer than the deadline",
		Arithmetic: fmt.Sprintf("the interval is %s, but the controller looks back only %s, so no run is ever due", interval, deadline),
	}
}
