package verdicts

import (
	"context"
	"errors"
	"log"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// An exporter is an operator that lists its Jobs from a cache, and creates a Job with a generated name if it finds none.
type exporter struct {
	client.Client
	jobs client.Reader

	hasStableName, asksServer bool // each of these corrects that bug
	extraJobs                 int  // the number of further Jobs that it runs on purpose

	seesOwnWrites       bool // a write of the phase starts the next Reconcile
	recordsName         bool // each new Job changes the phase
	polls               bool // a worker that never stops calls Reconcile
	readsFirstCondition bool
}

func (r exporter) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	task, jobs := new(corev1.ConfigMap), new(batchv1.JobList)
	if err := errors.Join(r.Get(ctx, req.NamespacedName, task), r.jobs.List(ctx, jobs)); err != nil {
		return ctrl.Result{}, err
	}
	phase := running
	if len(jobs.Items) <= r.extraJobs {
		j := (&round{}).newJob(task.Name)
		if !r.hasStableName {
			j.Name, j.GenerateName = "", task.Name+"-"
		}
		if err := errors.Join(ctrl.SetControllerReference(task, j, r.Scheme()), client.IgnoreAlreadyExists(r.Create(ctx, j))); err != nil {
			return ctrl.Result{}, err
		}
		if r.recordsName {
			phase = "Created " + j.Name
		}
	} else {
		if status := &jobs.Items[0].Status; r.readsFirstCondition {
			status.Conditions = status.Conditions[:min(1, len(status.Conditions))]
		}
		phase = phaseOf(&jobs.Items[0])
	}
	if task.Data["phase"] == phase {
		return ctrl.Result{}, nil
	}
	task.Data["phase"] = phase
	return ctrl.Result{}, r.Update(ctx, task)
}

func (r exporter) main(t testing.TB, c *simenv.Case) {
	mgr := newManager(t, c)
	r.Client, r.jobs = mgr.GetClient(), mgr.GetClient()
	if r.asksServer {
		r.jobs = mgr.GetAPIReader()
	}
	if r.polls { // canceling t.Context stops the cache, but not this worker
		go wait.Forever(func() {
			ctx, jobs := context.Background(), new(batchv1.JobList)
			if r.List(ctx, jobs) == nil && len(jobs.Items) > 0 {
				time.Sleep(time.Minute)
			}
			_, _ = r.Reconcile(ctx, ctrl.Request{NamespacedName: key("task")})
		}, 100*time.Millisecond)
	} else {
		// For a custom resource, this is predicate.GenerationChangedPredicate.
		specChanged := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
			return r.seesOwnWrites || !maps.Equal(e.ObjectOld.GetLabels(), e.ObjectNew.GetLabels())
		}}
		exitOn(t, ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}, builder.WithPredicates(specChanged)).Owns(&batchv1.Job{}).Complete(r))
	}
	exitOn(t, mgr.Start(t.Context()))
}

// under returns a search of r under the named failures, with further changes to its scenario.
func (r exporter) under(only string, changes ...func(*simenv.Scenario)) operator {
	return operator{only: only, with: func(s *simenv.Scenario) {
		s.Operator = r.main
		for _, change := range changes {
			change(s)
		}
	}}
}

// docs/operators.md gives this search.
func TestLaggingCacheAndFailedWrite(t *testing.T) {
	paired := func(s *simenv.Scenario) {
		s.Search = explore.Search{Disruptions: explore.Named("stale-cache", "write-fails"), Depth: 2}
	}
	search(t, "missed/one-failure", "", exporter{}.under("write-fails write-timeout crash stale-cache"))
	search(t, "bug/generated-name", `Job created twice, as in stale-cache@create/jobs/task\+write-fails@`, exporter{}.under("", paired))
	search(t, "fixed/stable-name", "", exporter{hasStableName: true}.under("", paired))
	search(t, "fixed/asks-server", "", exporter{asksServer: true}.under("", paired))
}

func TestCompleteIsNotTheFirstCondition(t *testing.T) {
	search(t, "bug/first", "never reports", exporter{hasStableName: true, readsFirstCondition: true}.under("fail-always"))
	search(t, "fixed/all", "", exporter{hasStableName: true}.under("fail-always"))
}

