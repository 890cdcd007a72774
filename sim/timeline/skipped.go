package timeline

import (
	"slices"
	"sort"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// mostSkipped limits how many skipped scheduled runs the chart shows for one CronJob.
const mostSkipped = 100_000

// skippedMarks returns a chart marker for each scheduled time at which a CronJob created no Job. It
// covers only the watched period: in a snapshot, history limits may have deleted the Job.
func (b *builder) skippedMarks(f *family, late []Span) []Mark {
	var refusals []Mark
	var clauses []string // the reason for each refusal
	for _, r := range f.cron.Why {
		if because := refusal(r); r.Standing && because != "" {
			refusals = append(refusals, b.skipped(r.At, "No Job was created"+because+"."))
			clauses = append(clauses, because)
		}
	}
	var marks []Mark
	end := history.Earlier(f.cron.Removed, b.end.Add(-time.Second)) // a later slot may still get its Job on time
	for i, p := range f.cron.Periods {
		from := history.Later(p.From, b.recorder.since)
		to := end
		if i+1 < len(f.cron.Periods) {
			to = history.Earlier(to, f.cron.Periods[i+1].From)
		}
		schedule, err := cronjob.Controller{}.Schedule(&cronjob.CronJob{Spec: p.Spec})
		if from.IsZero() || err != nil {
			continue
		}
		slots, ok := slotsWithoutJob(schedule, from, to, f.jobs, mostSkipped-len(marks))
		if !ok { // fall back to the controller's reasons, except for runs that started late
			return slices.DeleteFunc(refusals, func(m Mark) bool { return isDuring(late, m.At) })
		}
		for _, slot := range slots {
			why := "No Job was created for " + slot.In(schedule.Location()).Format(slotLayout)
			i := sort.Search(len(refusals), func(i int) bool { return refusals[i].At >= b.on(slot) })
			if p.Suspended() {
				why += whileSuspended
			} else if i < len(refusals) && refusals[i].At < b.on(schedule.Next(slot)) {
				why += clauses[i]
			}
			marks = append(marks, b.skipped(slot, why+"."))
		}
	}
	return marks
}

// isDuring reports whether one of the spans, which must be in order of time, contains the time.
func isDuring(spans []Span, at time.Duration) bool {
	i := sort.Search(len(spans), func(i int) bool { return spans[i].To > at })
	return i < len(spans) && spans[i].From <= at
}

func (b *builder) skipped(at time.Time, why string) Mark {
	return Mark{Kind: MarkSkipped, At: b.on(at), Label: "no Job", Why: why}
}

// slotsWithoutJob returns up to limit scheduled times between from and to that have no Job. It
// returns false if a Job does not match the schedule, for example because the controller uses
// another time zone.
func slotsWithoutJob(schedule cronjob.Schedule, from, to time.Time, jobs []*history.Job, limit int) (slots []time.Time, ok bool) {
	unmatched := map[int64]bool{}
	for _, j := range jobs {
		if slot, ok := cronjob.SlotOf(j.Meta); ok && slot.After(from) && !slot.After(to) {
			unmatched[slot.Unix()] = true
		}
	}
	for slot := schedule.Next(from); !slot.IsZero() && !slot.After(to); slot = schedule.Next(slot) {
		switch {
		case unmatched[slot.Unix()]:
			delete(unmatched, slot.Unix())
		case len(slots) == limit:
			return slots, true
		default:
			slots = append(slots, slot)
		}
	}
	return slots, len(unmatched) == 0
}
