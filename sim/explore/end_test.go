package explore

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// startTrial returns a trial of the named case whose cluster has the objects. Containers run for 2m,
// unless cfg has a workload.
func startTrial(t *testing.T, name string, cfg sim.Config, objects ...jobsim.Object) *Trial {
	t.Helper()
	trial := &Trial{ctx: t.Context(), caseSpec: mustParse(t, name, All()), disruptedAt: undisrupted, revisionsWhenIdle: -1}
	if cfg.Workload == nil {
		cfg.Workload = workload.MustParseRun("succeed after 2m")
	}
	cfg.DetectEndlessRetries = true
	c, err := sim.New(trial.Config(cfg))
	require.NoError(t, err)
	require.NoError(t, c.Create(objects...))
	return trial
}

// planAt returns a configuration with a step that creates the objects.
func planAt(at time.Duration, objects ...jobsim.Object) sim.Config {
	return sim.Config{Steps: []sim.Step{{At: at, Do: func(c *sim.Cluster) error { return c.Create(objects...) }}}}
}

// tolerating returns a Job named pay whose pods have a toleration for each number of seconds.
func tolerating(seconds ...*int64) *job.Job {
	j := job.New("pay", "x")
	for i, s := range seconds {
		toleration := pod.Toleration{Key: fmt.Sprint("k", i), Operator: "Exists", Effect: pod.NoExecute, TolerationSeconds: s}
		j.Spec.Template.Spec.Tolerations = append(j.Spec.Template.Spec.Tolerations, toleration)
	}
	return j
}

func TestHowLongACaseRuns(t *testing.T) {
	pay := job.New("pay", "x")
	payID := []ID{{Kind: job.Kind, Name: "pay"}}
	cronID := []ID{{Kind: cronjob.Kind, Name: "pay"}}
	// tick makes something happen in each minute, so the cluster is never idle.
	tick := cronjob.New("tick", "* * * * *", job.New("tick", "x"))
	forbid := cronjob.New("pay", "*/30 * * * *", pay).WithConcurrencyPolicy(cronjob.ForbidConcurrent)
	patient := job.New("pay", "x")
	patient.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(300))
	objects := func(list ...jobsim.Object) []jobsim.Object { return list }
	for _, c := range []struct {
		name, caseName string
		cfg            sim.Config
		objects        []jobsim.Object
		ids            []ID
		minutes        int // the whole minutes that the case runs
		want           string
	}{
		{"a Job ends", "none", sim.Config{}, objects(pay, tick), payID, 2, ""},
		{"its pods have their grace period", "none", sim.Config{}, objects(patient, tick), payID, 7, ""},
		{"a step is planned", "none", planAt(5*time.Minute + 30*time.Second), objects(pay, tick), payID, 5, ""},
		{"the Job is created later", "none", planAt(5*time.Minute, pay), objects(tick), payID, 7, ""},
		{"the first Job is created later", "none", planAt(5*time.Minute, pay), nil, nil, 7, ""},
		{"the last of several ends", "none", planAt(time.Minute, job.New("mail", "x")), objects(pay), nil, 3, ""},
		{"a Job hangs alone", "hang@0s", sim.Config{}, objects(pay), nil, 0, "neverEnds"},
		{"a Job stands still for 10m", "hang@0s:job=pay", sim.Config{}, objects(pay, tick), payID, 10, "neverEnds"},
		{"a toleration adds to the wait", "hang@0s:job=pay", sim.Config{}, objects(tolerating(new(int64(120))), tick), payID, 12, "neverEnds"},
		{"the wait starts after the last step", "hang@0s:job=pay", planAt(3*time.Minute + 30*time.Second), objects(pay, tick), payID, 14, "neverEnds"},
		{"a long run does not stand still", "none", sim.Config{Workload: workload.MustParseRun("succeed after 15m")}, objects(pay, tick), payID, 15, ""},
		{"a stuck CronJob has been due for a minute", "hang@0s:job=pay", sim.Config{}, objects(forbid, tick), cronID, 61, "neverEnds runsBlocked"},
		{"a suspended CronJob has been due for a minute", "none", sim.Config{}, objects(forbid.WithSuspend(true), tick), cronID, 31, "neverStarts"},
		{"a suspended CronJob has not stood still yet", "none", sim.Config{MaxTime: 5*time.Minute + 30*time.Second}, objects(cronjob.New("pay", "* * * * *", pay).WithSuspend(true), tick), cronID, 5, "unknown"},
		{"a CronJob is not yet due", "none", sim.Config{MaxTime: 15*time.Minute + 30*time.Second}, objects(forbid, tick), cronID, 15, "unknown"},
	} {
		t.Run(c.name, func(t *testing.T) {
			outcomes, err := startTrial(t, c.caseName, c.cfg, c.objects...).Finish(c.ids...)
			require.NoError(t, err)
			assert.Equal(t, "["+c.want+"]", fmt.Sprint(outcomes[0].Consequences))
			assert.Equal(t, c.minutes, int(outcomes[0].Until/time.Minute), outcomes[0].Until)
		})
	}
}

