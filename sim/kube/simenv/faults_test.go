package simenv

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

func namedJob(name string) *batchv1.Job {
	j := payJob()
	j.Namespace = "default"
	j.Name = name
	return j
}

func configMap(name, value string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}, Data: map[string]string{"value": value}}
}

// retrying returns a test of an operator that calls sync, with back-off, until it returns nil.
func retrying(sync func(context.Context, client.Client) error, disruptions ...string) *Scenario {
	return &Scenario{
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 1m")},
		Search: explore.Search{Disruptions: explore.Named(disruptions...)},
		Operator: func(t testing.TB, c *Case) {
			for pause := time.Second; t.Context().Err() == nil; pause = min(2*pause, time.Minute) {
				err := sync(t.Context(), c.Client)
				if err == nil {
					return
				}
				time.Sleep(pause)
			}
		},
	}
}

// ensure creates the objects that do not exist.
func ensure(ctx context.Context, c client.Client, objects ...client.Object) error {
	for _, o := range objects {
		if err := client.IgnoreAlreadyExists(c.Create(ctx, o)); err != nil {
			return err
		}
	}
	return nil
}

func correct(ctx context.Context, c client.Client) error {
	return ensure(ctx, c, namedJob("part-0"), namedJob("part-1"))
}

// halfDone takes "some Job exists" to mean "all Jobs exist".
func halfDone(ctx context.Context, c client.Client) error {
	var jobs batchv1.JobList
	if err := c.List(ctx, &jobs); err != nil || len(jobs.Items) > 0 {
		return err
	}
	return correct(ctx, c)
}

func hasTwoJobs(t testing.TB, c *Case) {
	var jobs batchv1.JobList
	require.NoError(t, c.Client.List(t.Context(), &jobs))
	if len(jobs.Items) != 2 {
		t.Errorf("got %d Jobs, want 2", len(jobs.Items))
	}
}

// withStart turns a scenario with Operator into one with Start.
func withStart(s *Scenario) *Scenario {
	operator := s.Operator
	s.Operator = nil
	s.Env = new(envtest.Environment)
	s.Start = func(t testing.TB, c *Case) { operator(t, s.newCase(t, c.Cluster, c.Config, c.Config)) }
	return s
}

// passes returns the report of a scenario that must not fail.
func passes(t *testing.T, s *Scenario) string {
	t.Helper()
	report, failed, err := s.explore(t)
	require.NoError(t, err)
	assert.False(t, failed, report)
	return report
}

var allFaults = []string{"write-fails", "write-timeout", "crash"}

func TestACorrectOperatorSurvivesTheFaults(t *testing.T) {
	s := retrying(correct, allFaults...)
	s.Check = hasTwoJobs
	report := passes(t, s)
	assert.Regexp(t, `none +1 +passes\nwrite-fails +2 +passes\nwrite-timeout +2 +passes\ncrash +2 +passes\n$`, report)
}

func TestTheDefaultFailuresDependOnTheScenario(t *testing.T) {
	for hasFaults, s := range map[bool]*Scenario{true: retrying(correct), false: withStart(retrying(correct))} {
		s.Search.Budget = 20
		report := passes(t, s)
		for _, name := range allFaults {
			assert.Equal(t, hasFaults, strings.Contains(report, "\n"+name+" "), report)
		}
	}
}

func TestAHalfDoneSyncIsFound(t *testing.T) {
	s := retrying(halfDone, allFaults...)
	s.Check = hasTwoJobs
	report := findings(t, s)
	for _, name := range []string{"write-fails@create/jobs/part-1", "write-timeout@create/jobs/part-0", "crash@create/jobs/part-0"} {
		assert.Contains(t, report, "the test fails, as in "+name+"\n")
		s.Search.Case = name
		assert.Contains(t, findings(t, s), "jobs/part-1 is not created.", "the replay")
	}
	assert.Contains(t, report, `
Failure 1 of 1, in 3 cases
Case write-fails@create/jobs/part-1: At 0s, the API server fails the write "create jobs/part-1".
got 1 Jobs, want 2
The case also has this warning:
The end state differs from the end state of the undisturbed run:
  jobs/part-1 is not created.
The operator's last writes:
       0s  create jobs/part-0: 201 Created
       0s  create jobs/part-1: not applied, and the operator gets 500 (injected)
`)
}

