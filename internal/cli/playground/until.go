package playground

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
)

// A run with a CronJob lasts a day by default. If that day has more than maxSlots scheduled times, the run is slow and
// its timeline is unreadable, so the page shows only the first shownSlots.
const (
	maxSlots   = 48
	shownSlots = 10
)

// suggestUntil returns the "Stop after" for a manifest with a frequent schedule, or "" for any other manifest.
// in is nil if the manifest is invalid.
func suggestUntil(in *load.Input) string {
	if in == nil {
		return ""
	}
	cfg := in.Config(sim.Config{})
	start := cmp.Or(cfg.Start, sim.DefaultStart)
	day := cronjob.Interval{From: start, To: start.Add(24 * time.Hour)}
	end := day.To
	for _, o := range in.Objects {
		c, ok := o.(*cronjob.CronJob)
		if !ok || !createsJobs(c) {
			continue
		}
		if times := firstSlots(cfg.CronJobController, c, day); len(times) > maxSlots && times[shownSlots].Before(end) {
			end = times[shownSlots]
		}
	}
	if end.Equal(day.To) {
		return ""
	}
	return (end.Sub(start) - time.Second).String()
}

// firstSlots returns the scheduled times of c in the interval. It stops once it has more than maxSlots.
func firstSlots(rules cronjob.Controller, c *cronjob.CronJob, interval cronjob.Interval) (times []time.Time) {
	slots, err := rules.Slots(c, interval)
	if err != nil {
		return nil
	}
	for slot := range slots {
		if slot.Time.After(interval.From) { // a CronJob has no run at the time of its creation
			times = append(times, slot.Time)
		}
		if len(times) > maxSlots {
			break
		}
	}
	return times
}

// createsJobs reports whether a CronJob is not suspended.
func createsJobs(c *cronjob.CronJob) bool { return !field.ValueOr(c.Spec.Suspend, false) }

// offerToRunFurther adds a sentence to the explanation if "Stop after" has cut the run of c short. It then sets
// report.Further, unless running further would change nothing. until is the value of that field.
func (report *Report) offerToRunFurther(c *sim.Cluster, until string) {
	limit, err := legible.ParseDuration(strings.TrimSpace(until))
	isEndless := slices.ContainsFunc(c.CronJobs(""), createsJobs)
	isOver := c.Settled() && c.Planned() == 0 && !isEndless
	if err != nil || c.Elapsed() < limit || isOver {
		return
	}
	report.Explanation += "\n" + cmdinput.UntilField + " ended the simulation at " + strings.TrimSpace(until) + "."
	if n := stuckJobs(c); n > 0 {
		subject := "the Job"
		if n > 1 {
			subject = legible.Count(n, "Job")
		}
		report.Explanation += " Waiting longer would not help: " + subject + " will never finish."
		return
	}
	report.Further = new("") // Jobs then run to their end, and CronJobs for a day
	if defaultSuits := report.Until == "" && limit < 24*time.Hour; isEndless && !defaultSuits {
		*report.Further = legible.ShortDuration(2 * limit)
	}
}

// stuckJobs returns the number of unfinished Jobs if nothing that is unfinished in c can make progress. Otherwise it
// returns 0. It may run c further.
func stuckJobs(c *sim.Cluster) int {
	unfinished := slices.DeleteFunc(c.Jobs(""), func(j *job.Job) bool { return j.Status.Finished() })
	goesOn := slices.ContainsFunc(unfinished, func(j *job.Job) bool { return !c.JobIsStuck(j.Namespace, j.Name) })
	if goesOn || slices.ContainsFunc(plainPods(c), func(p *pod.Pod) bool { return !p.IsTerminal() }) {
		return 0
	}
	// JobIsStuck can be wrong in rare cases, so the simulation has the last word.
	if _, isIdle := errors.AsType[*sim.IdleError](c.Run()); !isIdle {
		return 0
	}
	return len(unfinished)
}