func TestAMissingObjectEndsTheCase(t *testing.T) {
	trial := startTrial(t, "none", sim.Config{}, cronjob.New("tick", "* * * * *", job.New("tick", "x")))
	_, err := trial.Finish(ID{Kind: job.Kind, Name: "pay"})
	assert.EqualError(t, err, "explore: the case has no Job default/pay")
	assert.Less(t, trial.cluster.Elapsed(), time.Minute)
}

func TestOutcomesInTheMiddleOfARun(t *testing.T) {
	pay := job.New("pay", "x")
	slow := job.New("slow", "x")
	work := workload.PerJob(map[string]workload.Workload{
		"pay":  workload.Hang(),
		"slow": workload.MustParseRun("succeed after 24h"),
		"hung": workload.Hang(),
	})
	oneSlot := sim.Config{Nodes: []sim.Node{{Name: "a", Pods: 1}}}
	quota := sim.Config{Quotas: []sim.PodQuota{{Namespace: "default", Name: "one", Pods: 1}}}
	losesNode := sim.Config{Steps: []sim.Step{{At: 50 * time.Second, Do: func(c *sim.Cluster) error { return c.LoseNode("node-1") }}}}
	for _, c := range []struct {
		name  string
		cfg   sim.Config
		other *job.Job
		want  Consequence
	}{
		{"it hangs beside a running Job", sim.Config{}, slow, NeverEnds},
		{"a step is planned", planAt(time.Hour), slow, Unknown},
		{"it waits for the node of a running Job", oneSlot, slow, Unknown},
		{"it waits for the quota of a running Job", quota, slow, Unknown},
		{"it waits for the node of a stuck Job", oneSlot, job.New("hung", "x"), NeverEnds},
		{"its node has just been lost", losesNode, slow, Unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.cfg.Workload = work
			trial := startTrial(t, "none", c.cfg, c.other, pay)
			require.NoError(t, trial.cluster.RunFor(time.Minute))
			outcomes, err := trial.Outcomes(ID{Kind: job.Kind, Name: "pay"})
			require.NoError(t, err)
			assert.Equal(t, []Consequence{c.want}, outcomes[0].Consequences)
		})
	}
}

func TestTheFateOfAnEndedJobIsKnownAfterItsGracePeriod(t *testing.T) {
	s := endedJob(0, time.Minute).subject
	const graceEnds = time.Minute + 32*time.Second
	assert.False(t, new(Trial).outcomeIsFinal(s, graceEnds, true))
	assert.True(t, new(Trial).outcomeIsFinal(s, graceEnds+1, true))
}

