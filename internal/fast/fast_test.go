package fast

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

var scale = flag.Int("scale", 1, "factor for the number of random inputs")

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// harmless is a pod spec with fields that the allow-lists accept because they have no effect.
const harmless = `{
	"serviceAccountName": "worker", "imagePullSecrets": [{"name": "registry"}], "tolerations": [{"operator": "Exists"}],
	"securityContext": {"runAsNonRoot": true},
	"volumes": [{"name": "a", "secret": {"secretName": "a"}}, {"name": "b", "persistentVolumeClaim": {"claimName": "b"}}],
	"containers": [{
		"name": "main", "image": "busybox:1", "env": [{"name": "A", "value": "a"}], "envFrom": [{"configMapRef": {"name": "c"}}],
		"volumeMounts": [{"name": "a", "mountPath": "/a"}], "resources": {"limits": {"cpu": "64", "example.com/gpu": "8"}}
	}]
}`

// randomJob returns a covered Job and a workload. Many run times are whole seconds, so that events
// coincide.
func randomJob(r *rand.Rand, longest int) (*job.Job, workload.Workload) {
	j := job.New("random", "busybox")
	s, p := &j.Spec, &j.Spec.Template.Spec
	if r.IntN(8) == 0 {
		if err := json.Unmarshal([]byte(harmless), p); err != nil {
			panic(err)
		}
	}
	p.RestartPolicy = oneOf(r, pod.RestartNever, pod.RestartOnFailure)
	s.Completions, s.Parallelism, s.BackoffLimit = new(1+r.Int32N(oneOf[int32](r, 1, 4, 12))), new(1+r.Int32N(5)), new(r.Int32N(10))
	if r.IntN(2) == 0 {
		s.CompletionMode = new(job.Indexed)
		if r.IntN(2) == 0 {
			s.BackoffLimitPerIndex, s.MaxFailedIndexes = new(r.Int32N(3)), oneOf(r, nil, new(r.Int32N(*s.Completions)))
		}
	} else if *s.Parallelism == 1 {
		s.Completions = oneOf(r, nil, s.Completions)
	}
	s.ActiveDeadlineSeconds = oneOf(r, nil, nil, new(1+r.Int64N(oneOf[int64](r, 3, 200, 200))))
	s.TTLSecondsAfterFinished = oneOf(r, nil, nil, new(int32(0)), new(r.Int32N(200)))
	s.PodReplacementPolicy = oneOf(r, nil, new(job.ReplaceFailed))
	p.TerminationGracePeriodSeconds = oneOf(r, nil, new(int64(1)))
	p.Containers[0].ImagePullPolicy = oneOf(r, "Always", "IfNotPresent")
	line := func(end string) string {
		d := 1 + r.IntN(longest)
		return fmt.Sprintf(oneOf(r, "%s after %ds", "%s after %ds", "%s after 100ms..%ds", "%s after exponential %ds", "%s after %d00ms", "%[1]s after 1s", "%[1]s", "%[1]s after 1s..11m"), end, d)
	}
	text := fmt.Sprintf("%d%% %s else %s", r.IntN(70), line(oneOf(r, "fail", "fail", "oomKilled")), line("succeed"))
	w, err := workload.ParseRun(oneOf(r, text, text, text, line("fail")+", "+text))
	if err != nil {
		panic(err)
	}
	switch r.IntN(20) {
	case 0:
		return j, workload.Chance(0.1, workload.Hang(), w)
	case 1:
		p.Containers[0].Command = []string{"sh", "-c", oneOf(r, "echo a; sleep 1; echo b; sleep 2", "sleep 1; exit 3", "true")}
		return j, workload.FromCommand()
	}
	return j, w
}

func begin(t *testing.T, w workload.Workload) Inspector {
	work, err := workload.Start(w)
	require.NoError(t, err)
	return Inspect(work)
}

