package forecast

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file tests rules that would take an export many simulated attempts to reach.

func second(n int) time.Time { return sim.DefaultStart.Add(time.Duration(n) * time.Second) }

// newInputJob returns the Job default/j, which runs three pods in parallel and has none yet.
func newInputJob() *inputJob {
	j := &inputJob{Job: job.New("j", "app").WithParallelism(3)}
	j.Namespace = "default"
	j.adapt(nil, diagnosis.Events{})
	return j
}

func attemptOf(run, try int) workload.Attempt {
	return workload.Attempt{Namespace: "default", Job: "j", Pod: "p", Container: "j", Index: allIndexes, Replica: 1, Run: run, Try: try, Start: second(run), Rand: &workload.Rand{}}
}

func TestFormatOfDurations(t *testing.T) {
	for d, want := range map[time.Duration]string{
		1900 * time.Millisecond:    "1s",
		72*time.Hour - time.Second: "71h59m59s",
		72 * time.Hour:             "3 days",
		95 * time.Hour:             "3 days",
	} {
		assert.Equal(t, want, formatDuration(d))
	}
}

func TestLargeJobsGetFewerSimulations(t *testing.T) {
	for attempts, want := range map[int]int{0: 1000, 49: 1000, 50: 980, 99: 500, 2379: 21, 100_000: 20} {
		assert.Equal(t, want, simulationCount(attempts), "%d attempts", attempts)
	}
}

func TestOddsCountTheCompleteSimulations(t *testing.T) {
	runs := 0
	failsOnce := workload.Func(func(workload.Attempt) workload.Outcome {
		if runs++; runs == 1 {
			return workload.Outcome{ExitCode: 1}
		}
		return workload.Outcome{}
	})
	const input = `{kind: Job, metadata: {name: j, creationTimestamp: "2026-01-01T00:00:00Z"},
  spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}`
	o := Options{Workload: failsOnce}
	e, err := readInput([]io.Reader{strings.NewReader("---\n" + input)}, o)
	require.NoError(t, err)
	s := &simulator{input: e, Options: o, now: e.latestTimeInObjects}
	j := e.jobs[0]

	odds, err := s.oddsOfCompletion(j, 4)
	require.NoError(t, err)
	assert.Equal(t, new(sweep.NewOdds(3, 4)), odds)
	j.outcomeSources["main"] = assumedToKeepRunning
	assert.Equal(t, lines{
		"Container main is assumed to keep running, because the input does not show how long it takes; use --do to say how it ends.",
		"With this workload, the Job completes with a probability of 75.0% (95% interval: 30.1% to 95.4%).",
		"In one of the simulations, the Job never ends.",
	}, s.describeFuture(&Job{Odds: odds}, j, diagnosis.Finding{}))
}

func TestOnlyNewPodsWithoutProgressCount(t *testing.T) {
	newPod := sim.WatchEvent{Type: sim.Added, Object: &pod.Pod{}}
	status := func(name string, s job.Status) sim.WatchEvent {
		return sim.WatchEvent{Type: sim.Modified, Object: &job.Job{ObjectMeta: jobsim.ObjectMeta{Name: name}, Status: s}}
	}
	for name, test := range map[string]struct {
		event sim.WatchEvent
		want  int
	}{
		"new pod":      {newPod, 3},
		"changed pod":  {sim.WatchEvent{Type: sim.Modified, Object: &pod.Pod{}}, 2},
		"failure":      {status("j", job.Status{Succeeded: 1, Failed: 1}), 2},
		"success":      {status("j", job.Status{Succeeded: 2}), 0},
		"failed index": {status("j", job.Status{Succeeded: 1, FailedIndexes: new("0")}), 0},
		"new Job":      {status("k", job.Status{}), 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := &forecastWorkload{progress: map[string]jobProgress{}}
			for _, e := range []sim.WatchEvent{status("j", job.Status{Succeeded: 1}), newPod, newPod, test.event} {
				w.observe(e)
			}
			assert.Equal(t, test.want, w.attemptsWithoutProgress)
		})
	}
}

// The limit is 1,000 attempts, plus 10 for each of the three parallel pods.
func TestContainersHangAfterTooManyAttempts(t *testing.T) {
	w := &forecastWorkload{jobs: []*inputJob{newInputJob()}, attemptsWithoutProgress: 1029}
	assert.False(t, w.Run(attemptOf(2, 1)).Hang, "the last allowed restart")
	assert.False(t, w.Run(attemptOf(2, 2)).Hang, "another try to start the same run")
	assert.False(t, w.Run(attemptOf(1, 1)).Hang, "the first run in a pod")
	assert.Zero(t, w.cutOffAt)
	assert.True(t, w.Run(attemptOf(3, 1)).Hang)
	assert.True(t, w.Run(attemptOf(4, 1)).Hang)
	assert.Equal(t, second(3), w.cutOffAt)
}

func TestContainersOfOtherJobsHang(t *testing.T) {
	w := &forecastWorkload{jobs: []*inputJob{newInputJob()}}
	for _, a := range []workload.Attempt{{Namespace: "default", Job: "k"}, {Namespace: "shop", Job: "j"}} {
		assert.Equal(t, workload.Outcome{Hang: true}, w.Run(a))
		assert.True(t, w.Lasts(a, workload.Outcome{Hang: true}))
	}
}

func startedWith(t *testing.T, given workload.Workload, j *inputJob) *forecastWorkload {
	instance, err := workload.Start(given)
	require.NoError(t, err)
	j.hasUserWorkload = true
	return &forecastWorkload{jobs: []*inputJob{j}, userWorkload: instance}
}

