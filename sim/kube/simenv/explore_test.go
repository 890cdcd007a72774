package simenv

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	typedbatch "k8s.io/client-go/kubernetes/typed/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

func payJob() *batchv1.Job {
	j := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: "pay"}}
	j.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{{Name: "c", Image: "i"}}}
	return j
}

// A reaction is an operator's response to a watch event of its Job.
type reaction func(ctx context.Context, jobs typedbatch.JobInterface, event watch.EventType, j *batchv1.Job)

func ignore(context.Context, typedbatch.JobInterface, watch.EventType, *batchv1.Job) {}

// scenario returns a test of an operator that creates one Job.
func scenario(react reaction, disruptions ...string) *Scenario {
	return &Scenario{
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 2m")},
		Search: explore.Search{Disruptions: explore.Named(disruptions...)},
		Start: func(t testing.TB, c *Case) {
			jobs := kubernetes.NewForConfigOrDie(c.Config).BatchV1().Jobs("default")
			w, err := jobs.Watch(t.Context(), metav1.ListOptions{})
			require.NoError(t, err)
			t.Cleanup(w.Stop)
			go func() {
				for e := range w.ResultChan() {
					if j, ok := e.Object.(*batchv1.Job); ok {
						react(t.Context(), jobs, e.Type, j)
					}
				}
			}()
			_, err = jobs.Create(t.Context(), payJob(), metav1.CreateOptions{})
			require.NoError(t, err)
		},
	}
}

// findings returns the report of a scenario that must fail.
func findings(t *testing.T, s *Scenario) string {
	t.Helper()
	report, failed, err := s.explore(t)
	require.NoError(t, err)
	assert.True(t, failed, report)
	return report
}

func TestExploreCatchesAFailedPodTakenForAFailedJob(t *testing.T) {
	var phase string
	s := scenario(func(_ context.Context, _ typedbatch.JobInterface, event watch.EventType, j *batchv1.Job) {
		switch {
		case event == watch.Added:
			phase = "Running"
		case phase != "Running":
		case j.Status.Failed > 0: // the bug under test: a failed pod is taken for a failed Job
			phase = "Failed"
		case j.Status.Succeeded > 0:
			phase = "Done"
		}
	}, "oom", "pull")
	s.Check = func(t testing.TB, _ *Case) { require.Equal(t, "Done", phase) }
	report := findings(t, s)
	assert.Regexp(t, `none +1 +passes\noom +5 +the test fails, as in oom@1s\npull +1 +passes\n`, report)
	assert.Contains(t, report, `actual  : "Failed"`)
	assert.Contains(t, report, "Job pay completed")
	assert.Contains(t, withoutTag(report), "go test github.com/jobsim/jobsim/sim/kube/simenv -run '^"+t.Name()+"$' -args -jobsim.case=oom@1s")
}

// withoutTag removes the build tag that v0.38.work needs from the commands in a report.
func withoutTag(report string) string { return strings.ReplaceAll(report, " -tags nofakeclient", "") }

func TestExploreFindsAWriteLoop(t *testing.T) {
	s := scenario(func(ctx context.Context, jobs typedbatch.JobInterface, _ watch.EventType, j *batchv1.Job) {
		if j.Status.Active == 0 && j.Status.Succeeded == 0 { // also true before the first pod starts, but only briefly
			j.Annotations = map[string]string{"seen": j.ResourceVersion}
			_, _ = jobs.Update(ctx, j, metav1.UpdateOptions{})
		}
	}, "suspend")
	s.Search.Budget = 2
	report := findings(t, s)
	assert.Regexp(t, `none +1 +passes\nsuspend +\d+ +write loop`, report)
	assert.Contains(t, report, "PUT /apis/batch/v1/namespaces/default/jobs/pay")
}

func TestExploreFindsAJobThatIsCreatedAgain(t *testing.T) {
	done := false
	report := findings(t, scenario(func(ctx context.Context, jobs typedbatch.JobInterface, event watch.EventType, j *batchv1.Job) {
		if event != watch.Deleted {
			done = j.Status.CompletionTime != nil
		} else if !done {
			_, _ = jobs.Create(ctx, payJob(), metav1.CreateOptions{})
		}
	}, "ttl"))
	assert.Regexp(t, `ttl +1 +Job created again, as in ttl@0s\n`, report)
}

func TestExploreFindsAJobThatIsLeftRunning(t *testing.T) {
	s := scenario(ignore, "hang")
	assert.Regexp(t, `(?s)hang +1 +Job left running.*changed for 30 minutes.*set Scenario.For`, findings(t, s))
	s.For = 4 * time.Minute
	report := findings(t, s)
	assert.Regexp(t, `hang +1 +Job left running`, report)
	assert.NotContains(t, report, "Scenario.For")
}

func TestExploreNamesAJobThatRetriesForever(t *testing.T) {
	s := scenario(ignore, "bad-image")
	s.Search.Case = "bad-image@0s"
	report := findings(t, s)
	assert.Contains(t, report, "Job pay is left running")
	assert.NotContains(t, report, "Scenario.For")
}

func TestExploreAcceptsAJobThatCanStillProgress(t *testing.T) {
	for name, d := range map[string]time.Duration{"no-room@0s": 4 * time.Minute, "lose-node@90s": 11 * time.Minute, "node-gone@1s": 4 * time.Minute} {
		s := scenario(ignore, "no-room", "lose-node", "node-gone")
		s.Search.Case, s.For = name, d
		Explore(t, *s)
	}
}

