package verdicts

import (
	"context"
	"errors"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// A follower is an operator that reads from a cache, and follows each fix in docs/reference/operators.md literally.
// The comments name the entries.
type follower struct {
	client.Client
	apiServer client.Reader

	setsTTL, labelsJob bool // these are correct variants

	trustsCache, givesUp, deletesFirst, hasRandomID, ignoresGone bool // each of these leaves out one fix
}

// under returns a search of f under the named failures, or under the default failures if only is empty.
func (f follower) under(only string) operator {
	return operator{only: only, with: func(s *simenv.Scenario) { s.Operator = f.main }}
}

func (f follower) main(t testing.TB, c *simenv.Case) {
	mgr := newManager(t, c)
	f.Client, f.apiServer = mgr.GetClient(), mgr.GetAPIReader()
	exitOn(t, ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Owns(&batchv1.Job{}).Complete(f))
	exitOn(t, mgr.Start(t.Context()))
}

func (f follower) Reconcile(ctx context.Context, req ctrl.Request) (_ ctrl.Result, err error) {
	task := new(corev1.ConfigMap)
	if err := f.Get(ctx, req.NamespacedName, task); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	phase := task.Data["phase"]
	j := &batchv1.Job{ObjectMeta: meta(task.Data["job"])}
	switch phase {
	case "New":
		phase, err = f.create(ctx, task, j)
	case running:
		phase, err = f.check(ctx, j)
	case done, failed: // never reports: the result stays
		err = f.cleanUp(ctx, j)
	}
	if err != nil || phase == task.Data["phase"] { // never reports, write loop
		return ctrl.Result{}, err
	}
	task.Data["phase"], task.Data["job"] = phase, j.Name // Job created again
	return ctrl.Result{}, f.Update(ctx, task)
}

func (f follower) create(ctx context.Context, task *corev1.ConfigMap, j *batchv1.Job) (phase string, err error) {
	id := "1" // Job created twice
	if f.hasRandomID {
		id = rand.String(6)
	}
	j.Name = task.Name + "-" + id
	if f.labelsJob {
		j.Labels = map[string]string{"run": id}
	}
	j.Spec.ActiveDeadlineSeconds = new(int64(3600)) // Job left running
	j.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{{Name: "main", Image: "app:1"}}}
	if err := ctrl.SetControllerReference(task, j, f.Scheme()); err != nil {
		return "", err
	}
	err = f.Create(ctx, j)
	if apierrors.IsAlreadyExists(err) { // Job created twice
		existing := new(batchv1.Job)
		if err = f.apiServer.Get(ctx, key(j.Name), existing); err == nil && !metav1.IsControlledBy(existing, task) {
			err = errors.New("the Job has another owner")
		}
	}
	if err != nil && f.givesUp {
		return failed, nil
	}
	return running, err // false failure: the write is retried
}

func (f follower) check(ctx context.Context, j *batchv1.Job) (phase string, err error) {
	err = f.Get(ctx, key(j.Name), j)
	if apierrors.IsNotFound(err) && !f.trustsCache { // false failure
		err = f.apiServer.Get(ctx, key(j.Name), j)
	}
	if apierrors.IsNotFound(err) && !f.ignoresGone { // never reports, Job created again
		return failed, nil
	}
	phase = phaseOf(j) // false success, false failure
	if phase == done && f.deletesFirst {
		err = f.cleanUp(ctx, j)
	}
	return phase, client.IgnoreNotFound(err)
}

func (f follower) cleanUp(ctx context.Context, j *batchv1.Job) error {
	if !f.setsTTL {
		return client.IgnoreNotFound(f.Delete(ctx, j, client.PropagationPolicy("Background"))) // pods left behind
	}
	if err := f.Get(ctx, key(j.Name), j); err != nil || j.Spec.TTLSecondsAfterFinished != nil {
		return client.IgnoreNotFound(err)
	}
	ttl(time.Minute)(j) // Job created again
	return f.Update(ctx, j)
}

func TestTheManualsFixesWorkTogether(t *testing.T) {
	search(t, "fixed/deletes-last", "", follower{labelsJob: true}.under(""))
	search(t, "fixed/sets-ttl", "", follower{setsTTL: true}.under(""))

	search(t, "bug/trusts-cache", "false failure", follower{trustsCache: true}.under("stale-cache"))
	search(t, "bug/gives-up", "false failure", follower{givesUp: true}.under("write-fails"))
	search(t, "bug/deletes-first", "false failure.*Record the Job's result before deleting", follower{deletesFirst: true}.under("crash write-fails"))
	search(t, "bug/random-name", "Job created twice", follower{hasRandomID: true}.under("crash"))
	search(t, "warned/ignores-gone", "reports no result", follower{ignoresGone: true}.under("ttl"))
	search(t, "warned/random-label", `Job task-\w+ is probably a duplicate of Job task-\w+.*Derive the Job's name`,
		follower{hasRandomID: true, labelsJob: true}.under("crash write-fails"))
}
