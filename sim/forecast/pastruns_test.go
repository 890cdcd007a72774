package forecast_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestForecastFitsThePresentOnRealNodes(t *testing.T) {
	const running = sim.JobRunning
	for name, test := range map[string]struct {
		file, now, do string // file defaults to the name of the test
		edit          []string
		status        job.ConditionType
		dependsOn     string
		want, not     string // regular expressions
	}{
		"retry-recovered":      {now: "07:41:12", status: running, dependsOn: "RunTime", want: "end is unknown", not: "Job fails|ends now"},
		"retry has just begun": {file: "retry-recovered", now: "07:39:10", status: job.Failed, want: "after about 2s, as they have so far", not: "unknown"},
		"one-bad-index":        {now: "07:33:13", status: running, dependsOn: "RunTime", want: "end is unknown(?s:.*)index 1 fails for good", not: "MaxFailed|longer than"},
		"one bad index is too many": {file: "one-bad-index", now: "07:33:13", edit: []string{"maxFailedIndexes: 2", "maxFailedIndexes: 0"},
			status: job.Failed, want: `MaxFailedIndexesExceeded \(1\)`, not: "unknown"},
		"two-workers":           {now: "07:34:35", status: job.Failed, dependsOn: "RunTime", want: "unknown. It depends on when and how container upload", not: "15s|so far"},
		"healthy-with-deadline": {now: "07:39:57", status: job.Failed, dependsOn: "RunTime", want: "end is unknown.*\nIf the containers keep running", not: "Next"},
		"sidecar-crashes":       {now: "07:33:16", do: "succeed after 280s", status: job.Failed, want: "shipper keeps exiting(?s:.*)BackoffLimitExceeded", not: "completes"},
		"sidecar has recovered": {file: "sidecar-crashes", now: "07:34:00", do: "succeed after 280s", status: job.Complete, want: "completes", not: "keeps exiting"},
		"sidecar crashed once": {file: "sidecar-crashes", now: "07:33:16", do: "succeed after 280s", edit: []string{"restartCount: 2", "restartCount: 1"},
			status: job.Complete, want: "completes", not: "keeps exiting"},
		"restarts do not count": {file: "sidecar-crashes", now: "07:33:16", do: "succeed after 280s", edit: []string{"OnFailure", "Never"},
			status: job.Complete, want: "completes", not: "keeps exiting"},
		"work may end before the limit": {file: "sidecar-crashes", now: "07:33:16", status: job.Failed, dependsOn: "RunTime", want: "end is unknown", not: "so far"},
		"secret-pod-deadline":           {now: "07:40:24", status: job.Failed, want: `could not start .*secret "cert" not found`, not: "not registered"},
		"no mount failed":               {file: "secret-pod-deadline", now: "07:40:24", edit: []string{"FailedMount", "Other"}, status: job.Failed, want: "their own", not: "could not start"},
		"resumed-late":                  {now: "07:49:19", status: job.Failed, want: "stayed suspended past that deadline. Before 1.36", not: "tell why"},
		"resumed in time": {file: "resumed-late", now: "07:49:19", edit: []string{"JobSuspended, status: 'True'", "JobResumed, status: 'False'"},
			status: job.Failed, want: "was resumed 23s after", not: "Before 1.36"},
		"held-by-suspended":             {now: "07:36:39", status: job.Suspended, want: "Next: kubectl describe job/sync-29974053(?s:.*)Before 1.36", not: "logs|rights"},
		"suspended within the deadline": {file: "held-by-suspended", now: "07:34:50", status: job.Suspended, want: "is suspended", not: "Before 1.36"},
	} {
		t.Run(name, func(t *testing.T) {
			f := readExport(t, scenario{do: test.do}.options(t), "nodes/"+cmp.Or(test.file, name), "2026-12-28T"+test.now+"Z", test.edit...)
			assert.Equal(t, []any{test.status, test.dependsOn}, []any{outcomeOf(f.Jobs[0]).Status, f.Jobs[0].DependsOn}, f)
			assert.Regexp(t, test.want, f.String())
			assert.NotRegexp(t, test.not, f.String())
		})
	}
}

