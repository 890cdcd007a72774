package sim_test

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// These tests check the answers that a user gets without setting an option.

func TestEveryClusterRecordsItsRuns(t *testing.T) {
	pi := job.New("pi", "perl:5.34")
	c := newCluster(t, sim.Config{Workload: workload.MustParseRun("fail x2, succeed")}, pi, cronjob.New("report", "@hourly", pi))
	require.NoError(t, c.RunFor(90*time.Minute))
	r := c.Result("default", "pi")
	assert.Equal(t, []time.Duration{10 * time.Second, 20 * time.Second}, r.Waits())
	assert.Len(t, r.Runs, 3)
	assert.Contains(t, r.String(), "2 pods failed: container pi exited with code 1.")
	assert.Contains(t, c.ExplainCronJob("default", "report"), "2 pods failed: container pi exited with code 1.")
}

func withRunTime(j *job.Job, runTime string) *job.Job {
	j.Annotations = map[string]string{"jobsim.dev/run-time": runTime}
	return j
}

func TestNilWorkloadFollowsTheManifest(t *testing.T) {
	for name, c := range map[string]struct {
		job      *job.Job
		reason   string
		duration time.Duration
		assumes  bool
	}{
		"false":           {job: job.New("a", "busybox", "false").WithBackoffLimit(0), reason: job.ReasonBackoffLimitExceeded, duration: time.Second},
		"sleep":           {job: job.New("a", "busybox", "sleep", "300"), reason: job.ReasonCompletionsReached, duration: 301 * time.Second},
		"broken command":  {job: job.New("a", "busybox", "sh -c", "./work").WithBackoffLimit(0), reason: job.ReasonBackoffLimitExceeded, duration: time.Second},
		"annotation":      {job: withRunTime(job.New("a", "app:1"), "40m"), reason: job.ReasonCompletionsReached, duration: 40*time.Minute + time.Second},
		"past a deadline": {job: withRunTime(job.New("a", "app:1").WithActiveDeadlineSeconds(600), "40m"), reason: job.ReasonDeadlineExceeded, duration: 601 * time.Second},
		"unknown command": {job: job.New("a", "app:1", "./work"), reason: job.ReasonCompletionsReached, duration: 6 * time.Second, assumes: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := resultOf(t, c.job, nil)
			assert.Equal(t, c.reason, r.Reason)
			assert.Equal(t, c.duration, r.Duration)
			assert.Equal(t, c.assumes, r.Explanation[len(r.Explanation)-1] == "No workload describes container a, so jobsim assumed that it succeeds after 5s.", r)
			assert.Equal(t, r, runToEnd(t, newCluster(t, sim.Config{}, c.job)).Result("", "a"))

			ignored := resultOf(t, c.job, workload.Default())
			assert.Equal(t, job.Complete, ignored.Status)
			assert.Equal(t, 6*time.Second, ignored.Duration)
		})
	}
}

func TestRunJobRefusesAnInvalidRunTime(t *testing.T) {
	j := withRunTime(job.New("a", "app:1"), "soon")
	_, err := sim.RunJob(j, nil)
	assert.ErrorContains(t, err, `annotation jobsim.dev/run-time: Invalid value: "soon"`)
	assert.Equal(t, job.Complete, resultOf(t, j, workload.Succeed()).Status, "a workload overrides the annotation")
}

