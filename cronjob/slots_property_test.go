package cronjob_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/k8s/zones"
)

// driven runs a controller loop, which calls Reconcile after each RequeueAfter and at the end of each outage.
// It returns one line for each Job, with the scheduled time and the creation time.
func driven(c *cronjob.CronJob, during cronjob.Interval, outages []cronjob.Interval) []string {
	var found []string
	stored, latest := *c, ""
	for now := during.From; now.Before(during.To); {
		for moved := true; moved; {
			moved = false
			for _, o := range outages {
				if !now.Before(o.From) && now.Before(o.To) {
					now, moved = o.To, true
				}
			}
		}
		d := cronjob.Controller{}.Reconcile(cronjob.Observation{Now: now, CronJob: &stored})
		if d.Status != nil {
			stored.Status = *d.Status
		}
		// Scheduled times in the same minute share a Job name, so only the first of them gets a new Job.
		isNew := d.Create != nil && d.Create.Name != latest
		if isNew {
			latest = d.Create.Name
		}
		if isNew && stored.Status.LastScheduleTime.Before(during.To) {
			found = append(found, fmt.Sprintf("%s at %s", stored.Status.LastScheduleTime.UTC().Format(time.DateTime), now.UTC().Format(time.StampMilli)))
		}
		if d.RequeueAfter == 0 {
			break
		}
		next := now.Add(d.RequeueAfter)
		for _, o := range outages {
			if o.From.Before(o.To) && o.To.After(now) && o.To.Before(next) {
				next = o.To
			}
		}
		now = next
	}
	return found
}

// TestSlotsAreThoseOfReconcile checks that Slots predicts the Jobs that repeated calls to Reconcile create.
func TestSlotsAreThoseOfReconcile(t *testing.T) {
	slow.Test(t)
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.SampledFrom(zoneNames).Draw(t, "zone")
		z, err := zones.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		text := rapid.SampledFrom([]string{"@every 90m", "@every 45m", "@every 7h", "@every 45s", "0 * * * *", "30 2 * * *", "*/20 1-3 * * *", ""}).Draw(t, "schedule")
		if text == "" {
			text = drawSchedule(t)
		}
		c := newCronJob(schedule(text), zone(name))
		c.CreationTimestamp = drawMoment(t, z).Truncate(time.Second).UTC()
		if _, offset := c.CreationTimestamp.In(z.Location).Zone(); offset%60 != 0 {
			return // with such an offset (Liberia until 1972), the cron library's result depends on where it starts
		}
		if rapid.Bool().Draw(t, "with a deadline") {
			c.Spec.StartingDeadlineSeconds = new(rapid.SampledFrom([]int64{0, 1, 60, 600, 3599, 3600, 5000, 10_000, 100_000}).Draw(t, "deadline"))
		}
		during := cronjob.Interval{From: c.CreationTimestamp, To: c.CreationTimestamp.Add(time.Duration(rapid.IntRange(1, 50).Draw(t, "hours")) * time.Hour)}
		var outages []cronjob.Interval
		for range rapid.IntRange(0, 3).Draw(t, "outages") {
			from := during.From.Add(time.Duration(rapid.IntRange(0, 50*60).Draw(t, "from")) * time.Minute)
			outages = append(outages, cronjob.Interval{From: from, To: from.Add(time.Duration(rapid.IntRange(-1, 600).Draw(t, "minutes")) * time.Minute)})
		}
		slots, err := cronjob.Controller{}.Slots(c, during, outages...)
		if errors.Is(err, cronjob.ErrNoSlots) {
			return // the random schedule never fires
		}
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for s := range slots {
			if s.Outcome == cronjob.SlotRuns {
				got = append(got, fmt.Sprintf("%s at %s", s.Time.UTC().Format(time.DateTime), s.Start.UTC().Format(time.StampMilli)))
			}
		}
		// Run past the end of the interval, because the Job for a slot in the interval may be created late.
		driveTo := during
		driveTo.To = during.To.Add(72 * time.Hour)
		var want []string
		for _, line := range driven(c, driveTo, outages) {
			if line < during.To.UTC().Format(time.DateTime) {
				want = append(want, line)
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%s in %s, deadline %v, %v, outages %v:\n%s\nand Reconcile\n%s", text, name, c.Spec.StartingDeadlineSeconds, during, outages, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
}
