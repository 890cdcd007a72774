package playground

import (
	"cmp"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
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
		if !ok || field.ValueOr(c.Spec.Suspend, false) {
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
