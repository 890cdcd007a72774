package explore

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// undisrupted is the time of the previous disruption if there is none.
const undisrupted = -1

// durations parses a list of durations that spaces separate.
func durations(t *testing.T, list string) []time.Duration {
	t.Helper()
	var parsed []time.Duration
	for _, text := range strings.Fields(list) {
		d, err := time.ParseDuration(text)
		require.NoError(t, err)
		parsed = append(parsed, d)
	}
	return parsed
}

// endedJob returns the trace of a Job that was created at its first change and ended at its last.
func endedJob(changes ...time.Duration) *jobTrace {
	j := &jobTrace{Job: job.New("pay", "x"), changes: changes, created: changes[0], ended: changes[len(changes)-1]}
	j.subject = &subject{ID: ID{Kind: job.Kind, Name: "pay"}, spec: &j.Spec, jobs: []*jobTrace{j}}
	return j
}

// addPod adds a pod whose container runs between two times.
func (j *jobTrace) addPod(from, to time.Duration) *podTrace {
	states := []podState{{since: from, disruptable: true, running: []string{"pay"}}, {since: to}}
	p := &podTrace{job: j, creationIndex: len(j.pods), index: -1, states: states}
	j.pods = append(j.pods, p)
	return p
}

// multiples returns the first n multiples of d, starting with 0.
func multiples(n int, d time.Duration) []time.Duration {
	list := make([]time.Duration, n)
	for i := range list {
		list[i] = time.Duration(i) * d
	}
	return list
}

func TestMomentsBetweenChanges(t *testing.T) {
	for _, c := range []struct {
		name, changes, run string
		after              time.Duration
		unfinished         bool
		want               string
	}{
		{name: "two changes", changes: "0s 100s", after: undisrupted, want: "1s 50s 71s 99s 100s"},
		{name: "whole seconds of the Job's age", changes: "10.5s 111.7s", after: undisrupted, want: "11.5s 60.5s 82.5s 110.5s 111.7s"},
		{name: "a gap shorter than the grace period", changes: "0s 10s", after: undisrupted, want: "1s 5s 9s 10s"},
		{name: "changes a second apart", changes: "0s 1s 11s", after: undisrupted, want: "1s 6s 10s 11s"},
		{name: "changes more than a second apart", changes: "0s 1.001s 11s", after: undisrupted, want: "1s 1.001s 2s 6s 10s 11s"},
		{name: "later changes a second apart", changes: "0s 4s 5s 15s", after: undisrupted, want: "1s 2s 3s 4s 5s 10s 14s 15s"},
		{name: "a Job that never ends", changes: "0s 2s", after: undisrupted, unfinished: true, want: "1s 2s 3s 32s 33s 61s 62s"},
		{name: "a Job that never changes", changes: "0s", after: undisrupted, unfinished: true, want: "1s 30s 31s 59s 60s"},
		{name: "after a disruption", changes: "0s 20s 100s", after: 50 * time.Second, want: "51s 71s 75s 99s 100s"},
		{name: "a disruption before the Job", changes: "20s 30s", after: 5 * time.Second, want: "21s 25s 29s 30s"},
		{name: "a disruption after the Job", changes: "0s 10s", after: time.Minute, want: ""},
		{name: "a Job that ends at once", changes: "0s", after: undisrupted, want: ""},
		{name: "changes of a pod", changes: "0s 10s", run: "0s 6s", after: undisrupted, want: "1s 3s 5s 6s 7s 8s 9s 10s"},
		{name: "a pod that outlives its Job", changes: "0s 10s", run: "0s 40s", after: undisrupted, want: "1s 5s 9s 10s"},
		{name: "a run of a second", changes: "2s 3s", run: "2s 3s", after: undisrupted, want: "2.5s 3s"},
		{name: "a slightly longer run", changes: "2s 3.001s", run: "2s 3.001s", after: undisrupted, want: "3s 3.001s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := endedJob(durations(t, c.changes)...)
			if c.unfinished {
				j.ended = forever
			}
			if run := durations(t, c.run); run != nil {
				j.addPod(run[0], run[1])
			}
			p := newJobCandidates(j, injection{}, c.after)
			assert.Equal(t, durations(t, c.want), p.times)
			assert.False(t, p.sampled)
		})
	}
}

func TestOnlyTheFirstAndLastOfManyChangesGiveMoments(t *testing.T) {
	for _, c := range []struct {
		name    string
		changes int
		omitted string
	}{
		{"48 changes", 48, ""},
		{"49 changes", 49, "24ms"},
		{"51 changes", 51, "24ms 25ms 26ms"},
	} {
		t.Run(c.name, func(t *testing.T) {
			changes := multiples(c.changes, time.Millisecond)
			p := newJobCandidates(endedJob(changes...), injection{}, undisrupted)
			var omitted []time.Duration
			for _, at := range changes[1:] {
				if !slices.Contains(p.times, at) {
					omitted = append(omitted, at)
				}
			}
			assert.Equal(t, durations(t, c.omitted), omitted)
			assert.Equal(t, c.omitted != "", p.sampled)
		})
	}
}

