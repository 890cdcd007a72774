package verdicts

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// A runner is an operator that runs its Job in the namespace "runner". It follows the fix of "invalid owner" literally,
// unless setsOwner is true.
type runner struct {
	client.Client
	apiServer client.Reader
	setsOwner bool
}

func (r runner) main(t testing.TB, c *simenv.Case) {
	mgr := newManager(t, c)
	r.Client, r.apiServer = mgr.GetClient(), mgr.GetAPIReader()
	byLabels := handler.EnqueueRequestsFromMapFunc(func(_ context.Context, j client.Object) []ctrl.Request {
		return []ctrl.Request{{NamespacedName: client.ObjectKey{Namespace: j.GetLabels()["namespace"], Name: j.GetLabels()["task"]}}}
	})
	exitOn(t, ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Watches(&batchv1.Job{}, byLabels).Complete(r))
	exitOn(t, mgr.Start(t.Context()))
}

func (r runner) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	const finalizer = "example.com/job"
	task := new(corev1.ConfigMap)
	if err := r.Get(ctx, req.NamespacedName, task); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	j := (&round{}).newJob(task.Namespace + "-" + task.Name)
	j.Namespace, j.Labels = "runner", map[string]string{"namespace": task.Namespace, "task": task.Name}
	j.Spec.ActiveDeadlineSeconds = new(int64(3600))
	if r.setsOwner {
		j.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(task, corev1.SchemeGroupVersion.WithKind("ConfigMap"))}
	}
	var err error
	switch phase := task.Data["phase"]; {
	case task.DeletionTimestamp != nil:
		err = client.IgnoreNotFound(r.Delete(ctx, j, client.PropagationPolicy("Background")))
		controllerutil.RemoveFinalizer(task, finalizer)
	case controllerutil.AddFinalizer(task, finalizer):
	case phase == "New":
		err = client.IgnoreAlreadyExists(r.Create(ctx, j))
		task.Data["phase"] = running
	case phase == running:
		err = r.apiServer.Get(ctx, client.ObjectKeyFromObject(j), j)
		task.Data["phase"] = phaseOf(j)
		if apierrors.IsNotFound(err) {
			task.Data["phase"], err = failed, nil
		}
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{}, r.Update(ctx, task)
}

// leavesNothing deletes the task, and checks that its Job and pods go with it.
func leavesNothing(t testing.TB, c *simenv.Case) {
	task := &corev1.ConfigMap{ObjectMeta: meta("task")}
	require.NoError(t, c.Client.Delete(t.Context(), task))
	require.NoError(t, c.Cluster.RunFor(10*time.Minute))
	var jobs batchv1.JobList
	var pods corev1.PodList
	require.NoError(t, c.Client.List(t.Context(), &jobs))
	require.NoError(t, c.Client.List(t.Context(), &pods))
	assert.Empty(t, jobs.Items)
	assert.Empty(t, pods.Items)
	assert.True(t, apierrors.IsNotFound(c.Client.Get(t.Context(), key("task"), task)))
}

func TestJobInAnotherNamespace(t *testing.T) {
	under := func(only string, r runner) operator {
		return operator{only: only, with: func(s *simenv.Scenario) { s.Operator, s.Check = r.main, leavesNothing }}
	}
	search(t, "bug/owner", `none +1 +invalid owner.*ConfigMap task, is in namespace default`, under("", runner{setsOwner: true}))
	search(t, "fixed/labels", "", under("", runner{}))

	// This operator answers each deletion with a new Job, so virtual time passes only if its writes are delayed.
	search(t, "bug/creates-again", "invalid owner, as in none", operator{only: "ttl", step: func(r *round) string {
		order := &corev1.ConfigMap{ObjectMeta: ctrl.ObjectMeta{Namespace: "orders", Name: "order"}}
		try(client.IgnoreAlreadyExists(r.Client.Create(r.ctx, order)))
		try(r.Client.Get(r.ctx, client.ObjectKeyFromObject(order), order))
		r.job = func(j *batchv1.Job) {
			j.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: order.Name, UID: order.UID}}
		}
		return r.ensure("a")
	}})

	search(t, "bug/creates-again-for-its-pod", "invalid owner, as in none.*Pod manager, is in namespace system", operator{only: "ttl", step: func(r *round) string {
		self := &corev1.Pod{ObjectMeta: ctrl.ObjectMeta{Namespace: "system", Name: "manager"}, Spec: (&round{}).newJob("manager").Spec.Template.Spec}
		try(client.IgnoreAlreadyExists(r.Client.Create(r.ctx, self)))
		try(r.Client.Get(r.ctx, client.ObjectKeyFromObject(self), self))
		r.job = func(j *batchv1.Job) {
			j.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: self.Name, UID: self.UID}}
		}
		return r.ensure("a")
	}})

	// This operator has the bug only in a case whose other verdicts are warnings.
	search(t, "bug/after-ttl", "invalid owner, as in ttl@", operator{only: "ttl", step: func(r *round) string {
		phase := r.run("a")
		if phase == failed {
			j := r.newJob("report")
			j.Namespace = "runner"
			j.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: r.Name, UID: r.UID}}
			try(r.Client.Create(r.ctx, j))
		}
		return phase
	}})
}
