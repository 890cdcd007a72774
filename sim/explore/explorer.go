package explore

import (
	"cmp"
	"context"
	"maps"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/jobsim/jobsim/sim/workload"
)

// The default budget is at most defaultBudget cases, with about revisionBudget changes of objects in all.
// It takes momentsPerRevision steps or named moments to cost as much as one change.
const (
	defaultBudget      = 1000
	revisionBudget     = 1_000_000
	momentsPerRevision = 10
)

// explorer holds the state of one call of Explore.
type explorer struct {
	Search
	ctx context.Context
	// byOrdinal is set if the names of the Jobs differ from run to run. Cases then select a Job by the
	// order of creation.
	byOrdinal bool
	partial   bool                 // some cases were left out
	queued    map[string]bool      // the names of the cases that have been queued
	tried     map[*Disruption]bool // the disruptions that have happened as the first of a case
	rand      *workload.Rand

	mu   sync.Mutex
	done int // how many cases have run
}

func newExplorer(ctx context.Context, s Search) *explorer {
	return &explorer{
		Search: s,
		ctx:    ctx,
		queued: map[string]bool{},
		tried:  map[*Disruption]bool{},
		rand:   workload.NewRand(s.Seed, "explore"),
	}
}

// try runs one case and reports the progress.
func (x *explorer) try(h history) *Trial {
	t := &Trial{ctx: x.ctx, history: h, disruptedAt: -1, idleAt: -1}
	t.err = x.Run(t)
	t.detach()

	x.mu.Lock()
	defer x.mu.Unlock()
	x.done++
	if x.Progress != nil {
		x.Progress(x.done)
	}
	return t
}

// search runs the cases with one disruption, then the cases with two, and so on. baseline is the
// undisturbed run. search returns all trials in the order of the report, including the trials whose
// disruptions could not happen.
func (x *explorer) search(baseline *Trial) ([]*Trial, error) {
	x.byOrdinal = x.jobNamesVary(baseline)
	budgetLeft := x.budget(baseline) - 1 // the baseline was the first case
	all := []*Trial{baseline}
	parents := []*Trial{baseline}
	maxDepth := max(1, x.Depth)
	for depth := 1; depth <= maxDepth && len(parents) > 0; depth++ {
		queue := x.extend(parents)
		budget := budgetForDepth(budgetLeft, depth, maxDepth)
		trials, used, err := x.searchDepth(queue, budget, depth)
		if err != nil {
			return nil, err
		}
		budgetLeft -= used
		all = append(all, trials...)
		parents = passing(trials)
	}
	slices.SortStableFunc(all, x.compareTrials)
	return all, nil
}

// jobNamesVary reports whether the names that select the Jobs differ from run to run. To find out, it
// runs the undisturbed case again, unless one name selects all Jobs of the baseline.
func (x *explorer) jobNamesVary(baseline *Trial) bool {
	aliases := baseline.chosenAliases()
	if len(aliases) <= 1 {
		return false
	}
	repeated := x.try(history{})
	return !maps.Equal(aliases, repeated.chosenAliases())
}

// budget returns the greatest number of cases to run. The default falls with the size of the
// undisturbed run, but leaves two cases for each disruption.
func (x *explorer) budget(baseline *Trial) int {
	if x.Budget > 0 {
		return x.Budget
	}
	moments := max(baseline.steps, len(baseline.reached))
	costOfCase := max(1, baseline.revisions+moments/momentsPerRevision)
	affordable := max(revisionBudget/costOfCase, 2*len(x.Disruptions))
	return min(defaultBudget, affordable)
}

// budgetForDepth returns how much of the remaining budget the cases with depth disruptions may use.
// Single disruptions may use all of it. The greater depths share the rest equally.
func budgetForDepth(budgetLeft, depth, maxDepth int) int {
	if depth == 1 {
		return budgetLeft
	}
	depthsLeft := maxDepth - depth + 1
	return (budgetLeft + depthsLeft - 1) / depthsLeft // rounded up
}

// passing returns the trials that passed and belong in [Report.Results].
func passing(trials []*Trial) []*Trial {
	var list []*Trial
	for _, t := range trials {
		if t.isResult() && t.err == nil {
			list = append(list, t)
		}
	}
	return list
}

// searchDepth runs cases from the queue, which all have depth disruptions, until it has used up the
// budget. It returns the trials and how much of the budget they used.
func (x *explorer) searchDepth(queue []history, budget, depth int) (all []*Trial, used int, err error) {
	for len(queue) > 0 && used < budget {
		// A batch leaves a third of the budget for repeating its cases with SIGTERM ignored.
		batchSize := max(1, (budget-used)*2/3)
		batchSize = min(batchSize, len(queue))
		trials, err := x.tryAll(queue[:batchSize], depth)
		if err != nil {
			return nil, 0, err
		}
		all = append(all, trials...)
		for _, t := range trials {
			if t.applied() {
				x.tried[t.strikes[0].Disruption] = true
			}
			// At depth 1, a disruption that could not happen costs nothing, so a later moment is tried.
			if t.applied() || depth > 1 {
				used++
			}
		}
		queue = append(x.repeatsIgnoringTerm(trials), queue[batchSize:]...)
		queue = x.untriedFirst(queue)
	}
	if len(queue) > 0 {
		x.partial = true
	}
	return all, used, nil
}