func TestEndlessHelperThatMayBeKilledIsNotFollowed(t *testing.T) {
	const killer = "./work; pkill sleep"
	for name, c := range map[string]struct {
		main, helper string
		shares       bool
		want         job.ConditionType
	}{
		"killed":                      {main: killer, helper: "sleep infinity", shares: true, want: job.Complete},
		"separate process namespaces": {main: killer, helper: "sleep infinity", want: sim.JobRunning},
		"nothing kills it":            {main: "./work", helper: "sleep infinity", shares: true, want: sim.JobRunning},
		"only its own command kills":  {main: "./work", helper: "echo kill; sleep infinity", shares: true, want: sim.JobRunning},
		"a helper that fails":         {main: killer, helper: "exit 1", shares: true, want: job.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			j := job.New("main", "busybox", "sh", "-c", c.main).WithContainer("helper", "busybox", "sh", "-c", c.helper)
			j.Spec.Template.Spec.Extra = &pod.ExtraSpec{ShareProcessNamespace: &c.shares}
			r := resultOf(t, j, nil)
			assert.Equal(t, c.want, r.Status, r)
			if c.want == job.Complete {
				assert.Contains(t, r.String(), "No workload describes containers main, helper")
			}
		})
	}
}

func TestFromCommandFailsABrokenCommandButNotABrokenProbe(t *testing.T) {
	assert.Equal(t, job.Failed, resultOf(t, job.New("a", "busybox", "sh -c", "./work"), workload.FromCommand()).Status)
	assert.Equal(t, job.Complete, resultOf(t, job.New("a", "busybox", "sh", "-c", "./work"), workload.FromCommand()).Status)

	for want, probe := range map[job.ConditionType]*pod.Probe{job.Complete: execProbe("sh -c", "false"), job.Failed: execProbe("sh", "-c", "false")} {
		j := job.New("a", "busybox", "sleep", "600")
		j.Spec.Template.Spec.Containers[0].LivenessProbe = probe
		assert.Equal(t, want, resultOf(t, j, workload.FromCommand()).Status)
	}
}

func TestTermTrapLogsTheCompletionIndex(t *testing.T) {
	const script = "trap 'echo stopping $JOB_COMPLETION_INDEX; exit 1' TERM; sleep 600 & wait"
	j := job.New("a", "busybox", "sh", "-c", script).WithCompletions(2).WithParallelism(2).WithActiveDeadlineSeconds(60)
	j.Spec.CompletionMode = new(job.Indexed)
	c := newCluster(t, sim.Config{Workload: workload.FromCommand()}, j)
	var lines []string
	c.WatchLogs(func(line sim.LogLine) { lines = append(lines, line.Text) })
	runToEnd(t, c)
	assert.ElementsMatch(t, []string{"stopping 0", "stopping 1"}, lines)
}

func TestDefaultNodeHasThePlatformOfAPod(t *testing.T) {
	for label, value := range map[string]string{"kubernetes.io/arch": "arm64", "kubernetes.io/os": "windows"} {
		j := job.New("a", "app:1")
		j.Spec.Template.Spec.NodeSelector = map[string]string{label: value}
		assert.Equal(t, job.Complete, resultOf(t, j, workload.Succeed()).Status, value)

		listed := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a"}}}, j)
		assert.ErrorContains(t, listed.Run(), "didn't match Pod's node affinity/selector", value)
	}
}

// uncountedFailures returns Jobs that no number of failures with exit code 1 can end.
func uncountedFailures() map[string]*job.Job {
	ignoring := job.New("a", "app:1")
	ignoring.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{
		{Action: job.ActionIgnore, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: "In", Values: []int32{1}}},
	}}
	perIndex := job.New("a", "app:1").WithCompletions(1).WithRestartPolicy(pod.RestartOnFailure)
	perIndex.Spec.CompletionMode = new(job.Indexed)
	perIndex.Spec.BackoffLimitPerIndex = new(int32(1))
	largest := job.New("a", "app:1").WithBackoffLimit(math.MaxInt32)
	return map[string]*job.Job{
		"an Ignore rule":                      ignoring,
		"the largest limit":                   largest,
		"the largest limit with OnFailure":    largest.WithRestartPolicy(pod.RestartOnFailure),
		"backoffLimitPerIndex with OnFailure": perIndex,
	}
}

