package simenv

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// runOne runs one case of a scenario, and returns its monitor.
func runOne(t *testing.T, s *Scenario, name string) *monitor {
	t.Helper()
	x, err := newExploration(t, *s)
	require.NoError(t, err)
	x.baseline = *baselineOf(endState{object(jobRef("work"))}, endState{object(jobRef("work"))}) // saves two runs
	x.Search.Case = name
	_, err = x.Search.Explore(t.Context())
	require.NoError(t, err)
	return x.currentMonitor.Load()
}

// creating returns a test of an operator that creates the given objects.
func creating(disruption string, objects ...client.Object) *Scenario {
	return retrying(func(ctx context.Context, c client.Client) error { return ensure(ctx, c, objects...) }, disruption)
}

func elapsedIn(t testing.TB, k *kube.Cluster) (elapsed time.Duration) {
	must(t, k.Do(func(c *sim.Cluster) error {
		elapsed = c.Elapsed()
		return nil
	}))
	return elapsed
}

func TestWhenACaseEnds(t *testing.T) {
	for name, test := range map[string]struct {
		run      string
		duration time.Duration
		fault    bool
		want     time.Duration
	}{
		"after Scenario.For":              {run: "succeed after 1h", duration: time.Second, want: time.Second},
		"once the Jobs have been quiet":   {run: "succeed after 1m", want: 40 * time.Minute},
		"not while a Job can progress":    {run: "succeed after 65m", want: 100 * time.Minute},
		"a minute after a fault":          {run: "succeed after 1h", duration: 20 * time.Second, fault: true, want: 65 * time.Second},
		"no later than needed to recover": {run: "succeed after 1h", duration: 2 * time.Minute, fault: true, want: 2 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			s := retrying(func(ctx context.Context, c client.Client) error {
				time.Sleep(5 * time.Second)
				return ensure(ctx, c, namedJob("work"))
			}, "write-timeout")
			s.Config.Workload = workload.MustParseRun(test.run)
			s.For = test.duration
			var elapsed time.Duration
			s.Check = func(t testing.TB, c *Case) { elapsed = elapsedIn(t, c.Cluster) }
			caseName := "none"
			if test.fault {
				caseName = "write-timeout@create/jobs/work"
			}
			assert.Empty(t, verdictOf(runOne(t, s, caseName)))
			assert.Equal(t, test.want, elapsed)
		})
	}
}

func TestAFaultRestartsTheQuietPeriod(t *testing.T) {
	s := retrying(nil, "write-fails")
	var waited time.Duration
	var failedAt time.Time
	s.Operator = func(t testing.TB, c *Case) {
		time.Sleep(20 * time.Minute)
		assert.Error(t, c.Client.Create(t.Context(), namedJob("work")))
		failedAt = time.Now()
	}
	s.Check = func(testing.TB, *Case) { waited = time.Since(failedAt) }
	assert.Empty(t, verdictOf(runOne(t, s, "write-fails@create/jobs/work")))
	assert.Equal(t, 30*time.Minute, waited)
}

func TestJobsMustComeToRestWithinADay(t *testing.T) {
	const restless = "the test fails: the operator's Jobs are still changing after a day: set Scenario.For"
	for run, want := range map[string]string{
		"succeed after 23h25m": "",
		"succeed after 23h35m": restless,
		"succeed after 24h5m":  restless,
	} {
		t.Run(run, func(t *testing.T) {
			s := creating("oom", namedJob("work"))
			s.Config.Workload = workload.MustParseRun(run)
			assert.Equal(t, want, verdictOf(runOne(t, s, "none")))
		})
	}
}

func TestASuspendedJobIsNotLeftRunning(t *testing.T) {
	j := namedJob("work")
	j.Spec.Suspend = new(true)
	assert.Empty(t, verdictOf(runOne(t, creating("oom", j), "none")))
}

func TestACronJobCountsAsAJob(t *testing.T) {
	nightly := &batchv1.CronJob{ObjectMeta: namedJob("nightly").ObjectMeta}
	nightly.Spec.Schedule = "0 0 * * *"
	nightly.Spec.Suspend = new(true)
	nightly.Spec.JobTemplate.Spec = payJob().Spec
	assert.True(t, runOne(t, creating("oom", nightly), "none").hasJobs)
}