// compareJobs runs n random Jobs in both simulators, and returns the differences and the number of
// Jobs that were compared. plant may change the fast simulator.
func compareJobs(t *testing.T, n int, plant func(*Job)) (differences []string, compared int) {
	c := new(sim.Cluster)
	for seed := range uint64(n) {
		r := rand.New(rand.NewPCG(seed, 1))
		j, w := randomJob(r, 12)
		maxTime := oneOf(r, 0, 0, 0, time.Minute)
		model := NewJob(SpecOf(j), begin(t, w))
		require.NotNil(t, model)
		plant(model)
		got, ok := model.Run(seed, maxTime)
		if !ok {
			continue
		}
		compared++
		require.NoError(t, c.Reset(sim.Config{Seed: seed, Workload: w, MaxTime: maxTime}))
		require.NoError(t, c.Create(j))
		if err := c.Run(); !sim.IsBound(err) {
			require.NoError(t, err)
		}
		if got.Totals != c.Totals() {
			differences = append(differences, fmt.Sprintf("seed %d: %+v, %v:\n got %+v\nwant %+v", seed, model.spec, w, got.Totals, c.Totals()))
		}
	}
	return differences, compared
}

func TestJobsMatchTheSimulator(t *testing.T) {
	n := 2000 * *scale
	differences, compared := compareJobs(t, n, func(*Job) {})
	t.Logf("%d of %d Jobs compared, %d differ", compared, n, len(differences))
	assert.Empty(t, differences[:min(3, len(differences))])
	assert.Greater(t, compared, n*3/4)
}

// All pods of the largest covered Jobs end at once.
func TestLargeBatches(t *testing.T) {
	for seed := range uint64(6) {
		j, w := job.New("large", "busybox"), workload.After(3*time.Second, workload.Chance(0.3, workload.Fail(), workload.Succeed()))
		s := &j.Spec
		s.Template.Spec.RestartPolicy, s.Completions, s.Parallelism, s.BackoffLimit = pod.RestartNever, new(int32(600)), new(int32(batchSize-1)), new(int32(100*seed))
		if seed%2 == 1 {
			s.CompletionMode, s.BackoffLimitPerIndex, s.Parallelism = new(job.Indexed), new(int32(9)), new(int32(batchSize/2-1))
		}
		got, ok := NewJob(SpecOf(j), begin(t, w)).Run(seed, 0)
		require.True(t, ok)
		c, err := sim.New(sim.Config{Seed: seed, Workload: w})
		require.NoError(t, err)
		require.NoError(t, c.Create(j))
		require.NoError(t, c.Run())
		assert.Equal(t, c.Totals(), got.Totals, "seed %d", seed)
	}
}

func TestComparisonFindsWrongRules(t *testing.T) {
	for name, plant := range map[string]func(*Job){
		"the back-off is a second too long": func(j *Job) { j.podBackOff.Initial += time.Second },
		"one more failure is allowed":       func(j *Job) { j.spec.Limit++ },
	} {
		differences, _ := compareJobs(t, 100, plant)
		assert.NotEmpty(t, differences, name)
	}
}

func TestNeededIsTheSmallestLimit(t *testing.T) {
	for seed := range uint64(2000) {
		j, w := randomJob(rand.New(rand.NewPCG(seed, 2)), 12)
		spec := SpecOf(j)
		limit := &spec.Limit
		if spec.HasPerIndex && !spec.OnFailure {
			limit = &spec.PerIndex
		}
		run := func(n int) (Result, bool) { *limit = n; return NewJob(spec, begin(t, w)).Run(seed, 0) }
		if free, ok := run(100); ok && free.Totals.Complete == 1 {
			enough, _ := run(free.Needed)
			require.Equal(t, free, enough, "seed %d", seed)
			if free.Needed > 0 {
				less, _ := run(free.Needed - 1)
				require.Zero(t, less.Totals.Complete, "seed %d", seed)
			}
		}
	}
}

// compareSlots compares the slots that the fast simulator yields, and reports whether it yields all.
func compareSlots(t *testing.T, cj *cronjob.CronJob, cfg sim.Config, d time.Duration) bool {
	var got, want []sim.Slot
	whole := newCronJob(cj, &cfg, begin(t, cfg.Workload), d, 1).slots(func(s sim.Slot) bool { got = append(got, s); return true })
	c, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, c.Create(cj))
	for s, err := range c.AllSlots(d) {
		require.NoError(t, err)
		want = append(want, s)
	}
	for i := range min(len(got), len(want)) {
		if !reflect.DeepEqual(want[i], got[i]) {
			t.Fatalf("seed %d, slot %d of %d: %s, %v:\n got %+v\nwant %+v", cfg.Seed, i, len(want), cj.Spec.ConcurrencyPolicy, cfg.Workload, got[i], want[i])
		}
	}
	require.True(t, len(got) == len(want) || !whole && len(got) < len(want), "seed %d: %d slots, want %d", cfg.Seed, len(got), len(want))
	return whole
}