func TestLimits(t *testing.T) {
	for _, c := range []struct {
		name               string
		later              int
		disrupted, ended   bool
		steps, revisions   int
		width, completions int32
		want               bool
	}{
		{name: "later runs at the limit", later: 1_000_000},
		{name: "later runs over the limit", later: 1_000_001, ended: true, want: true},
		{name: "later runs at the limit after a disruption", later: 200_000, disrupted: true},
		{name: "later runs over the limit after a disruption", later: 200_001, disrupted: true, want: true},
		{name: "steps at the limit", steps: 1_000_000},
		{name: "steps over the limit", steps: 1_000_001, want: true},
		{name: "changes at the limit", revisions: 50_500},
		{name: "changes over the limit", revisions: 50_501, want: true},
		{name: "changes of a wide Job at the limit", revisions: 55_000, width: 10},
		{name: "changes of a long Job at the limit", revisions: 55_000, completions: 10},
		{name: "changes of a large Job over the limit", revisions: 55_001, width: 10, completions: 10, want: true},
		{name: "a Job that has ended", revisions: 60_000, ended: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			trial := &Trial{trace: trace{laterJobRevisions: c.later}}
			if c.disrupted {
				trial.disruptionLog = []string{"It happened."}
			}
			j := endedJob(0)
			if !c.ended {
				j.ended = forever
			}
			j.steps = c.steps
			j.revisions = c.revisions
			j.peakParallelism = c.width
			if c.completions > 0 {
				j.Spec.Completions = &c.completions
			}
			assert.Equal(t, c.want, trial.exceedsLimit(j.subject))
		})
	}
}

func TestACaseStopsAtALimit(t *testing.T) {
	var poll workload.Func
	poll = func(workload.Attempt) workload.Outcome { return workload.Outcome{After: time.Second, Next: poll} }
	pay := job.New("pay", "x").WithBackoffLimit(100)
	cron := cronjob.New("tick", "* * * * *", job.New("tick", "x"))
	hour := workload.MustParseRun("succeed after 1h")
	for _, c := range []struct {
		name, caseName string
		work           workload.Workload
		objects        []jobsim.Object
		// approach sets a counter to just below its limit.
		approach func(*Trial)
		want     []Consequence
	}{
		{"steps", "none", poll, []jobsim.Object{pay}, func(t *Trial) { t.jobs[0].steps = maxJobSteps - 5 }, []Consequence{Unknown}},
		{"retries", "fail-always@0s", hour, []jobsim.Object{pay}, func(t *Trial) { t.jobs[0].revisions = maxRevisions + revisionsPerPod - 5 }, []Consequence{Unknown}},
		{"later runs", "none", hour, []jobsim.Object{pay, cron}, func(t *Trial) { t.laterJobRevisions = maxLaterJobRevisionsUndisrupted - 5 }, []Consequence{Unknown}},
		{"first runs do not count", "none", hour, []jobsim.Object{pay}, func(t *Trial) { t.laterJobRevisions = maxLaterJobRevisionsUndisrupted }, nil},
		{"a disruption resets the count", "restart@1m", hour, []jobsim.Object{pay}, func(t *Trial) { t.laterJobRevisions = maxLaterJobRevisionsUndisrupted }, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			trial := startTrial(t, c.caseName, sim.Config{Workload: c.work, MaxTime: 2 * time.Hour}, c.objects...)
			require.NoError(t, trial.cluster.RunFor(time.Second))
			c.approach(trial)
			outcomes, err := trial.Finish()
			require.NoError(t, err)
			assert.Equal(t, c.want, outcomes[0].Consequences)
			if outcomes[0].Has(Unknown) {
				assert.Less(t, outcomes[0].Until, 5*time.Minute)
			}
		})
	}
}

func TestEvictionDelay(t *testing.T) {
	for _, c := range []struct {
		name string
		job  *job.Job
		want time.Duration
	}{
		{"no toleration", tolerating(), 10 * time.Minute},
		{"a toleration without a time", tolerating(nil), 10 * time.Minute},
		{"the longest toleration", tolerating(new(int64(60)), new(int64(600)), new(int64(5))), 20 * time.Minute},
		{"the longest possible toleration", tolerating(new(int64(forever / time.Second))), forever},
	} {
		t.Run(c.name, func(t *testing.T) { assert.Equal(t, c.want, (&subject{spec: &c.job.Spec}).maxEvictionDelay()) })
	}
}

func TestOverFollowsTheCluster(t *testing.T) {
	trial := startTrial(t, "none", sim.Config{}, job.New("pay", "x"))
	c := trial.cluster
	require.NoError(t, c.Run())
	assert.True(t, trial.Over())

	c.At(c.Elapsed()+time.Minute, func(c *sim.Cluster) error { return c.Create(job.New("mail", "x")) })
	assert.False(t, trial.Over(), "a step is planned")
	require.NoError(t, c.RunFor(90*time.Second))
	assert.False(t, trial.Over(), "a new Job runs")
}