func TestStartCanSelectFailedWrites(t *testing.T) {
	s := withStart(retrying(halfDone, "write-fails", "write-timeout"))
	s.Check = hasTwoJobs
	assert.Regexp(t, `write-fails +1 +the test fails.*\nwrite-timeout +1 +the test fails`, findings(t, s))
}

func TestADifferenceIsOnlyAWarning(t *testing.T) {
	report := passes(t, retrying(halfDone, "write-fails"))
	assert.Regexp(t, `write-fails +1 +passes with a warning\n`, report)
	assert.Contains(t, report, "jobs/part-1 is not created.")
	assert.Contains(t, withoutTag(report), "go test -v github.com/jobsim/jobsim/sim/kube/simenv -run '^"+t.Name()+"$' -args -jobsim.case=write-fails@create/jobs/part-1\n")
}

func TestEachFaultHasItsEffect(t *testing.T) {
	for name, test := range map[string]struct {
		isExpected func(error) bool
		applied    bool
		starts     []time.Duration
	}{
		"write-fails":   {apierrors.IsInternalError, false, []time.Duration{0}},
		"write-timeout": {apierrors.IsTimeout, true, []time.Duration{0}},
		"crash":         {func(err error) bool { return errors.Is(err, errCrashed) }, true, []time.Duration{0, 10 * time.Second}},
	} {
		var began time.Time
		var starts []time.Duration
		var errs []error
		s := retrying(nil, name)
		s.Search.Case = name + "@create/configmaps/a"
		s.Operator = func(t testing.TB, c *Case) {
			starts = append(starts, time.Since(began))
			if isFirst := time.Now().Second() == 0; isFirst {
				began = time.Now()
				starts = []time.Duration{0}
				errs = []error{c.Client.Create(t.Context(), configMap("a", "")), c.Client.Create(context.Background(), configMap("b", ""))}
			}
		}
		s.Check = func(t testing.TB, c *Case) {
			exists := func(name string) bool {
				return c.Client.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: name}, new(corev1.ConfigMap)) == nil
			}
			assert.True(t, test.isExpected(errs[0]), errs[0])
			assert.Equal(t, test.applied, exists("a"))
			assert.Equal(t, name != "crash", exists("b"), "a crashed operator must not write")
			assert.Equal(t, test.starts, starts)
		}
		passes(t, s)
	}
}

func TestACrashEndsTheProcess(t *testing.T) {
	running := 0
	s := retrying(nil, "crash")
	s.For = time.Second // shorter than the restart
	s.Operator = func(t testing.TB, c *Case) {
		running++
		t.Cleanup(func() { running-- })
		assert.Equal(t, 1, running)
		w, err := kubernetes.NewForConfigOrDie(c.Config).CoreV1().Secrets("default").Watch(context.Background(), metav1.ListOptions{})
		require.NoError(t, err)
		assert.NoError(t, correct(t.Context(), c.Client), "a failure after the crash must not count")
		<-w.ResultChan()
		assert.Error(t, t.Context().Err())
	}
	s.Check = hasTwoJobs
	passes(t, s)
}

func TestAFailureAfterARestartFailsTheCase(t *testing.T) {
	s := retrying(nil, "crash")
	s.Operator = func(t testing.TB, c *Case) { require.NoError(t, c.Client.Create(t.Context(), namedJob("work"))) }
	assert.Regexp(t, `(?s)crash +1 +the test fails.*"work" already exists`, findings(t, s))
}

func TestCachesSeeEachWrite(t *testing.T) {
	s := retrying(nil, "write-timeout")
	s.Operator = func(t testing.TB, c *Case) {
		factory := informers.NewSharedInformerFactory(kubernetes.NewForConfigOrDie(c.Config), 0)
		cached := factory.Core().V1().ConfigMaps().Lister().ConfigMaps("default")
		factory.Start(t.Context().Done())
		factory.WaitForCacheSync(t.Context().Done())
		for _, name := range []string{"a", "b", "c"} {
			_ = c.Client.Create(t.Context(), configMap(name, ""))
			_, err := cached.Get(name)
			assert.NoError(t, err)
		}
	}
	passes(t, s)
}