func TestRunJobStopsEndlessRetries(t *testing.T) {
	for name, j := range uncountedFailures() {
		r := resultOf(t, j, workload.MustParseRun("fail after 1s"))
		assert.Equal(t, sim.JobRunning, r.Status, name)
		assert.Less(t, len(r.Runs), 20, name)
		assert.Contains(t, r.String(), "The Job can only retry from here on", name)

		assert.Equal(t, job.Complete, resultOf(t, j, workload.MustParseRun("fail x30, succeed")).Status, name)
	}
}

func TestEndlessRetriesGoOnForAUserWhoAsksForThem(t *testing.T) {
	const retries = 30
	fail := workload.MustParseRun("fail after 1s")
	hasRetried := func(c *sim.Cluster) bool { return c.Totals().Pods+c.Totals().Restarts > retries }
	for name, j := range uncountedFailures() {
		t.Run(name, func(t *testing.T) {
			for _, cfg := range []sim.Config{{Workload: fail, MaxTime: 12 * time.Hour}, {Workload: fail, MaxSteps: 1000}} {
				c := newCluster(t, cfg, j)
				assert.True(t, sim.IsBound(c.Run()))
				assert.True(t, hasRetried(c))
			}

			c := newCluster(t, sim.Config{Workload: fail}, j)
			require.NoError(t, c.RunUntil(hasRetried))

			c = newCluster(t, sim.Config{Workload: fail}, j)
			require.NoError(t, c.RunFor(12*time.Hour))
			assert.True(t, hasRetried(c))

			c = newCluster(t, sim.Config{Workload: fail}, j)
			enough := errors.New("enough retries")
			c.Watch(func(sim.WatchEvent) {
				if hasRetried(c) {
					c.At(c.Elapsed(), func(*sim.Cluster) error { return enough })
				}
			})
			assert.ErrorIs(t, c.Run(), enough)
		})
	}
}

// A pod exits with 0 three seconds after its eviction. The explanation must count it as the Job controller does.
func TestEvictedPodThatSucceedsUnderAWatchLag(t *testing.T) {
	for name, c := range map[string]struct {
		lag, stopsAfter time.Duration
		isFailure       bool
	}{
		"seen terminating":                 {stopsAfter: 3 * time.Second, isFailure: true},
		"seen terminating, with a lag":     {lag: 10 * time.Second, stopsAfter: 3 * time.Second, isFailure: true},
		"ends before the sync":             {stopsAfter: 500 * time.Millisecond},
		"ends before the sync, with a lag": {lag: 10 * time.Second, stopsAfter: 500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := sim.Config{
				Workload: workload.OnTerm(workload.Termination{After: c.stopsAfter}, workload.MustParseRun("succeed after 10m")),
				WatchLag: map[sim.Component]time.Duration{sim.ComponentJobController: c.lag},
			}
			cluster := newCluster(t, cfg, job.New("a", "app:1").WithBackoffLimit(0))
			cluster.At(time.Minute, func(c *sim.Cluster) error { return c.DrainNode(sim.DefaultNode) })
			r := runToEnd(t, cluster).Result("", "a")
			if c.isFailure {
				assert.Equal(t, 1, r.Failed)
				assert.Contains(t, r.String(), "failed: node-1 was drained")
				assert.Contains(t, r.String(), "counts as failed, even if it exits with 0")
				assert.NotContains(t, r.String(), "counted as succeeded")
			} else {
				assert.Equal(t, 1, r.Succeeded)
				assert.Contains(t, r.String(), "counted as succeeded")
				assert.NotContains(t, r.String(), "failed")
			}
		})
	}
}

func TestNewRefusesAFaultThatNoCallCanMatch(t *testing.T) {
	_, err := sim.New(sim.Config{Faults: []sim.Fault{{Verb: sim.VerbCreate, Kind: "pods"}}})
	assert.ErrorContains(t, err, `sim.Config.Faults[0].Kind: Unsupported value: "pods"`)
	_, err = sim.New(sim.Config{Faults: []sim.Fault{{Verb: sim.VerbCreate, Kind: "Pod"}}})
	assert.NoError(t, err)
}
