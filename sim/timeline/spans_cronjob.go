package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/history"
	"github.com/jobsim/jobsim/internal/legible"
)

// cronJobLane is what happens to a CronJob itself: its slots that have a Job, and
// what its controller decided otherwise.
func (b *builder) cronJobLane(f *family) Lane {
	lane := Lane{Name: "cronjob", Rows: 1}
	for _, j := range f.jobs {
		slot, ok := cronjob.SlotOf(j.Meta)
		if !ok {
			continue
		}
		why := cmp.Or(sentence(f.cron.Why.Acts(j.Created)...), fmt.Sprintf("the slot of %s has come: Job %s is created", slot.UTC().Format(time.RFC3339), j.Meta.Name))
		why += fmt.Sprintf(", %s later", length(max(0, j.Created.Sub(slot))))
		lane.Marks = append(lane.Marks, Mark{Kind: MarkSlot, At: b.on(slot), Label: "slot", Why: why})
	}
	for _, r := range f.cron.Why {
		if !r.Standing || !isSlotRefusal(r.Rule().Name) {
			continue
		}
		lane.Marks = append(lane.Marks, Mark{Kind: MarkSkipped, At: b.on(r.At), Label: "no Job", Why: r.String()})
	}
	if !f.cron.Removed.IsZero() {
		lane.Marks = append(lane.Marks, Mark{Kind: MarkRemoved, At: b.on(f.cron.Removed), Label: "removed", Why: "the CronJob is removed from the API server"})
	}
	slices.SortStableFunc(lane.Marks, func(x, y Mark) int { return cmp.Compare(x.At, y.At) })
	return lane
}

// isSlotRefusal reports whether a rule is one that leaves a slot without a Job.
func isSlotRefusal(rule string) bool {
	switch rule {
	case "spec.concurrencyPolicy", "spec.startingDeadlineSeconds", "spec.suspend", "missed slots":
		return true
	}
	return false
}

// jobTally counts Jobs by what became of them.
func jobTally(jobs []*history.Job) string {
	if len(jobs) == 0 {
		return "no Job"
	}
	return legible.Count(len(jobs), "Job") + ": " + results(jobs, "complete")
}

// results says how many objects ended in which way; succeeded is the word for the good one.
func results[F history.Object](list []F, succeeded string) string {
	counts := map[Result]int{}
	for _, f := range list {
		counts[Result(f.Outcome())]++
	}
	var parts []string
	for _, r := range []struct {
		result Result
		words  string
	}{{Succeeded, succeeded}, {Failed, "failed"}, {Removed, "removed before the end"}, {NotEnded, "not ended"}} {
		if n := counts[r.result]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, r.words))
		}
	}
	return strings.Join(parts, ", ")
}