func TestWhichWritesAreDistinct(t *testing.T) {
	s := retrying(func(ctx context.Context, c client.Client) error {
		m := configMap("state", "new")
		_ = c.Create(ctx, m)
		for _, value := range []string{"running", "running", "running", "done"} {
			time.Sleep(time.Minute)
			m.Data = map[string]string{"value": value, "seen": time.Now().Format(time.RFC3339)}
			_ = c.Update(ctx, m)
		}
		for range 2 {
			_ = c.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", GenerateName: "key-"}})
		}
		_ = c.Create(ctx, configMap("random-"+rand.String(8), ""))
		_ = c.Create(ctx, configMap("dry", ""), client.DryRunAll)
		_ = c.Create(ctx, &corev1.Event{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "e"}})
		_ = c.Delete(ctx, m)
		_ = c.Create(ctx, configMap("state", "new"))
		return nil
	}, "write-fails")
	var names []string
	s.Search.Disruptions = []explore.Disruption{{Name: "x", Text: "x", On: explore.EachMoment, Do: func(*sim.Cluster, explore.Target) error { return nil }}}
	x := &exploration{Scenario: *s, t: t, observed: map[string]observation{}}
	x.Env = new(envtest.Environment)
	x.Search.Run = x.runCase
	x.Search.Workers = 1
	report, err := x.Search.Explore(t.Context())
	require.NoError(t, err)
	for _, r := range report.Results[1:] {
		names = append(names, strings.TrimPrefix(r.Case, "x@"))
	}
	assert.Equal(t, []string{
		"create/configmaps/state", "update/configmaps/state", "update/configmaps/state/2", "create/secrets/key", "create/secrets/key/2",
		"create/configmaps/generated-1", "delete/configmaps/state", "create/configmaps/state/2",
	}, names)
	assert.Empty(t, report.Missed)
}

func TestAWriteThatDoesNotRecurIsReportedAsNotTried(t *testing.T) {
	runs := 0
	s := retrying(func(ctx context.Context, c client.Client) error {
		if runs++; runs <= 3 { // the undisturbed runs
			_ = c.Create(ctx, configMap("rare", ""))
		}
		return ensure(ctx, c, namedJob("work"))
	}, "write-fails")
	assert.Contains(t, passes(t, s), "Not tried: 1 more case, such as write-fails@create/configmaps/rare,")
}

func TestWhatMustDifferIsIgnored(t *testing.T) {
	report := passes(t, retrying(func(ctx context.Context, c client.Client) error {
		var jobs batchv1.JobList
		if err := errors.Join(c.List(ctx, &jobs), ensure(ctx, c, configMap("password", rand.String(20)))); err != nil {
			return err
		}
		if len(jobs.Items) == 0 {
			return errors.Join(c.Create(ctx, namedJob(fmt.Sprint("work-", time.Now().Unix()))), errors.New("sync again"))
		}
		j := jobs.Items[0]
		return ensure(ctx, c, configMap("result", fmt.Sprint(j.Name, " ", j.UID, " ", time.Now().Format(time.RFC3339))))
	}, "write-fails", "write-timeout", "crash", "ttl", "oom"))
	assert.NotContains(t, report, "arning")
}

func TestASecondJobWithAGeneratedNameIsADifference(t *testing.T) {
	report := passes(t, retrying(func(ctx context.Context, c client.Client) error {
		j := namedJob("")
		j.GenerateName = "work-"
		return c.Create(ctx, j)
	}, "write-fails", "write-timeout"))
	assert.Regexp(t, `write-fails +1 +passes\nwrite-timeout +1 +passes with a warning\n`, report)
	assert.Regexp(t, `jobs/work-\w+ is created only in this case`, report)
}

func TestAWriteThatStaysRefusedIsAWarning(t *testing.T) {
	s := retrying(func(ctx context.Context, c client.Client) error {
		j := namedJob("work")
		_ = ensure(ctx, c, namedJob("work"))
		_ = c.Get(ctx, client.ObjectKeyFromObject(j), j)
		j.Spec.Template.Spec.Containers[0].Image = "other"
		stale := j.DeepCopy()
		stale.ResourceVersion = "1"
		utilruntime.HandleError(c.Update(ctx, stale)) // a conflict before the refusal needs no warning of its own
		err := c.Update(ctx, j)
		utilruntime.HandleError(err)
		return err
	}, "pull")
	report := passes(t, withGoroutine(s))
	assert.Regexp(t, `Warning 1 of 1, in 2 cases\nCase none: .*\nThe API server refused the last attempt to update jobs/work: .*field is immutable`, report)
	assert.Regexp(t, `update jobs/work: 422 Unprocessable Entity, \d+ times until`, report)
	assert.Contains(t, report, "update jobs/work: 409 Conflict")
}

