package forecast_test

import (
	"cmp"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
)

// outcomeOf returns the outcome of the Job's simulation, whether or not it rests on an assumption.
func outcomeOf(j forecast.Job) forecast.Outcome {
	if j.Assumed != nil {
		return *j.Assumed
	}
	return forecast.Outcome{Status: j.Status, Reason: j.Reason, FailedIndexes: j.FailedIndexes, End: j.End}
}

func TestAssumedOutcomeIsNotTheStatus(t *testing.T) {
	const deadline = "activeDeadlineSeconds: 3600"
	const perIndex = "completionMode: Indexed, completions: 2, parallelism: 2, backoffLimitPerIndex: 1"
	running := pods(runningPod(0))
	pastDeadline := forecast.Outcome{Status: job.Failed, Reason: job.ReasonDeadlineExceeded, End: at(3601)}

	for name, test := range map[string]struct {
		job       testJob
		do        string
		dependsOn string
		// want is the assumed outcome if dependsOn is set, and otherwise the Job's own outcome.
		want forecast.Outcome
	}{
		"a healthy Job with a deadline": {job: testJob{spec: deadline, pods: running}, dependsOn: "RunTime", want: pastDeadline},
		"a healthy Job without one":     {job: testJob{pods: running}, dependsOn: "RunTime", want: forecast.Outcome{Status: sim.JobRunning}},
		"a new obstacle":                {job: testJob{spec: deadline, pods: pods(unschedulablePod(0))}, dependsOn: "NewObstacle", want: pastDeadline},
		"another controller":            {job: testJob{spec: "managedBy: example.com/other"}, dependsOn: "ManagedBy", want: forecast.Outcome{Status: sim.JobRunning}},
		"an index that may yet fail": {
			job:       testJob{spec: perIndex, pods: pods(failedPod(0, 20, 1).withIndex(0), runningPod(0).withIndex(1)), podSpec: "activeDeadlineSeconds: 600"},
			dependsOn: "RunTime",
			want:      forecast.Outcome{Status: job.Failed, Reason: job.ReasonFailedIndexes, FailedIndexes: "0,1", End: at(1236)},
		},

		"a failed Job": {
			job:  exitedJob("j", 20, 1),
			want: forecast.Outcome{Status: job.Failed, Reason: job.ReasonBackoffLimitExceeded, End: at(20)},
		},
		"a command that outlasts the deadline": {job: testJob{spec: deadline, main: "command: [sleep, infinity]", podSpec: "terminationGracePeriodSeconds: 1", pods: running}, want: pastDeadline},
		"a missing image":                      {job: testJob{spec: deadline, pods: pods(waitingPod(0, "ImagePullBackOff"))}, want: pastDeadline},
		"a given run time": {
			job:  testJob{spec: deadline, pods: running},
			do:   "succeed after 10m",
			want: forecast.Outcome{Status: job.Complete, Reason: "CompletionsReached", End: at(601)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := read(t, scenario{now: 25, do: test.do}.options(t), test.job.yaml()).Jobs[0]
			require.Equal(t, test.dependsOn, got.DependsOn, got.Explanation)
			outcome := outcomeOf(got)
			assert.WithinDuration(t, test.want.End, outcome.End, 2*time.Second)
			outcome.End = test.want.End
			assert.Equal(t, test.want, outcome)

			if test.dependsOn == "" {
				assert.Nil(t, got.Assumed)
				return
			}
			got.Assumed = nil
			assert.Equal(t, forecast.Outcome{Status: forecast.Unknown}, outcomeOf(got))
		})
	}
}

func TestSampledOutcomeIsNotTheStatus(t *testing.T) {
	input := testJob{spec: "backoffLimit: 0", pods: pods(runningPod(0))}.yaml()
	forecastWith := func(do string) forecast.Job { return read(t, scenario{now: 5, do: do}.options(t), input).Jobs[0] }

	open := forecastWith("50% fail after 20s else succeed after 1m")
	assert.Equal(t, forecast.Unknown, open.Status)
	assert.Equal(t, "Chance", open.DependsOn)
	assert.Equal(t, job.Complete, forecastWith("50% succeed after 20s else succeed after 1m").Status)
	assert.Equal(t, job.Failed, forecastWith("50% fail after 20s else fail after 1m").Status)
}

func TestUnknownOutcomeInJSON(t *testing.T) {
	got := read(t, forecast.Options{Now: at(25)}, testJob{pods: pods(runningPod(0))}.yaml()).Jobs[0]
	data, err := json.Marshal(got)
	require.NoError(t, err)
	assert.Contains(t, string(data), `"status":"Unknown","dependsOn":"RunTime","assumed":{"status":"Running"}`)
}