func TestExploreComparesTheWholeJob(t *testing.T) {
	for name, change := range map[string]func(*batchv1.Job){
		"same":   func(*batchv1.Job) {},
		"label":  func(j *batchv1.Job) { j.Labels = map[string]string{"step": "2"} },
		"volume": func(j *batchv1.Job) { j.Spec.Template.Spec.Volumes[0].PersistentVolumeClaim.ClaimName = "other" },
	} {
		s := scenario(ignore, "ttl")
		s.Search.Case = "ttl@0s"
		s.Start = func(t testing.TB, c *Case) {
			j := payJob()
			j.Name, j.GenerateName, j.Namespace = "", "pay-", "default"
			claim := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "in"}
			j.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "v", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: claim}}}
			require.NoError(t, c.Client.Create(t.Context(), j.DeepCopy()))
			change(j)
			time.AfterFunc(3*time.Minute, func() { assert.NoError(t, c.Client.Create(t.Context(), j)) })
		}
		report, failed, err := s.explore(t)
		require.NoError(t, err)
		assert.Equal(t, name == "same", failed, "%s: %s", name, report)
	}
}

func TestExploreReportsARecoveredPanic(t *testing.T) {
	report := findings(t, scenario(func(ctx context.Context, _ typedbatch.JobInterface, _ watch.EventType, j *batchv1.Job) {
		if j.Status.Succeeded > 0 {
			for _, handle := range utilruntime.PanicHandlers { // as controller-runtime does
				handle(ctx, "oops")
			}
		}
	}))
	assert.Regexp(t, `(?s)none +1 +panic.*The operator panicked: oops`, report)
}

func TestExploreShowsAFailureBeforeTheDisruption(t *testing.T) {
	for want, fail := range map[string]func(testing.TB){
		"Start function, which is called once for each case, failed:\ntaken": func(t testing.TB) { t.Fatal("taken") },
		"failed in a later run:\ntaken":                                      func(t testing.TB) { time.AfterFunc(time.Second, func() { t.Error("taken") }) },
	} {
		s := scenario(ignore, "pull")
		start := s.Start
		s.Start = func(t testing.TB, c *Case) {
			start(t, c)
			start = func(t testing.TB, _ *Case) { fail(t) }
		}
		_, _, err := s.explore(t)
		assert.ErrorContains(t, err, want)
	}
}

func TestExploreSaysThatACaseFailsOnlySometimes(t *testing.T) {
	s, checks := scenario(ignore, "pull"), 0
	s.Check = func(t testing.TB, _ *Case) {
		checks++
		assert.NotContains(t, []int{2, 4}, checks)
	}
	assert.Contains(t, findings(t, s), "as in pull@0s (only sometimes: 2 of 5 runs)")
}

func TestExploreAcceptsALongJobAndALeakedGoroutine(t *testing.T) {
	s := scenario(func(context.Context, typedbatch.JobInterface, watch.EventType, *batchv1.Job) { select {} }, "no-room", "ttl")
	s.Config.Workload = workload.MustParseRun("succeed after 3h")
	checks := 0
	s.Check = func(t testing.TB, c *Case) {
		checks++
		assert.NoError(t, c.Cluster.Do(func(c *sim.Cluster) error {
			assert.EqualValues(t, 1, c.Totals().Complete)
			return nil
		}))
	}
	Explore(t, *s)
	assert.Equal(t, 3, checks)
}

func TestExploreNamesMistakes(t *testing.T) {
	idle := func(testing.TB, *Case) {}
	slow := scenario(ignore)
	slow.Config.Workload = workload.MustParseRun("succeed after 48h")
	for want, s := range map[string]*Scenario{
		"must have a Start function": {},
		"must not be negative":       {Start: idle, For: -time.Second},
		"must create a Job":          {Start: idle},
		"absent":                     {Start: idle, Env: &envtest.Environment{CRDDirectoryPaths: []string{"absent"}, ErrorIfCRDPathMissing: true}},
		`unknown failure "tll"`:      scenario(ignore, "tll"),
		"also ttl":                   scenario(ignore, "evcit"),
		"no failure that applies":    scenario(ignore, "cron-down"),
		"Start has not returned":     {Start: func(t testing.TB, _ *Case) { <-t.Context().Done() }},
		"panic: oops":                {Start: func(testing.TB, *Case) { panic("oops") }},
		"in the cleanup":             {Start: func(t testing.TB, _ *Case) { t.Cleanup(func() { t.Fatal("in the cleanup") }) }},
		"set Scenario.For":           slow,
	} {
		if report, _, err := s.explore(t); err != nil {
			assert.ErrorContains(t, err, want)
		} else {
			assert.Contains(t, report, want)
		}
	}
}

func TestExploreFindsAWriteLoopWhateverTheName(t *testing.T) {
	for _, name := range []string{"orders-db", "events-db", "events"} {
		s := scenario(ignore, "pull")
		start := s.Start
		s.Start = func(t testing.TB, c *Case) {
			start(t, c)
			maps := kubernetes.NewForConfigOrDie(c.Config).CoreV1().ConfigMaps("default")
			go func() {
				m, err := maps.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}}, metav1.CreateOptions{})
				for err == nil {
					m.Data = map[string]string{"seen": m.ResourceVersion}
					m, err = maps.Update(t.Context(), m, metav1.UpdateOptions{})
				}
			}()
		}
		assert.Regexp(t, `none +1 +write loop`, findings(t, s), name)
	}
}

func TestExploreSkipsIfTheCheckSkips(t *testing.T) {
	var inner *testing.T
	t.Run("skips", func(t *testing.T) {
		inner = t
		s := scenario(ignore, "pull")
		s.Check = func(t testing.TB, _ *Case) { t.Skip("not on this platform") }
		Explore(t, *s)
	})
	assert.True(t, inner.Skipped())
}
