package verdicts

import (
	"context"
	"errors"
	"slices"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

// A perResource is an operator that runs a Job for each of the resources "other" and "task".
type perResource struct {
	client.Client

	isPlainOwner bool // the resource is not the Job's controller
	retries      bool // a failed Job is retried under another name
	hasPart      bool // the Job belongs to a further ConfigMap, which the operator creates

	takesAnyJob, sharesName, ignoresFailure bool // these are bugs
}

func (p perResource) Reconcile(ctx context.Context, req ctrl.Request) (_ ctrl.Result, err error) {
	task := new(corev1.ConfigMap)
	if err := p.Get(ctx, req.NamespacedName, task); err != nil || task.Data["phase"] != "New" {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	name := task.Name
	if p.sharesName {
		name = "work"
	}
	phase, err := p.runJob(ctx, task, name)
	if phase == failed && p.retries {
		phase, err = p.runJob(ctx, task, name+"-2")
	}
	var all batchv1.JobList
	err = errors.Join(err, p.List(ctx, &all))
	isAnyDone := slices.ContainsFunc(all.Items, func(j batchv1.Job) bool { return phaseOf(&j) == done })
	if p.takesAnyJob && isAnyDone || p.ignoresFailure && phase == failed {
		phase = done
	}
	if err != nil || phase == running {
		return ctrl.Result{}, err
	}
	task.Data["phase"] = phase
	return ctrl.Result{}, p.Update(ctx, task)
}

// runJob creates the Job if there is none, and returns its phase.
func (p perResource) runJob(ctx context.Context, owner *corev1.ConfigMap, name string) (string, error) {
	j := new(round).newJob(name)
	if err := p.Get(ctx, key(name), j); !apierrors.IsNotFound(err) {
		return phaseOf(j), err
	}
	if p.sharesName && owner.Name == "task" { // the other resource comes first
		return running, nil
	}
	if p.hasPart {
		owner = &corev1.ConfigMap{ObjectMeta: meta(name + "-part")}
		if err := p.Create(ctx, owner); err != nil {
			return running, err
		}
	}
	setOwner := controllerutil.SetControllerReference
	if p.isPlainOwner {
		setOwner = controllerutil.SetOwnerReference
	}
	return running, errors.Join(setOwner(owner, j, p.Scheme()), p.Create(ctx, j))
}

var otherEndsFirst = &workload.Script{Rules: []workload.ScriptRule{
	{Job: "other", Run: workload.MustParseRun("succeed after 1m")},
	{Run: workload.MustParseRun("succeed after 2m")},
}}

// reading returns a search in which Result combines the phases of the two resources.
func (p perResource) reading(combine func(task, other string) string) operator {
	return operator{only: "fail-always", work: otherEndsFirst, with: func(s *simenv.Scenario) {
		s.Operator = func(t testing.TB, c *simenv.Case) {
			mgr := newManager(t, c)
			p.Client = c.Client
			toBoth := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []ctrl.Request {
				return []ctrl.Request{{NamespacedName: key("other")}, {NamespacedName: key("task")}}
			})
			exitOn(t, builder.ControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Watches(&batchv1.Job{}, toBoth).Complete(p))
			exitOn(t, mgr.Start(t.Context()))
		}
		createFirst(s, &corev1.ConfigMap{ObjectMeta: meta("other"), Data: map[string]string{"phase": "New"}})
		s.Result = func(ctx context.Context, c client.Client) (bool, error) {
			var task, other corev1.ConfigMap
			err := errors.Join(c.Get(ctx, key("task"), &task), c.Get(ctx, key("other"), &other))
			phase := combine(task.Data["phase"], other.Data["phase"])
			if phase == failed {
				return true, errors.New("the task failed")
			}
			return phase == done, err
		}
	}}
}

func TestJobOfAnotherResourceJustifiesNoSuccess(t *testing.T) {
	const mixedUp = "false success.*does not count, because that Job belongs to ConfigMap other.*set Scenario.AnyJob"
	ofTask := func(task, _ string) string { return task }
	search(t, "bug/takes-any-job", mixedUp, perResource{takesAnyJob: true}.reading(ofTask))
	search(t, "bug/plain-owner-ignores-failure", "false success", perResource{isPlainOwner: true, ignoresFailure: true}.reading(ofTask))
	search(t, "fixed/plain-owner", "", perResource{isPlainOwner: true}.reading(ofTask))
	search(t, "fixed/only-the-other", "", perResource{}.reading(func(_, other string) string { return other }))
	search(t, "fixed/needs-both", "", perResource{isPlainOwner: true}.reading(both))
	search(t, "fixed/either", "none failed", perResource{}.reading(func(task, other string) string {
		if task == failed || other == done {
			return other
		}
		return task
	}))
	search(t, "fixed/retries", "none failed", perResource{retries: true}.reading(ofTask))
	search(t, "fixed/job-of-a-part", "", perResource{hasPart: true}.reading(both))

	shared := perResource{sharesName: true, isPlainOwner: true}.reading(ofTask)
	search(t, "bug/shares-the-name", mixedUp, shared)
	search(t, "fixed/shares-on-purpose", "", shared.and(func(s *simenv.Scenario) {
		shared.with(s)
		s.AnyJob = true
	}))
}