// endsWithAtMost makes the search crash if a case ends with more than limit Jobs. An assertion would not show in the report
// of a case that has already failed.
func endsWithAtMost(limit int) func(*simenv.Scenario) {
	return func(s *simenv.Scenario) {
		create := s.Create
		s.Create = func(t testing.TB, c *simenv.Case) {
			t.Cleanup(func() {
				var jobs batchv1.JobList
				if err := c.Client.List(context.Background(), &jobs); err != nil || len(jobs.Items) > limit {
					log.Fatalf("the case has %d Jobs (error: %v)", len(jobs.Items), err)
				}
			})
			create(t, c)
		}
	}
}

func TestFloodOfDuplicates(t *testing.T) {
	const twice, outcome = "Job created twice, as in stale-cache@create/jobs/task", `Job task-\w+ completed`
	flood := exporter{seesOwnWrites: true, recordsName: true}
	twelve := flood
	twelve.extraJobs = 11
	for name, o := range map[string]operator{
		"bug/flood":         flood.under("stale-cache", endsWithAtMost(30)),
		"bug/beyond-twelve": twelve.under("stale-cache", endsWithAtMost(40)),
		"bug/endless":       exporter{polls: true}.under("stale-cache", endsWithAtMost(30)),
	} {
		report := search(t, name, twice+".*The case was stopped after 10 duplicates", o)
		assert.NotRegexp(t, outcome, report)
	}
	search(t, "bug/two-jobs", twice+".*"+outcome, exporter{seesOwnWrites: true}.under("stale-cache"))
	twelve.asksServer = true
	search(t, "fixed/twelve", "", twelve.under("stale-cache"))

	skipsDuplicates := func(s *simenv.Scenario) {
		create := s.Create
		s.Create = func(t testing.TB, c *simenv.Case) {
			create(t, c)
			var jobs batchv1.JobList
			require.NoError(t, c.Cluster.RunFor(3*time.Second))
			require.NoError(t, c.Client.List(t.Context(), &jobs))
			if len(jobs.Items) > 1 {
				t.Skip("duplicates are a known bug")
			}
		}
	}
	search(t, "skipped/in-create", "skip", exporter{polls: true}.under("stale-cache", skipsDuplicates))
}

func TestFloodIsReplayed(t *testing.T) {
	report := search(t, "bug/flood", "Job created twice", exporter{seesOwnWrites: true, recordsName: true}.under("stale-cache"))
	if os.Getenv(childVariable) == "" {
		flag := regexp.MustCompile(`-jobsim\.case=\S+`).FindString(report)
		require.NotEmpty(t, flag)
		assert.Regexp(t, `(?s)Job created twice.*--- FAIL`, runChild(t, t.Name(), flag))
	}
}

// This operator answers a Job that is suspended, is gone or has a failed pod with twenty equal Jobs.
func TestFloodAfterOtherFailures(t *testing.T) {
	const outcome = `Job a-\w+ completed`
	step := func(r *round) string {
		j := r.get("a")
		isTroubled := r.Data["a"] == running && (j == nil || *j.Spec.Suspend || j.Status.Failed > 0)
		if isTroubled && r.Data["flooded"] == "" {
			r.Data["flooded"] = "yes"
			for range 20 {
				j := r.newJob("a")
				j.Name, j.GenerateName = "", "a-"
				try(r.Client.Create(r.ctx, j))
			}
		}
		return r.run("a")
	}
	assert.NotRegexp(t, outcome, search(t, "bug/fail", "Job created twice", operator{only: "fail@30s", step: step}))
	// These verdicts are only warnings, so the cases must run to their ends.
	for _, name := range []string{"suspend@30s", "ttl@0s", "fail@30s+ttl@40s"} {
		replay := func(s *simenv.Scenario) {
			s.Search = explore.Search{Disruptions: explore.Named("fail", "suspend", "ttl"), Case: name}
		}
		search(t, "warned/"+strings.ReplaceAll(name, "+", "-"), "was created while the equivalent Job.*only a warning", operator{step: step, with: replay})
	}
}