func TestACaseWithoutJobsRunsUntilTheClusterIsIdle(t *testing.T) {
	bare := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "bare"}, Spec: job.New("pay", "x").Spec.Template.Spec}
	trial := startTrial(t, "none", sim.Config{}, bare)
	outcomes, err := trial.Finish()
	require.NoError(t, err)
	assert.Empty(t, outcomes)
	assert.Equal(t, pod.Succeeded, trial.cluster.Pod("", "bare").Status.Phase)
}

func TestOutcomesNoticeAnIdleCluster(t *testing.T) {
	trial := startTrial(t, "none", sim.Config{}, cronjob.New("pay", "@hourly", job.New("pay", "x")).WithSuspend(true))
	require.NoError(t, trial.cluster.RunFor(time.Second))
	outcomes, err := trial.Outcomes()
	require.NoError(t, err)
	assert.Equal(t, []Consequence{NeverStarts}, outcomes[0].Consequences)
}

func TestAPlannedStepMayStillStartACronJob(t *testing.T) {
	trial := startTrial(t, "none", planAt(3*time.Hour), cronjob.New("pay", "@hourly", job.New("pay", "x")).WithSuspend(true))
	require.NoError(t, trial.cluster.RunFor(2*time.Hour))
	outcomes, err := trial.Outcomes()
	require.NoError(t, err)
	assert.Equal(t, []Consequence{Unknown}, outcomes[0].Consequences)
}

func TestWhenAHungJobStandsStill(t *testing.T) {
	for _, c := range []struct {
		name string
		cfg  sim.Config
		// quietSince is the time of the Job's last change or of the last planned step.
		quietSince time.Duration
	}{
		{"after its last change", sim.Config{Latency: sim.Latency{Pull: time.Minute}}, time.Minute + time.Second},
		{"after the last step", planAt(3 * time.Minute), 3 * time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.cfg.Workload = workload.Hang()
			trial := startTrial(t, "none", c.cfg, job.New("pay", "x"))
			_, err := trial.Finish()
			require.NoError(t, err)
			cluster := trial.cluster
			require.NoError(t, cluster.RunFor(c.quietSince+10*time.Minute-cluster.Elapsed()))
			assert.False(t, trial.hasLongBeenStalled(trial.subjects[0]))
			require.NoError(t, cluster.RunFor(1))
			assert.True(t, trial.hasLongBeenStalled(trial.subjects[0]))
		})
	}
}

func TestAJobThatNeverEndsDoesNotFinishLater(t *testing.T) {
	verdicts := 0
	sample := slow.Sample(12, 60)
	for seed := range sample {
		random := rand.New(rand.NewPCG(seed, 0))
		cfg := sim.Config{
			Nodes:    []sim.Node{{Name: "a", Pods: 1 + random.IntN(2)}},
			Quotas:   []sim.PodQuota{{Namespace: "default", Name: "q", Pods: 1 + random.IntN(4)}},
			Workload: workload.MustParseRun([]string{"hang", "hang", "succeed after 5h"}[random.IntN(3)]),
		}
		objects := []jobsim.Object{cronjob.New("daily", "0 3 * * *", job.New("daily", "x"))}
		for _, name := range []string{"a", "b", "c"} {
			j := job.New(name, "x")
			switch random.IntN(4) {
			case 0:
				j.Spec.ActiveDeadlineSeconds = new(int64(30 * 3600))
			case 1:
				j.Spec.Template.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "none"}
			}
			objects = append(objects, j)
		}
		trial := startTrial(t, "none", cfg, objects...)
		outcomes, err := trial.Finish(ID{Kind: job.Kind, Name: "c"})
		require.NoError(t, err)
		if outcomes[0].Has(NeverEnds) {
			verdicts++
			require.NoError(t, trial.cluster.RunFor(100*time.Hour))
			assert.False(t, trial.cluster.Job("default", "c").Status.Finished(), "seed %d", seed)
		}
	}
	assert.Greater(t, verdicts, int(sample/6))
}