func TestAFailureShowsTheResultsOfFiveJobs(t *testing.T) {
	var jobs []client.Object
	for i := range 6 {
		jobs = append(jobs, namedJob(fmt.Sprint("part-", i)))
	}
	s := creating("oom", jobs...)
	s.For = 2 * time.Minute
	assert.Equal(t, 5, strings.Count(runOne(t, s, "none").outcomes, "Job part-"))
}

func TestCheckIsNotCalledInAFailedCase(t *testing.T) {
	s := creating("oom", namedJob("work"))
	s.Config.Workload = workload.MustParseRun("hang")
	s.Check = func(testing.TB, *Case) { t.Error("Check was called") }
	assert.Equal(t, "Job left running: Job work is left running at 40m0s.", verdictOf(runOne(t, s, "none")))
}

func TestCreateFollowsOnlyAnOperatorThatHasStarted(t *testing.T) {
	for name, test := range map[string]struct {
		operator func(testing.TB, *Case)
		creates  bool
		want     string
	}{
		"it blocks": {operator: func(t testing.TB, _ *Case) { <-t.Context().Done() }, creates: true},
		"it fails":  {operator: func(t testing.TB, _ *Case) { t.Fatal("no manager") }, want: "the test fails: no manager"},
	} {
		t.Run(name, func(t *testing.T) {
			creates := false
			m := runOne(t, &Scenario{Operator: test.operator, Create: func(testing.TB, *Case) { creates = true }}, "none")
			assert.Equal(t, test.creates, creates)
			assert.Equal(t, test.want, verdictOf(m))
		})
	}
}

func TestAnOperatorCanSkipTheCase(t *testing.T) {
	m := runOne(t, &Scenario{
		Operator: func(t testing.TB, _ *Case) { t.Skip("not here") },
		Create:   func(testing.TB, *Case) { t.Error("Create was called") },
	}, "none")
	assert.Equal(t, "not here", m.skipReason)
}

func TestWhatAnOperatorReportsReachesTheCase(t *testing.T) {
	for name, test := range map[string]struct {
		operator func(testing.TB, *Case)
		want     string
	}{
		"nothing":              {doNothing, "bug"},
		"a log":                {func(t testing.TB, _ *Case) { t.Log("log") }, "bug\nlog"},
		"a failure in cleanup": {func(t testing.TB, _ *Case) { t.Cleanup(func() { t.Error("cleanup") }) }, "cleanup"},
		"a slow shutdown": {func(t testing.TB, _ *Case) {
			<-t.Context().Done()
			time.Sleep(59 * time.Second)
			t.Log("stopped")
		}, "bug\nstopped"},
	} {
		t.Run(name, func(t *testing.T) {
			s := &Scenario{Operator: test.operator, For: time.Second, Check: func(t testing.TB, _ *Case) { t.Error("bug") }}
			assert.Equal(t, "the test fails: "+test.want, verdictOf(runOne(t, s, "none")))
		})
	}
}

func TestWritesAfterTheEndAreNotRecorded(t *testing.T) {
	var operator client.Client
	m := runOne(t, &Scenario{
		Operator: func(_ testing.TB, c *Case) { operator = c.Client },
		For:      time.Second,
		Check:    func(t testing.TB, _ *Case) { must(t, operator.Create(t.Context(), configMap("late", ""))) },
	}, "none")
	assert.Empty(t, verdictOf(m))
	assert.Empty(t, m.journal.String())
}

func TestStartMayTakeLessThanAnHour(t *testing.T) {
	for d, want := range map[time.Duration]string{
		59 * time.Minute: "",
		61 * time.Minute: "the test fails: Start has not returned: start the operator in a goroutine.",
	} {
		s := &Scenario{Start: func(testing.TB, *Case) { time.Sleep(d) }, For: time.Hour}
		assert.Equal(t, want, verdictOf(runOne(t, s, "none")))
	}
}