func TestWhichPastRunsCount(t *testing.T) {
	const indexed = "completionMode: Indexed, completions: 3, parallelism: 3, backoffLimitPerIndex: 0"
	const fails, unknown = "the Job fails", "end is unknown"
	retry := testJob{pods: pods(failedPod(0, 100, 1), runningPod(110))}.yaml()
	second := testJob{spec: "completions: 2", pods: pods(succeededPod(0, 20), runningPod(20))}.yaml()
	bad := func(index int) testPod { return failedPod(0, 20, 1).withIndex(index) }
	twoBad := testJob{spec: indexed, status: `failedIndexes: "0,1"`, pods: pods(bad(0), bad(1), runningPod(10).withIndex(2))}.yaml()
	afterFailedJob := testJob{spec: "backoffLimit: 0", status: failedAt(30), pods: pods(failedPod(0, 30, 1))}.runAt(0) + testJob{pods: pods(runningPod(600))}.runAt(600)
	outage := func(status string, later ...testPod) string {
		return testJob{spec: "completionMode: Indexed, completions: 4, parallelism: 3", status: status, pods: append(pods(bad(0), bad(1)), later...)}.yaml()
	}
	recovered := runningPod(40).withIndex(0)
	afterThreeRestarts := func(restarts int) string {
		working := testPod{phase: "Running", containers: "{name: main, restartCount: 3, state: {running: {startedAt: " + stamp(40) + "}}, lastState: {" + terminated(18, 20, 1) + "}}"}
		waiting := testPod{phase: "Running", containers: isCrashLooping("main", restarts, 88, 90)}
		const spec = "completionMode: Indexed, completions: 2, parallelism: 2, backoffLimit: 9"
		return testJob{onFailure: true, spec: spec, pods: pods(working.withIndex(0), waiting.withIndex(1))}.yaml()
	}
	const probedSidecar = "initContainers: [{name: proxy, image: app, restartPolicy: Always, startupProbe: {tcpSocket: {port: 1}}}]"
	for name, test := range map[string]scenario{
		"failure within the margin": {input: retry, now: 224, want: fails},
		"failure outlived":          {input: retry, now: 225, want: unknown},
		"success within the margin": {input: second, now: 120, want: "although their times have varied, the Job completes"},
		"success outlived":          {input: second, now: 121, want: unknown},
		"longer failure is left": {input: testJob{pods: pods(failedPod(0, 2, 1), failedPod(12, 14, 1), failedPod(40, 140, 3), runningPod(200))}.yaml(),
			now: 230, want: "exit code 3 after about 1m40s, as only some have so far"},
		"success after failures": {input: testJob{spec: "completions: 2", pods: pods(failedPod(0, 2, 1), failedPod(12, 14, 1), succeededPod(40, 60))}.yaml(),
			now: 60, want: "Whether the Job completes"},
		"eviction among failures":              {input: testJob{pods: pods(evictedPod(0, 5), failedPod(15, 20, 1))}.yaml(), now: 21, want: "as only some have so far"},
		"annotation after an outlived failure": {input: testJob{meta: runTime("10m"), pods: pods(failedPod(0, 2, 1), runningPod(12))}.yaml(), now: 60, want: "completes at 10:10:13"},
		"two bad indexes":                      {input: twoBad, now: 21, want: "FailedIndexes (0-2)"},
		"two bad indexes outlived":             {input: twoBad, now: 40, want: unknown},
		"one bad index":                        {input: testJob{spec: indexed, status: `failedIndexes: "0"`, pods: pods(bad(0), runningPod(10).withIndex(1))}.yaml(), now: 21, want: unknown},
		"outage may go on":                     {input: outage("", recovered, runningPod(45).withIndex(1)), now: 50, want: fails},
		"outage is over":                       {input: outage("", recovered, runningPod(99).withIndex(1)), now: 100, want: "running since 10:01:39.\nThe Job's " + unknown},
		"success after an outage":              {input: outage(`completedIndexes: "0"`, bad(2), succeededPod(60, 99).withIndex(0)), now: 100, want: "is unknown"},
		"index fails after an outage":          {input: outage("", recovered, failedPod(40, 60, 1).withIndex(1)), now: 90, want: fails},
		"index fails in another way":           {input: outage("", failedPod(0, 20, 3).withIndex(2), recovered), now: 90, want: "exit code 3 after about 20s in index 2"},
		"unexported retry is ready":            {input: testJob{failed: 2, active: 1, status: "ready: 1"}.yaml(), now: 300, want: unknown},
		"unexported retry is not ready":        {input: testJob{failed: 2, active: 1}.yaml(), now: 300, want: fails},
		"restarts in an outage":                {input: afterThreeRestarts(3), now: 95, want: unknown},
		"restarts after an outage":             {input: afterThreeRestarts(4), now: 95, want: fails},
		"one failure among successes": {now: 21, want: unknown, input: testJob{spec: "completionMode: Indexed, completions: 2, parallelism: 2",
			status: `completedIndexes: "1"`, pods: pods(bad(0), succeededPod(0, 20).withIndex(1))}.yaml()},
		"earlier Job":          {input: afterFailedJob, now: 610, want: fails},
		"earlier Job outlived": {input: afterFailedJob, now: 640, want: unknown},
		"sidecar crashes before its probe passes": {now: 25, want: "never ends", input: testJob{main: script("sleep 5"), podSpec: probedSidecar,
			pods: pods(waitingPod(0, "PodInitializing").withInit(isCrashLooping("proxy", 2, 18, 20)))}.yaml()},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Contains(t, read(t, test.options(t), test.input).String(), test.want)
		})
	}
}