func TestCronJobsMatchTheSimulator(t *testing.T) {
	n, whole := 200**scale, 0
	for seed := range uint64(n) {
		r := rand.New(rand.NewPCG(seed, 3))
		j, w := randomJob(r, oneOf(r, 12, 70, 200))
		cj := &cronjob.CronJob{ObjectMeta: jobsim.ObjectMeta{Name: "random"}, Spec: cronjob.Spec{
			Schedule:                   oneOf(r, "* * * * *", "* * * * *", "*/2 * * * *", "1,2,3,7,8,20,21 * * * *", "*/3 1-3 * * *"),
			TimeZone:                   oneOf(r, nil, new("America/New_York")),
			ConcurrencyPolicy:          oneOf(r, cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent),
			StartingDeadlineSeconds:    oneOf(r, nil, nil, new(r.Int64N(150))),
			SuccessfulJobsHistoryLimit: oneOf(r, nil, new(r.Int32N(3))),
			JobTemplate:                cronjob.JobTemplate{Spec: j.Spec},
		}}
		// In New York, the clocks change ten minutes after the last two times.
		start := oneOf(r, time.Time{}, sim.DefaultStart.Add(7*time.Second), time.Date(2026, 3, 8, 6, 50, 0, 0, time.UTC), time.Date(2026, 11, 1, 5, 50, 0, 0, time.UTC))
		if compareSlots(t, cj, sim.Config{Seed: seed, Start: start, Workload: w}, time.Duration(r.IntN(30))*time.Minute+oneOf(r, 0, 0, 20*time.Second)) {
			whole++
		}
	}
	t.Logf("%d of %d CronJobs compared to the end", whole, n)
	assert.Greater(t, whole, n*3/4)
}

func TestResyncStartsAJobEarly(t *testing.T) {
	cj := &cronjob.CronJob{ObjectMeta: jobsim.ObjectMeta{Name: "hourly"}, Spec: cronjob.Spec{
		Schedule: "@hourly", JobTemplate: cronjob.JobTemplate{Spec: job.New("main", "busybox").Spec},
	}}
	cfg := sim.Config{Workload: workload.Default()}
	for newCronJob(cj, &cfg, nil, 0, 1).resync%time.Second >= slotDelay {
		cfg.Seed++
	}
	cfg.Start = sim.DefaultStart.Add(-newCronJob(cj, &cfg, nil, 0, 1).resync.Truncate(time.Second))
	assert.True(t, compareSlots(t, cj, cfg, 25*time.Hour))
}

func TestOtherInputIsNotCovered(t *testing.T) {
	for _, cfg := range []sim.Config{{KubeletCadence: true}, {PreemptEvery: time.Hour}, {Nodes: []sim.Node{{Name: "a"}}}, {MaxSteps: 10}} {
		assert.False(t, CoversConfig(&cfg), "%+v", cfg)
	}
	assert.True(t, CoversConfig(&sim.Config{Seed: 1, Nodes: []sim.Node{}}))
	for i, change := range []func(*job.Spec){
		func(s *job.Spec) { s.Suspend = new(true) },
		func(s *job.Spec) { s.Parallelism = new(int32(2)) }, // a work queue
		func(s *job.Spec) { s.PodFailurePolicy = &job.PodFailurePolicy{} },
		func(s *job.Spec) { s.Template.Spec.Affinity = &pod.Affinity{} },
		func(s *job.Spec) { s.Template.Spec.InitContainers = s.Template.Spec.Containers },
		func(s *job.Spec) { s.Template.Spec.Containers[0].LivenessProbe = &pod.Probe{} },
	} {
		j := job.New("other", "busybox")
		change(&j.Spec)
		assert.Nil(t, SpecOf(j), "change %d", i)
	}
	for _, w := range []workload.Workload{
		workload.IgnoreTerm(workload.Succeed()), workload.ImageCannotBePulled(), workload.WorkQueue(1, workload.Succeed()),
		workload.Func(workload.Succeed().Run),
		&workload.Script{Rules: []workload.ScriptRule{{Pod: "other-*", Run: workload.Fail()}}, Else: workload.Succeed()},
	} {
		_, ok := NewJob(SpecOf(job.New("other", "busybox")), begin(t, w)).Run(0, 0)
		assert.False(t, ok, "%v", w)
	}
}