func TestWhichHandledErrorsAreRecorded(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	x := new(exploration)
	x.handleError(t.Context(), errBroken, "before the first case")
	x.handlePanic(t.Context(), "before the first case")

	j := testJournal()
	x.currentMonitor.Store(&monitor{journal: j})
	x.handleError(t.Context(), errBroken, "sync")
	x.handleError(t.Context(), nil, "only a message")
	x.handleError(canceled, errBroken, "while stopping")
	x.handleError(t.Context(), fmt.Errorf("get: %w", context.Canceled), "a canceled request")
	assert.Equal(t, []string{"sync: broken", "only a message"}, j.errors)
}

func TestTheHandlersOfErrorsAreReplacedAndRestored(t *testing.T) {
	handlers := func() string { return fmt.Sprintf("%p %p", utilruntime.ErrorHandlers, utilruntime.PanicHandlers) }
	before := handlers()
	j := testJournal()
	x := new(exploration)
	x.currentMonitor.Store(&monitor{journal: j})
	restore := x.catchErrors()
	utilruntime.HandleErrorWithContext(t.Context(), errBroken, "sync")
	assert.Equal(t, []string{"sync: broken"}, j.errors)
	assert.False(t, utilruntime.ReallyCrash)
	restore()
	assert.True(t, utilruntime.ReallyCrash)
	assert.Equal(t, before, handlers())
}

func TestAFailureCutsTheCaseShort(t *testing.T) {
	var elapsed time.Duration
	m := runOne(t, &Scenario{
		Operator: func(t testing.TB, _ *Case) {
			time.Sleep(time.Minute)
			t.Fatal("bug")
		},
		Create: func(t testing.TB, c *Case) { t.Cleanup(func() { elapsed = elapsedIn(t, c.Cluster) }) },
	}, "none")
	assert.Equal(t, "the test fails: bug", verdictOf(m))
	assert.Less(t, elapsed, quietPeriod)
	assert.Nil(t, m.end, "an unfinished state must not be compared")
}

func TestAQuietCaseEndsAfterADayDespiteLaterPlans(t *testing.T) {
	s := creating("oom", namedJob("work"))
	s.Create = func(t testing.TB, c *Case) {
		must(t, c.Cluster.Do(func(c *sim.Cluster) error {
			c.At(48*time.Hour, func(*sim.Cluster) error { return nil })
			return nil
		}))
	}
	s.Check = func(t testing.TB, c *Case) { assert.Equal(t, 24*time.Hour, elapsedIn(t, c.Cluster)) }
	assert.Empty(t, verdictOf(runOne(t, s, "none")))
}

func TestOnlyACaseThatEndsByItselfSaysWhy(t *testing.T) {
	for duration, want := range map[time.Duration]string{
		0:         "The case ended because no Job or pod had changed for 30 minutes. If the operator waits longer, set Scenario.For.",
		time.Hour: "",
	} {
		assert.Equal(t, want, runOne(t, &Scenario{Start: doNothing, For: duration}, "none").outcomes)
	}
}

func TestTheResultsLeaveOutDeletedJobs(t *testing.T) {
	gone := namedJob("gone")
	gone.Spec.TTLSecondsAfterFinished = new(int32(0))
	outcomes := runOne(t, creating("oom", gone, namedJob("kept")), "none").outcomes
	assert.Contains(t, outcomes, "Job kept completed")
	assert.NotContains(t, outcomes, "Job gone")
}

func TestPodsAreNumbered(t *testing.T) {
	s := creating("oom", namedJob("work"))
	s.Check = func(t testing.TB, c *Case) {
		var pods corev1.PodList
		require.NoError(t, c.Client.List(t.Context(), &pods))
		require.Len(t, pods.Items, 1)
		assert.Regexp(t, `^work-0*1$`, pods.Items[0].Name)
	}
	assert.Empty(t, verdictOf(runOne(t, s, "none")))
}

func TestAnInvalidConfigFailsTheCase(t *testing.T) {
	invalid := sim.Config{EventTTL: -1}
	_, err := kube.New(invalid)
	require.Error(t, err)
	assert.Equal(t, "the test fails: "+err.Error(), verdictOf(runOne(t, &Scenario{Start: doNothing, Config: invalid}, "none")))
}