func TestGonePodThatExceededItsDeadline(t *testing.T) {
	events := podCreated("j", "j-1", 0) + event("Pod/j-1", "FailedMount", "no secret", 5) + event("Pod/j-1", "DeadlineExceeded", "too long", 60)
	export := testJob{spec: "backoffLimit: 0", failed: 1, status: failedAt(61)}.yaml() + events
	assert.Contains(t, read(t, forecast.Options{}, export).String(), "could not start (FailedMount: no secret), and end with DeadlineExceeded")

	started := event("Pod/j-1/main", "Started", "Started container main", 10)
	assert.NotContains(t, read(t, forecast.Options{}, export+started).String(), "could not start")
}

func TestCompleteJobThatAProbeStopped(t *testing.T) {
	complete := testJob{main: "livenessProbe: {tcpSocket: {port: 1}}", status: completeAt(32), pods: pods(succeededPod(0, 30))}.yaml()
	assert.NotRegexp(t, "unfinished|Next", read(t, forecast.Options{}, complete).String())

	f := read(t, forecast.Options{}, complete+event("Pod/j-1/main", "Killing", "Container main failed liveness probe", 30))
	assert.Regexp(t, "liveness probe stopped container main.*unfinished(?s:.*)Next: kubectl logs pod/j-1 -c main", f.String())
	assert.Equal(t, "notable", forecast.RankOf(f, "Job", "default", "j"))
}

// unevenJob returns a random Job whose runs differ from each other. All its failures take failTime.
func unevenJob(r *rand.Rand) (j *job.Job, w workload.Workload, failTime time.Duration) {
	j = job.New("j", "app:1").WithBackoffLimit(2 + r.Int32N(5)).WithRestartPolicy([]pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure}[r.IntN(2)])
	j = j.WithCompletions(1 + r.Int32N(4))
	failTime = time.Duration(2+r.IntN(30)) * time.Second
	runTime := time.Duration(60+r.IntN(400)) * time.Second
	var fails func(a workload.Attempt) bool
	switch n := r.IntN(3); r.IntN(5) {
	case 0: // it recovers
		fails = func(a workload.Attempt) bool { return a.Replica+a.Run <= n+2 }
	case 1: // it never recovers
		fails = func(workload.Attempt) bool { return true }
	case 2: // one index is bad
		j = j.WithCompletionMode(job.Indexed).WithCompletions(6).WithParallelism(1 + r.Int32N(4))
		if r.IntN(2) == 0 {
			j = j.WithRestartPolicy(pod.RestartNever).WithBackoffLimitPerIndex(2)
			j.Spec.BackoffLimit = nil
		}
		fails = func(a workload.Attempt) bool { return a.Index == n }
	case 3: // a second container ends sooner
		j.Spec.Template.Spec.Containers = append(j.Spec.Template.Spec.Containers, pod.Container{Name: "short", Image: "app:1"})
		j = j.WithActiveDeadlineSeconds(3600)
		fails = func(workload.Attempt) bool { return false }
	case 4: // a sidecar keeps crashing
		j = j.WithSidecar("sidecar", "app:1")
		fails = func(a workload.Attempt) bool { return a.Sidecar }
	}
	return j, workload.Func(func(a workload.Attempt) workload.Outcome {
		switch {
		case fails(a):
			return workload.Outcome{ExitCode: 1, After: failTime}
		case a.Container == "short":
			return workload.Outcome{After: runTime / 10}
		}
		return workload.Outcome{After: runTime}
	}), failTime
}