// withGoroutine is like withStart for an operator that does not return.
func withGoroutine(s *Scenario) *Scenario {
	start := withStart(s).Start
	s.Start = func(t testing.TB, c *Case) { go start(t, c) }
	return s
}

func TestAlreadyExistsIsAWarningOnlyIfItIsNew(t *testing.T) {
	report := passes(t, retrying(func(ctx context.Context, c client.Client) error { return c.Create(ctx, namedJob("work")) }, "write-timeout"))
	assert.Contains(t, report, `The API server refused the last attempt to create jobs/work: jobs.batch "work" already exists`)

	polls := retrying(func(ctx context.Context, c client.Client) error {
		return errors.Join(correct(ctx, c), errors.New("sync again"))
	}, "write-timeout")
	assert.NotContains(t, passes(t, polls), "arning")
}

func TestHandledErrorsStayVisible(t *testing.T) {
	report := passes(t, retrying(func(ctx context.Context, c client.Client) error {
		utilruntime.HandleError(errors.New("the bucket is missing"))
		err := correct(ctx, c)
		utilruntime.HandleError(err)
		return err
	}, allFaults...))
	assert.Regexp(t, `Warning 1 of 1, in 7 cases\n.*\nThe operator reported an error: .*the bucket is missing`, report)
}

func TestAPodWithoutAJobIsNamed(t *testing.T) {
	report := passes(t, retrying(func(ctx context.Context, c client.Client) error {
		worker := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "worker"}, Spec: payJob().Spec.Template.Spec}
		return ensure(ctx, c, namedJob("work"), worker)
	}, "oom"))
	assert.Contains(t, report, "Pods without a Job were not disrupted: default/worker.\n")
}

func TestEachDistinctMessageIsShownOnce(t *testing.T) {
	s := scenario(ignore, "oom", "ttl")
	s.Check = func(t testing.TB, c *Case) {
		var pods corev1.PodList
		require.NoError(t, c.Client.List(t.Context(), &pods))
		if len(pods.Items) > 1 {
			t.Error("bug A at", pods.Items[1].CreationTimestamp.Format(time.RFC3339))
		}
		if c.Client.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "pay"}, &batchv1.Job{}) != nil {
			t.Error("bug B")
		}
	}
	assert.Equal(t, []string{"bug A", "bug B"}, regexp.MustCompile(`bug [A-Z]`).FindAllString(findings(t, s), -1))
}

func TestAPanicInAPlainControllerFailsItsCase(t *testing.T) {
	s := retrying(nil, "oom")
	s.Operator = func(t testing.TB, c *Case) {
		require.NoError(t, c.Client.Create(t.Context(), namedJob("work")))
		go wait.Until(func() {
			var pods corev1.PodList
			_ = c.Client.List(t.Context(), &pods)
			for _, p := range pods.Items {
				if p.Status.Phase == corev1.PodFailed {
					_ = p.Status.ContainerStatuses[0].State.Waiting.Reason
				}
			}
		}, time.Minute, t.Context().Done())
	}
	assert.Regexp(t, `(?s)oom +\d+ +panic, as in oom@1s\n.*Failure 1 of 1.*nil pointer`, findings(t, s))
	assert.True(t, utilruntime.ReallyCrash)
}

func TestMistakesWithOperator(t *testing.T) {
	idle := func(testing.TB, *Case) {}
	noJob := func(ctx context.Context, c client.Client) error {
		return errors.Join(ensure(ctx, c, configMap("a", "")), ensure(ctx, c, namedJob("Invalid")))
	}
	for want, s := range map[string]*Scenario{
		"must not have Start together":                      {Start: idle, Operator: idle},
		"start the operator in Operator":                    {Start: idle, Create: idle},
		"or an Operator function":                           {Create: idle},
		"crash restarts the operator":                       scenario(ignore, "crash"),
		"write-fails, write-timeout, crash and stale-cache": retrying(correct, "write-fail"),
		"must write through the Config":                     retrying(func(context.Context, client.Client) error { return nil }, "crash"),
		"create jobs/Invalid: 422":                          retrying(noJob, "oom", "write-fails"),
		"for each case, failed:\nno manager":                {Operator: func(t testing.TB, _ *Case) { t.Fatal("no manager") }},
		"for each case, failed:\nno resource":               {Operator: idle, Create: func(t testing.TB, _ *Case) { t.Fatal("no resource") }},
	} {
		_, _, err := s.explore(t)
		assert.ErrorContains(t, err, want)
	}
}