func TestSkippedRunIsKnownOrDependsOnAJob(t *testing.T) {
	const hangs = "command: [sleep, infinity]"
	running := pods(runningPod(0))
	noImage := waitingPod(0, "ImagePullBackOff")

	// The CronJob's Job is from 10:00:00, and its next run is at 10:10:00.
	for name, test := range map[string]struct {
		job       testJob
		cronJob   string // its spec, by default with concurrencyPolicy Forbid
		now       int    // by default 120
		dependsOn string
		skipped   bool
		hasNext   bool
	}{
		"a healthy Job":            {job: testJob{pods: running}, dependsOn: "RunTime"},
		"a late deadline":          {job: testJob{spec: "activeDeadlineSeconds: 1500", pods: running}, dependsOn: "RunTime"},
		"held back by a long run":  {job: testJob{pods: running}, now: 700, dependsOn: "RunTime"},
		"a Job that has not begun": {job: testJob{pods: pods(waitingPod(0, "ContainerCreating"))}, now: 1, dependsOn: "RunTime"},
		"an init container that has not run": { // the Job completes, but at an unknown time
			job:       testJob{podSpec: withInit, main: "command: [sleep, '100']"},
			now:       1,
			dependsOn: "RunTime",
		},
		"a new obstacle":     {job: testJob{pods: pods(unschedulablePod(0))}, dependsOn: "NewObstacle"},
		"a queue":            {job: testJob{meta: inQueue, spec: "suspend: true"}, dependsOn: "Queue"},
		"another controller": {job: testJob{spec: "managedBy: example.com/other"}, dependsOn: "ManagedBy"},

		"a missing image":           {job: testJob{pods: pods(noImage)}, skipped: true},
		"held back by a stuck Job":  {job: testJob{pods: pods(noImage)}, now: 700, skipped: true},
		"one of two pods is stuck":  {job: testJob{spec: "parallelism: 2, completions: 2", pods: pods(runningPod(0), noImage)}, skipped: true},
		"a command that never ends": {job: testJob{main: hangs, pods: running}, skipped: true},
		"a lost node":               {job: testJob{main: "command: [sleep, '100']", pods: pods(runningPod(0).lostAt(50))}, skipped: true},
		"a suspended Job":           {job: testJob{spec: "suspend: true"}, skipped: true},
		"a known long run":          {job: testJob{meta: runTime("25m"), pods: running}, skipped: true, hasNext: true},
		"a known short run":         {job: testJob{meta: runTime("5m"), pods: running}, hasNext: true},
		"an early deadline":         {job: testJob{spec: "activeDeadlineSeconds: 300", pods: running}, hasNext: true},
		"Allow":                     {job: testJob{pods: running}, cronJob: "concurrencyPolicy: Allow", hasNext: true},
		"Replace":                   {job: testJob{pods: running}, cronJob: "concurrencyPolicy: Replace", hasNext: true},
		"every run is too late":     {job: testJob{pods: running}, cronJob: "concurrencyPolicy: Forbid, startingDeadlineSeconds: 0", skipped: true},
	} {
		t.Run(name, func(t *testing.T) {
			cronJob := testCronJob{spec: cmp.Or(test.cronJob, "concurrencyPolicy: Forbid"), status: activeRun(0)}
			f := read(t, forecast.Options{Now: at(cmp.Or(test.now, 120))}, cronJob.yaml()+test.job.runAt(0))
			got := f.CronJobs[0]
			assert.Equal(t, test.dependsOn, got.DependsOn, f)
			assert.Equal(t, test.skipped, got.Skipped, f)
			assert.Equal(t, test.hasNext, !got.Next.IsZero(), f)
			assert.NotZero(t, got.Scheduled)
		})
	}
}

func TestNextRunDependsOnAJobThatIsNotInTheInput(t *testing.T) {
	cronJob := testCronJob{spec: "concurrencyPolicy: Forbid", status: activeRun(0)}.yaml()
	otherJob := exitedJob("other", 20, 1).yaml()
	itsPod := testJob{name: runName(0), pods: pods(runningPod(0))}.podsYAML()
	dependsOn := func(input string) string { return read(t, forecast.Options{Now: at(120)}, input).CronJobs[0].DependsOn }

	assert.Equal(t, "MissingJob", dependsOn(cronJob))
	assert.Equal(t, "MissingJob", dependsOn(cronJob+otherJob+itsPod))
	assert.Empty(t, dependsOn(cronJob+otherJob), "the Jobs were exported, so the CronJob's Job is gone")
}