// TestForecastOfUnevenJobs exports random Jobs at random times, and gives the forecast no workload.
func TestForecastOfUnevenJobs(t *testing.T) {
	// The file lists the seeds for which release 6703ef2b gave a definite and right forecast.
	data, err := os.ReadFile("testdata/right-seeds.txt")
	require.NoError(t, err)
	released := strings.Fields(string(data))
	cases := int(slow.Sample(50, 1000))
	var wasRight, kept, right, wrong int
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		j, w, failTime := unevenJob(r)
		whole, err := sim.New(sim.Config{Workload: w})
		require.NoError(t, err)
		require.NoError(t, whole.Create(j))
		require.NoError(t, whole.Run())
		want := whole.Result("", "j")
		c, err := sim.New(sim.Config{Workload: w})
		require.NoError(t, err)
		require.NoError(t, c.Create(j))
		require.NoError(t, c.RunFor(time.Duration(r.Int64N(int64(want.Duration)))))

		f := forecastOfCluster(t, c)
		got := f.Jobs[0]
		failedIndexes := *cmp.Or(whole.Job("", "j").Status.FailedIndexes, new(""))
		isDefinite := got.DependsOn == ""
		if isDefinite && got.Status == want.Status && got.Reason == want.Reason && got.FailedIndexes == failedIndexes {
			right++
		} else if isDefinite {
			wrong++
			isFalseAlarm := got.Status == job.Failed && oldestRun(c) > failTime*5/4+5*time.Second
			assert.False(t, isFalseAlarm, fmt.Sprintf("seed %d at %s:\n%s\n\n%s", seed, c.Elapsed(), f, want))
		}
		if slices.Contains(released, strconv.Itoa(seed)) {
			wasRight++
			if isDefinite {
				kept++
			}
		}
	}
	t.Logf("Of %d forecasts, %d are right and %d are wrong. %d of %d stay definite.", cases, right, wrong, kept, wasRight)
	assert.GreaterOrEqual(t, 100*kept, 95*wasRight)
	assert.GreaterOrEqual(t, 100*right, 95*wasRight, "only a Job that may be flaky has lost its definite forecast")
}

// oldestRun returns the longest time for which a regular container has been running.
func oldestRun(c *sim.Cluster) (age time.Duration) {
	for _, o := range c.Objects(pod.Kind, "") {
		for _, status := range o.(*pod.Pod).Status.ContainerStatuses {
			if running := status.State.Running; running != nil {
				age = max(age, c.Now().Sub(running.StartedAt))
			}
		}
	}
	return age
}

func TestFailedPodExplainsAFailedJobBeforeAStoppedSuccess(t *testing.T) {
	input := testJob{spec: "completions: 2, backoffLimit: 0", failed: 1, status: failedAt(60), pods: pods(succeededPod(0, 30))}.yaml() +
		event("Pod/j-1/main", "Killing", "Container main failed liveness probe", 30) +
		podCreated("j", "j-2", 31) + event("Pod/j-2", "FailedMount", `secret "cert" not found`, 35)
	assert.Equal(t, "FailedMount", causeIn(read(t, forecast.Options{}, input)).Kind)
}
