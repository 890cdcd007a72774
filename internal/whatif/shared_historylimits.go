package whatif

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/util/clone"
)

// This file has the remedies for finished Jobs that fill a quota. Each remedy leaves room for the failed Jobs of all
// CronJobs, because those are worth keeping, and for a new run.

// anyHistory is a successfulJobsHistoryLimit that is too high to lower any CronJob's limit.
const anyHistory = math.MaxInt32

// historyRemedy returns a candidate if it is enough to lower the CronJob's own successfulJobsHistoryLimit. Otherwise it
// returns advice: a limit for several CronJobs, if there is one, and a higher quota.
func (r *Report) historyRemedy() (_ []candidate, advice []Advice) {
	limit, lowered := r.historyLimit()
	if len(lowered) == 1 && lowered[0] == r.input.object() {
		return []candidate{historyCandidate(limit)}, nil
	}
	if len(lowered) > 0 {
		names := legible.Each(lowered, func(o jobsim.Object) string { return legible.Line(o.GetObjectMeta().Name) })
		slices.Sort(names)
		which := "the CronJob " + names[0]
		if len(names) > 1 {
			which = "each of the CronJobs " + legible.List(names)
		}
		advice = append(advice, Advice{
			Change: fmt.Sprintf("Set %s to %d in %s.", historyLimitPath, limit, which),
			Cost:   "Such a CronJob keeps the status and the logs of " + legible.Count(limit, "successful Job") + ".",
		})
	}
	return nil, append(advice, r.higherCounts())
}

// historyCandidate returns the candidate that sets successfulJobsHistoryLimit.
func historyCandidate(limit int) candidate {
	cost := "The CronJob keeps the status and the logs of " + legible.Count(limit, "successful Job") + ". Other Jobs in the namespace can still fill the quota."
	return candidate{path: historyLimitPath, value: int64(limit), cost: cost}
}

// historyLimit returns the highest successfulJobsHistoryLimit that leaves enough room in the quotas, and the CronJobs
// that must be lowered to it. It changes only the report's CronJob if that is enough. The list is empty if no limit helps.
func (r *Report) historyLimit() (limit int, lowered []jobsim.Object) {
	s := r.subject
	own, _ := s.keptJobs(0)
	fits := func(ownLimit, othersLimit int) bool {
		return len(s.overflows(r.ownShare(ownLimit), s.shareOfPeer(othersLimit, 0))) == 0
	}
	if own > 0 && fits(0, anyHistory) {
		return sort.Search(own-1, func(n int) bool { return !fits(n+1, anyHistory) }), []jobsim.Object{r.input.object()}
	}
	if !fits(0, 0) {
		return 0, nil
	}
	limit = sort.Search(anyHistory, func(n int) bool { return !fits(n+1, n+1) })
	if own > limit {
		lowered = append(lowered, r.input.object())
	}
	for _, k := range s.otherKeepers() {
		isCounted := slices.ContainsFunc(s.quotas(), k.isInScope)
		if k.cron != nil && isCounted && min(k.successful, s.historyPlan.limitOf(k.original)) > limit {
			lowered = append(lowered, k.original)
		}
	}
	return limit, lowered
}

// ownShare returns the most that the CronJob keeps under that history limit, together with a new run.
func (r *Report) ownShare(limit int) tally {
	s := r.subject
	successful, failed := s.keptJobs(0)
	var mostPods int64
	for _, c := range r.Cases {
		mostPods = max(mostPods, int64(c.keptPods))
	}
	if !r.undisturbed().completes() { // no failure was tried
		mostPods = max(mostPods, s.podsOfFailure())
	}
	kept := int64(min(successful, limit)) + int64(failed)
	return tally{jobs: kept + 1, pods: kept*int64(r.undisturbed().keptPods) + mostPods}
}

// shareOfPeer returns a function that gives the most that a peer keeps under that history limit, together with so many
// new runs.
func (s *Subject) shareOfPeer(limit int, runs int64) func(*jobKeeper) tally {
	return func(k *jobKeeper) tally {
		if k.cron == nil {
			return s.keptBy(k)
		}
		others, failed := runs+int64(min(k.successful, limit, s.historyPlan.limitOf(k.original))), int64(k.failed)
		return tally{jobs: others + failed, pods: others*k.podsOfSuccess() + failed*k.podsOfFailure()}
	}
}

// higherCounts returns the advice to raise the quotas, so that all CronJobs can keep their Jobs and run at once.
func (r *Report) higherCounts() Advice {
	s := r.subject
	counts := legible.Each(s.overflows(r.ownShare(anyHistory), s.shareOfPeer(anyHistory, 1)), func(o overflow) string {
		return fmt.Sprintf("%s: %d", o.resource, o.needed)
	})
	change := "Raise the quota."
	if len(counts) > 0 {
		change = "Raise the quota to " + legible.List(slices.Compact(counts)) + "."
	}
	return Advice{Change: change, Cost: "Everything else in the namespace may then use more too."}
}

// A HistoryPlan maps CronJobs to a lower successfulJobsHistoryLimit. Each limit may be enough only together with the others.
type HistoryPlan map[jobsim.Object]int

// PlanHistories returns the history limits that the reports advise in order to pass the gate of that level. The plan has
// only CronJobs that have peers, and that the reports are about.
func PlanHistories(reports []*Report, level Level) HistoryPlan {
	advised := HistoryPlan{}
	for _, r := range reports {
		isDueToKeptJobs := func(kind Kind) bool { return r.Weakness(kind).isDueToKeptJobs() }
		if r.input.Peers == nil || !slices.ContainsFunc(r.KindsToFix(level), isDueToKeptJobs) {
			continue
		}
		limit, lowered := r.historyLimit()
		for _, o := range lowered {
			advised[o] = min(limit, advised.limitOf(o))
		}
	}
	plan := HistoryPlan{}
	for _, r := range reports {
		if limit, isAdvised := advised[r.input.object()]; isAdvised {
			plan[r.input.object()] = limit
		}
	}
	return plan
}

// limitOf returns the planned limit of a CronJob, or anyHistory if there is none.
func (plan HistoryPlan) limitOf(o jobsim.Object) int {
	if limit, isPlanned := plan[o]; isPlanned {
		return limit
	}
	return anyHistory
}

// withPlan returns the input in which the CronJobs have their planned history limits.
func (in Input) withPlan(plan HistoryPlan) Input {
	in.historyPlan = plan
	if len(plan) == 0 || in.Room == nil || !slices.Equal(in.Objects, in.Room.objects) {
		in.Objects = legible.Each(in.Objects, plan.applyTo)
		return in
	}
	if in.Room.planned == nil {
		in.Room.planned = NewRoom(in.Config, legible.Each(in.Objects, plan.applyTo))
	}
	in.Room, in.Objects = in.Room.planned, in.Room.planned.objects
	return in
}

// applyTo returns the object, or a copy that has its planned limit.
func (plan HistoryPlan) applyTo(o jobsim.Object) jobsim.Object {
	limit, isPlanned := plan[o]
	if !isPlanned {
		return o
	}
	lowered := clone.Of(o.(*cronjob.CronJob))
	lowered.Spec.SuccessfulJobsHistoryLimit = new(int32(limit))
	return lowered
}