func TestOnlyAWorkloadChangesLaterAttempts(t *testing.T) {
	const changesOnce = "fail x2, exit 3"
	for name, test := range map[string]struct {
		given       workload.Workload
		missingPods int
		want        bool
	}{
		"early attempt":       {given: workload.MustParseRun(changesOnce), want: false},
		"late attempt":        {given: workload.MustParseRun(changesOnce), missingPods: 2, want: true},
		"unmatched container": {given: &workload.Script{}, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			j := newInputJob()
			j.missingFinishedPods[allIndexes] = test.missingPods
			w := startedWith(t, test.given, j)
			assert.Equal(t, test.want, w.Lasts(attemptOf(1, 1), workload.Outcome{ExitCode: 1}))
		})
	}
}

func TestRunningContainerIsSampledUntilItFits(t *testing.T) {
	const elapsed = time.Minute
	tooShort := workload.Outcome{After: elapsed - 1}
	for name, test := range map[string]struct {
		outcome  workload.Outcome
		isRandom bool
		samples  int
	}{
		"long enough":        {workload.Outcome{After: elapsed}, true, 1},
		"hangs":              {workload.Outcome{Hang: true}, true, 1},
		"has more steps":     {workload.Outcome{Next: workload.MustParseRun("hang")}, true, 1},
		"too short":          {tooShort, true, 1000},
		"disrupted too soon": {workload.MustParseRun("preempted after 59s").Run(workload.Attempt{}), true, 1000},
		"not random":         {tooShort, false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			samples := 0
			j := newInputJob()
			w := startedWith(t, workload.Func(func(a workload.Attempt) workload.Outcome {
				samples++
				if test.isRandom {
					a.Rand.Uint64()
				}
				return test.outcome
			}), j)
			assert.Equal(t, test.outcome.After, w.sample(attemptOf(1, 1), j, elapsed).After)
			assert.Equal(t, test.samples, samples)
			assert.Equal(t, test.isRandom, j.dependsOnSeed)
		})
	}
}

// The run started at second 0. The kubelet begins to stop it at second 60, and kills it at second 90.
func TestOutcomeOfAStoppedRun(t *testing.T) {
	exits := workload.Termination{After: 10 * time.Second, ExitCode: 3}
	ignores := workload.Termination{Ignore: true}
	slow := workload.Termination{After: 40 * time.Second}
	hangs := workload.Outcome{Hang: true}
	ends := func(end int, code int32, term workload.Termination) workload.Outcome {
		return workload.Outcome{After: time.Duration(end) * time.Second, ExitCode: code, Term: &term}
	}
	for name, test := range map[string]struct {
		now      int
		signal   time.Time
		response workload.Termination
		own      workload.Outcome
		want     workload.Outcome
		src      source
	}{
		"exits on the signal":               {65, second(60), exits, hangs, ends(70, 3, ignores), fromStop},
		"is killed before it exits":         {65, second(60), slow, hangs, ends(90, 137, ignores), fromStop},
		"signal is sent now":                {60, second(60), exits, hangs, ends(70, 3, ignores), fromStop},
		"signal is still to come":           {61, second(65), exits, hangs, ends(75, 3, exits), fromStop},
		"waits for its turn":                {61, time.Time{}, exits, hangs, ends(92, 137, exits), fromStop},
		"waits for its turn after the kill": {100, time.Time{}, exits, hangs, ends(100, 137, exits), fromStop},
		"has not exited as expected":        {90, second(60), exits, hangs, ends(90, 137, ignores), fromStop},
		"status is out of date":             {91, second(60), exits, hangs, ends(91, 3, ignores), fromStop},
		"ends by itself":                    {65, second(60), ignores, workload.Outcome{After: 89 * time.Second}, ends(89, 0, ignores), fromCommand},
		"is killed as it ends":              {65, second(60), ignores, workload.Outcome{After: 90 * time.Second}, ends(90, 137, ignores), fromStop},
	} {
		t.Run(name, func(t *testing.T) {
			run := containerRun{Attempt: workload.Attempt{Start: second(test.now)}, startedAt: second(0), outcome: test.own, src: fromCommand}
			stop := diagnosis.Stop{Started: second(0), At: second(60), Grace: 30 * time.Second, Signal: test.signal}
			got, src := run.outcomeWithStop(stop, test.response, fromStop)
			assert.Equal(t, test.want, got)
			assert.Equal(t, test.src, src)
		})
	}
}

func TestStopOfALaterRunKeepsItsDistances(t *testing.T) {
	stop := diagnosis.Stop{Started: second(10), At: second(30), Signal: second(35)}
	assert.Equal(t, diagnosis.Stop{Started: second(100), At: second(120), Signal: second(125)}, shiftStop(stop, second(100)))
}

func TestSourceOfSeveralRuns(t *testing.T) {
	for name, test := range map[string]struct{ first, later, want source }{
		"workload after an assumption":  {assumedToSucceed, fromWorkload, assumedToSucceed},
		"stop after a command":          {fromCommand, fromStop, fromCommand},
		"past runs after an assumption": {assumedToKeepRunning, fromPastRuns, assumedToKeepRunning},
	} {
		t.Run(name, func(t *testing.T) {
			j := newInputJob()
			j.recordPrediction(workload.Attempt{Container: "j"}, workload.Outcome{}, test.first)
			j.recordPrediction(workload.Attempt{Container: "j"}, workload.Outcome{}, test.later)
			assert.Equal(t, test.want, j.outcomeSources["j"])
		})
	}
}

func TestOnlyATrueConditionDecides(t *testing.T) {
	j := &job.Job{Status: job.Status{Conditions: []job.Condition{
		{Type: job.Suspended, Status: jobsim.ConditionTrue},
		{Type: job.FailureTarget, Status: jobsim.ConditionFalse},
	}}}
	assert.Nil(t, decisionOf(j))
}
