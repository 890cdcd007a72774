package explore

import (
	"slices"
	"time"
)

// In a Job with more than maxPods pods, three represent the others. Of more than maxChanges
// changes, only the first and the last ones give moments. Of more than maxSteps steps, an evenly
// spread sample does.
const (
	maxPods    = 8
	maxChanges = 48
	maxSteps   = 1000
)

// A plan holds the pods of one Job and the times at which a further disruption of a case can hit them.
type plan struct {
	*jobTrace
	selector strike        // has only the fields that select the Job
	after    time.Duration // strikes must be later than this
	chosen   []*podTrace   // the pods that are targets
	moments  []time.Duration
	// stepTimes holds the further moments that the work inside each chosen pod gives.
	stepTimes map[*podTrace][]time.Duration
	partial   bool // some pods, changes or steps were left out
}

// newPlan returns the plan for disrupting the Job later than the time after.
func newPlan(j *jobTrace, selector strike, after time.Duration) *plan {
	p := &plan{jobTrace: j, selector: selector, after: after, chosen: j.pods}
	jobChanges := j.changes
	if n := len(j.pods); n > maxPods {
		// A large Job changes with each of its pods, so only its first and its last change count.
		p.chosen = []*podTrace{j.pods[0], j.pods[n/2], j.pods[n-1]}
		jobChanges = []time.Duration{j.changes[0], j.changes[len(j.changes)-1]}
		p.partial = true
	}
	changes := p.changeTimes(jobChanges)
	if len(changes) > maxChanges {
		const half = maxChanges / 2
		changes = slices.Concat(changes[:half], changes[len(changes)-half:])
		p.partial = true
	}
	p.setMoments(changes)
	p.setStepTimes()
	return p
}

// changeTimes returns the sorted times of the Job's given changes, of the changes of the chosen pods,
// and of the previous disruption. It omits times before that disruption or outside the Job's life.
func (p *plan) changeTimes(jobChanges []time.Duration) []time.Duration {
	times := append([]time.Duration{p.after}, jobChanges...)
	for _, pod := range p.chosen {
		for _, state := range pod.states {
			times = append(times, state.since)
		}
	}
	earliest := max(p.after, p.created)
	times = slices.DeleteFunc(times, func(at time.Duration) bool { return at < earliest || at > p.ended })
	return sortedSet(times)
}

// setMoments derives the plan's moments from the sorted times at which the Job or its pods changed.
func (p *plan) setMoments(changes []time.Duration) {
	if len(changes) > 0 && !p.hasEnded() {
		// A Job that never ends is also disrupted in the minute after its last change.
		last := changes[len(changes)-1]
		changes = append(changes, last+time.Minute)
	}
	var moments []time.Duration
	for i := 1; i < len(changes); i++ {
		from, to := changes[i-1], changes[i]
		// If two changes are at most a second apart, "just after" is tried only for the first.
		followsClosely := i > 1 && from-changes[i-2] <= time.Second
		if !followsClosely {
			moments = append(moments, p.wholeSecondsBetween(from, to, from+time.Second)...)
		}
		halfway := from + (to-from)/2
		// A container that ignores SIGTERM can just finish its work if the signal comes within the grace period.
		withinGrace := to - gracePeriod(p.spec()) + time.Second
		moments = append(moments, p.wholeSecondsBetween(from, to, halfway, withinGrace, to-time.Second)...)
		moments = append(moments, to) // the strike is requested first, and races with the change
	}
	for _, pod := range p.chosen {
		moments = append(moments, pod.middlesOfShortRuns()...)
	}
	p.moments = sortedSet(moments)
}

// wholeSecondsBetween rounds each time down to a whole second of the Job's age, which keeps the names
// of cases short. It returns the rounded times that lie strictly between from and to.
func (p *plan) wholeSecondsBetween(from, to time.Duration, times ...time.Duration) []time.Duration {
	var between []time.Duration
	for _, at := range times {
		age := (at - p.created).Truncate(time.Second)
		rounded := p.created + age
		if from < rounded && rounded < to {
			between = append(between, rounded)
		}
	}
	return between
}

// middlesOfShortRuns returns the middle of each state in which a container ran, if the state lasted at
// most a second. Whole seconds would miss such a run.
func (p *podTrace) middlesOfShortRuns() []time.Duration {
	var middles []time.Duration
	for i := 1; i < len(p.states); i++ {
		state, next := p.states[i-1], p.states[i]
		isShort := next.since-state.since <= time.Second
		if isShort && len(state.running) > 0 {
			middles = append(middles, (state.since+next.since)/2)
		}
	}
	return middles
}

// setStepTimes collects the times at which steps of the chosen pods end. It omits the times that are
// among the plan's moments already, and the steps that a run did not reach.
func (p *plan) setStepTimes() {
	p.stepTimes = map[*podTrace][]time.Duration{}
	for _, pod := range p.chosen {
		var times []time.Duration
		for _, at := range pod.stepEnds {
			_, isMoment := slices.BinarySearch(p.moments, at)
			if isMoment || at <= p.after {
				continue
			}
			if len(pod.stateAt(at).running) > 0 {
				times = append(times, at)
			}
		}
		times = sortedSet(times)
		if len(times) > maxSteps {
			p.partial = true
		}
		p.stepTimes[pod] = spread(times, maxSteps)
	}
}

// sortedSet sorts the times in place, and returns them without duplicates.
func sortedSet(times []time.Duration) []time.Duration {
	slices.Sort(times)
	return slices.Compact(times)
}

// spread returns at most n evenly spread elements of list, including the first and the last.
func spread[T any](list []T, n int) []T {
	if len(list) <= n {
		return list
	}
	// The product below can overflow a 32-bit int.
	lastOfList := int64(len(list) - 1)
	lastOfSample := int64(n - 1)
	sample := make([]T, n)
	for i := range sample {
		sample[i] = list[int64(i)*lastOfList/lastOfSample]
	}
	return sample
}