// repeatsIgnoringTerm returns a case for each trial in which SIGTERM ended a container. The case has
// the same disruptions, but its containers ignore the signal. No case is returned twice.
func (x *explorer) repeatsIgnoringTerm(trials []*Trial) []history {
	var repeats []history
	for _, t := range trials {
		if !t.applied() || !t.signaled {
			continue
		}
		repeat := history{strikes: t.strikes, ignoreTerm: true}
		if x.markQueued(repeat) {
			repeats = append(repeats, repeat)
		}
	}
	return repeats
}

// untriedFirst returns the queue in a new order. The cases whose first disruption has not happened in
// any trial come first, so that a small budget still covers each disruption.
func (x *explorer) untriedFirst(queue []history) []history {
	var untried, tried []history
	for _, h := range queue {
		if x.tried[h.strikes[0].Disruption] {
			tried = append(tried, h)
		} else {
			untried = append(untried, h)
		}
	}
	return append(untried, tried...)
}

// compareTrials orders trials as in [Report.Results]: by the number of their disruptions, and then by
// the disruptions themselves.
func (x *explorer) compareTrials(a, b *Trial) int {
	if len(a.strikes) != len(b.strikes) {
		return cmp.Compare(len(a.strikes), len(b.strikes))
	}
	return slices.CompareFunc(a.strikes, b.strikes, x.compareStrikes)
}

// compareStrikes orders strikes as in [Search.Disruptions], then by Job, then by time, and then by
// pod and container.
func (x *explorer) compareStrikes(a, b strike) int {
	position := func(s strike) int {
		return slices.IndexFunc(x.Disruptions, func(d Disruption) bool { return d.Name == s.Name })
	}
	return cmp.Or(
		cmp.Compare(position(a), position(b)),
		cmp.Compare(a.job, b.job),
		cmp.Compare(a.nth, b.nth),
		cmp.Compare(a.at, b.at),
		cmp.Compare(a.order, b.order),
		cmp.Compare(a.pod, b.pod),
		cmp.Compare(a.container, b.container),
	)
}

// markQueued records that the case is being queued. It returns false if the case was queued before.
func (x *explorer) markQueued(h history) (isNew bool) {
	name := h.String()
	if x.queued[name] {
		return false
	}
	x.queued[name] = true
	return true
}

// tryAll runs the cases, which have depth disruptions, and returns their trials in the same order. It
// returns an error if the search is canceled.
func (x *explorer) tryAll(cases []history, depth int) ([]*Trial, error) {
	trials := make([]*Trial, len(cases))
	run := func(i int) {
		trials[i] = x.try(cases[i])
		if depth >= x.Depth { // no further disruption will be planned from the trace
			trials[i].dropTrace()
		}
	}
	workers := cmp.Or(x.Workers, runtime.GOMAXPROCS(0))
	var group errgroup.Group
	group.SetLimit(workers)
	for i := range cases {
		if x.ctx.Err() != nil {
			break
		}
		if workers == 1 {
			run(i)
			continue
		}
		group.Go(func() error {
			run(i)
			return nil
		})
	}
	_ = group.Wait() // the functions return no errors
	return trials, x.ctx.Err()
}

// extend returns the cases that add one disruption to a parent. The cases at steps come last, so that
// a long loop in one container cannot use up the budget.
func (x *explorer) extend(parents []*Trial) []history {
	// Both lists hold one group of cases for each disruption.
	atChanges := make([][]history, len(x.Disruptions))
	atSteps := make([][]history, len(x.Disruptions))
	for _, parent := range parents {
		next := x.candidatesAfter(parent)
		if next.partial {
			x.partial = true
		}
		for i := range x.Disruptions {
			d := &x.Disruptions[i]
			for _, s := range next.strikes(d) {
				atChanges[i] = append(atChanges[i], parent.followedBy(s))
			}
			for _, s := range next.stepStrikes(d) {
				atSteps[i] = append(atSteps[i], parent.followedBy(s))
			}
		}
	}
	return append(x.interleave(atChanges), x.interleave(atSteps)...)
}

// interleave returns the cases of the groups that have not been queued before. The groups take turns,
// so any prefix of the list is a fair sample. interleave reorders the groups.
func (x *explorer) interleave(groups [][]history) []history {
	longest := 0
	for _, group := range groups {
		longest = max(longest, len(group))
	}
	var list []history
	for turn := range longest {
		for _, group := range groups {
			if turn >= len(group) {
				continue
			}
			// The cases before the index turn have been taken. Move the chosen case there too.
			chosen := x.chooseCase(turn, len(group))
			group[turn], group[chosen] = group[chosen], group[turn]
			if x.markQueued(group[turn]) {
				list = append(list, group[turn])
			}
		}
	}
	return list
}

// chooseCase returns the index of the case to take next from a group of the given size. The cases
// before the index taken are gone. It chooses the first case, then the last case, and then at random.
func (x *explorer) chooseCase(taken, size int) int {
	switch taken {
	case 0:
		return 0
	case 1:
		return size - 1
	}
	return taken + x.rand.IntN(size-taken)
}
