package explore

import (
	"slices"
	"time"
)

// In a Job with more than maxPods pods, a sample represents the others. Of more than maxChanges
// changes, only the first and the last ones are used. Of more than maxSteps steps, an evenly
// spread sample is used.
const (
	maxPods    = 8
	maxChanges = 48
	maxSteps   = 1000
)

// jobCandidates holds the pods of one Job that a further disruption can hit, and the times at which
// to try it. All times count from the start of the cluster.
type jobCandidates struct {
	*jobTrace
	baseInjection      injection     // has only the fields that select the Job
	previousDisruption time.Duration // the time of the case's latest disruption, or -1
	targetPods         []*podTrace   // all pods of the Job, or a sample
	// times lie around the changes of the Job and of the target pods. They are sorted.
	times []time.Duration
	// stepTimes holds further times for each target pod, at which steps of its containers end.
	stepTimes map[*podTrace][]time.Duration
	sampled   bool // some pods, changes or steps were left out
	thorough  bool // as in [tuning]
}

// newJobCandidates chooses the pods of the Job to disrupt, and the times at which to try that. If the
// Job has many pods or changes, it uses only a sample. base is an injection that selects the Job.
// previousDisruption is the time of the case's latest disruption, or -1 if there is none.
func newJobCandidates(j *jobTrace, base injection, previousDisruption time.Duration) *jobCandidates {
	jc := &jobCandidates{jobTrace: j, baseInjection: base, previousDisruption: previousDisruption, targetPods: j.pods}
	jobChanges := j.changes
	if len(j.pods) > maxPods {
		jc.targetPods = samplePods(j.pods)
		// The Job's status changes with each of the other pods too, so only its first and last change are kept.
		jobChanges = []time.Duration{j.changes[0], j.changes[len(j.changes)-1]}
		jc.sampled = true
	}
	changes := jc.changeTimes(jobChanges)
	if len(changes) > maxChanges {
		const half = maxChanges / 2
		changes = slices.Concat(changes[:half], changes[len(changes)-half:])
		jc.sampled = true
	}
	jc.setTimes(changes)
	jc.setStepTimes()
	return jc
}

// samplePods returns the first, the middle, the last and the slowest pod, in the order of their creation.
// Of several equally slow pods it takes the last, whose retry has the least time left.
func samplePods(pods []*podTrace) []*podTrace {
	slowest := 0
	for i, p := range pods {
		if p.runTime() >= pods[slowest].runTime() {
			slowest = i
		}
	}
	var sample []*podTrace
	for i, p := range pods {
		if i == 0 || i == len(pods)/2 || i == len(pods)-1 || i == slowest {
			sample = append(sample, p)
		}
	}
	return sample
}

// changeTimes returns the sorted times at which something happened to the Job. They are the times in
// jobChanges, the times at which a target pod changed, and the time of the previous disruption. It omits
// times before that disruption, before the Job's creation, and after the Job's end.
func (jc *jobCandidates) changeTimes(jobChanges []time.Duration) []time.Duration {
	times := append([]time.Duration{jc.previousDisruption}, jobChanges...)
	for _, pod := range jc.targetPods {
		for _, state := range pod.states {
			times = append(times, state.since)
		}
	}
	earliest := max(jc.previousDisruption, jc.created)
	times = slices.DeleteFunc(times, func(at time.Duration) bool { return at < earliest || at > jc.ended })
	return sortedSet(times)
}

// setTimes sets jc.times to the times at which to try a disruption. The argument lists the times at which
// the Job or its pods changed, in order.
//
// It picks up to five times for each gap between two changes. For changes at 0s and 100s and a grace
// period of 30s, they are 1s (just after the first change), 50s (halfway), 71s (less than a grace period
// before the second change), 99s (just before that change) and 100s (the change itself). It also picks
// the middle of each very short container run.
func (jc *jobCandidates) setTimes(changes []time.Duration) {
	if len(changes) > 0 && !jc.hasEnded() {
		// A Job that never ends is also disrupted in the minute after its last change.
		last := changes[len(changes)-1]
		changes = append(changes, last+time.Minute)
	}
	var times []time.Duration
	for i := 1; i < len(changes); i++ {
		from, to := changes[i-1], changes[i]
		// Changes that are at most a second apart form a burst. "Just after" is tried only for its first change.
		continuesBurst := i > 1 && from-changes[i-2] <= time.Second
		if !continuesBurst {
			times = append(times, jc.wholeSecondsBetween(from, to, from+time.Second)...)
		}
		halfway := from + (to-from)/2
		// A container that gets SIGTERM at this time and ignores it has just enough time to finish.
		withinGrace := to - gracePeriod(jc.spec()) + time.Second
		times = append(times, jc.wholeSecondsBetween(from, to, halfway, withinGrace, to-time.Second)...)
		times = append(times, to) // the disruption comes first in this instant, and races with the change
	}
	for _, pod := range jc.targetPods {
		times = append(times, pod.middlesOfShortRuns()...)
	}
	jc.times = sortedSet(times)
}

// wholeSecondsBetween rounds each of the times down, so that the Job's age at that time is a whole number
// of seconds. That keeps the names of cases short. It returns only the rounded times in the open interval
// (from, to).
func (jc *jobCandidates) wholeSecondsBetween(from, to time.Duration, times ...time.Duration) []time.Duration {
	var between []time.Duration
	for _, at := range times {
		age := (at - jc.created).Truncate(time.Second)
		rounded := jc.created + age
		if from < rounded && rounded < to {
			between = append(between, rounded)
		}
	}
	return between
}

// middlesOfShortRuns returns the midpoint of each pod state that had a running container and lasted at
// most a second. Disruptions that are tried only at whole seconds could miss such a short run.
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

// setStepTimes fills jc.stepTimes with the times at which the containers of each target pod end a step
// of their work. It omits times that jc.times already has, and times up to the previous disruption.
// If a pod has more than maxSteps such times, it keeps a sample.
func (jc *jobCandidates) setStepTimes() {
	jc.stepTimes = map[*podTrace][]time.Duration{}
	for _, pod := range jc.targetPods {
		var times []time.Duration
		for _, at := range pod.stepEnds {
			_, isCovered := slices.BinarySearch(jc.times, at)
			if isCovered || at <= jc.previousDisruption {
				continue
			}
			// A step's end is recorded in advance, so the container may have been stopped before then.
			if len(pod.stateAt(at).running) > 0 {
				times = append(times, at)
			}
		}
		times = sortedSet(times)
		if len(times) > maxSteps {
			jc.sampled = true
		}
		jc.stepTimes[pod] = evenSample(times, maxSteps)
	}
}

// sortedSet sorts the times in place, and returns them without duplicates.
func sortedSet(times []time.Duration) []time.Duration {
	slices.Sort(times)
	return slices.Compact(times)
}

// evenSample returns at most n evenly spaced elements of list, including the first and the last.
func evenSample[T any](list []T, n int) []T {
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