func TestThreePodsRepresentALargeJob(t *testing.T) {
	for _, c := range []struct {
		name    string
		pods    int
		chosen  []int
		moments string
	}{
		{"8 pods", 8, []int{0, 1, 2, 3, 4, 5, 6, 7}, "1s 2s 3s 4s 5s 6s 7s 8s 9s 10s"},
		{"9 pods", 9, []int{0, 4, 8}, "1s 2s 3s 5s 7s 8s 9s 10s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := endedJob(0, 6*time.Second, 10*time.Second)
			for range c.pods {
				j.addPod(2*time.Second, 8*time.Second)
			}
			p := newJobCandidates(j, injection{}, undisrupted)
			var chosen []int
			for _, pod := range p.targetPods {
				chosen = append(chosen, pod.creationIndex)
			}
			assert.Equal(t, c.chosen, chosen)
			assert.Equal(t, durations(t, c.moments), p.times)
			assert.Equal(t, len(c.chosen) < c.pods, p.sampled)
		})
	}
}

func TestTimesOfSteps(t *testing.T) {
	for _, c := range []struct {
		name, stepEnds string
		after          time.Duration
		want           string
	}{
		{"sorted and without duplicates", "20s 10s 20s", undisrupted, "10s 20s"},
		{"a time that is a moment already", "10s 50s", undisrupted, "10s"},
		{"only after the previous disruption", "10s 20s 30s", 20 * time.Second, "30s"},
		{"a step that the run did not reach", "10s 200s", undisrupted, "10s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := endedJob(0, 100*time.Second)
			pod := j.addPod(0, 100*time.Second)
			pod.stepEnds = durations(t, c.stepEnds)
			assert.Equal(t, durations(t, c.want), newJobCandidates(j, injection{}, c.after).stepTimes[pod])
		})
	}
}

func TestManyStepsAndMomentsAreSampled(t *testing.T) {
	for _, c := range []struct {
		name           string
		steps, moments int
		partial        bool
	}{
		{"1000 steps", 1000, 0, false},
		{"1001 steps", 1001, 0, true},
		{"1000 moments", 0, 1000, false},
		{"1001 moments", 0, 1001, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := endedJob(0, time.Minute)
			pod := j.addPod(0, time.Minute)
			pod.stepEnds = multiples(c.steps+1, time.Microsecond)[1:]
			trial := &Trial{disruptedAt: undisrupted}
			trial.jobs = []*jobTrace{j}
			trial.reached = make([]reachedMoment, c.moments)
			next := newExplorer(t.Context(), Search{}).candidatesAfter(trial)
			assert.Equal(t, 1000, len(next.perJob[0].stepTimes[pod])+len(next.atMoments))
			assert.Equal(t, c.partial, next.sampled)
		})
	}
}

func TestSpread(t *testing.T) {
	list := []int{0, 1, 2, 3, 4, 5, 6}
	assert.Equal(t, list, evenSample(list, 8))
	assert.Equal(t, list, evenSample(list, 7))
	assert.Equal(t, []int{0, 2, 4, 6}, evenSample(list, 4))
	assert.Equal(t, []int{0, 6}, evenSample(list, 2))
}

func TestInjectionsLieBetweenThePreviousDisruptionAndTheEnd(t *testing.T) {
	// The Job of a CronJob lives from 60.1s to 64.1s. Its pods are created at its start and at its end, and after its end.
	const created = time.Minute + 100*time.Millisecond
	for _, c := range []struct {
		name, disruption string
		after            time.Duration
		want             string
	}{
		{"before each pod", "pull", undisrupted, "pull@0s pull@4s"},
		{"not in the instant of the previous disruption", "pull", created, "pull@4s"},
		{"the scheduled time", "cron-down", time.Minute - 1, "cron-down@1m"},
		{"not the scheduled time again", "cron-down", time.Minute, ""},
		{"a Job", "restart", created + 2*time.Second, "restart@3s restart@4s"},
		{"a short run before the previous disruption", "oom", created + 2*time.Second, ""},
		{"a short run", "oom", undisrupted, "oom@500ms oom@1s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := endedJob(created, created+4*time.Second)
			j.subject.cron = new(cronjob.CronJob)
			j.addPod(created, created+time.Second)
			j.addPod(j.ended, j.ended+time.Second)
			j.addPod(j.ended+1, j.ended+time.Second)
			injections := newJobCandidates(j, injection{}, c.after).injectionsAtChanges(&Named(c.disruption)[0])
			assert.Equal(t, "["+c.want+"]", fmt.Sprint(injections))
		})
	}
}

func TestMomentsOfOtherPodsAreLeftOutOfALargeJob(t *testing.T) {
	j := endedJob(0, time.Minute)
	trial := &Trial{disruptedAt: undisrupted}
	trial.jobs = []*jobTrace{j}
	for range 9 {
		key := momentKey{name: "write", container: "pay", pod: j.addPod(0, time.Minute)}
		trial.reached = append(trial.reached, reachedMoment{momentKey: key})
	}
	next := newExplorer(t.Context(), Search{}).candidatesAfter(trial)
	assert.Equal(t, "[oom@write oom@write:pod=5 oom@write:pod=9]", fmt.Sprint(next.injectionsAtSteps(&Named("oom")[0])))
}

func TestPodsOfOneInstantGiveOneInjection(t *testing.T) {
	j := endedJob(0, time.Minute)
	j.addPod(0, time.Minute)
	j.addPod(0, time.Minute)
	assert.Equal(t, "[pull@0s]", fmt.Sprint(newJobCandidates(j, injection{}, undisrupted).injectionsAtChanges(&Named("pull")[0])))
}
