package demo

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestOperator(t *testing.T) {
	nightly := ctrl.ObjectMeta{Namespace: "default", Name: "nightly"}
	simenv.Explore(t, simenv.Scenario{
		Result: func(ctx context.Context, c client.Client) (done bool, err error) {
			backup := &corev1.ConfigMap{ObjectMeta: nightly}
			if err := c.Get(ctx, client.ObjectKeyFromObject(backup), backup); err != nil {
				return false, err
			}
			if backup.Data["phase"] == "Failed" {
				return true, errors.New("the backup failed")
			}
			return backup.Data["phase"] == "Complete", nil
		},
		Operator: func(t testing.TB, c *simenv.Case) {
			options := ctrl.Options{Scheme: c.Client.Scheme()}
			options.Metrics.BindAddress = "0" // an open port would stop virtual time
			options.Controller.SkipNameValidation = new(true)
			mgr, err := ctrl.NewManager(c.Config, options)
			require.NoError(t, err)
			r := &Reconciler{Client: mgr.GetClient(), Jobs: mgr.GetAPIReader()}
			require.NoError(t, ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Owns(&batchv1.Job{}).Complete(r))
			require.NoError(t, mgr.Start(t.Context()))
		},
		Create: func(t testing.TB, c *simenv.Case) {
			backup := &corev1.ConfigMap{ObjectMeta: nightly, Data: map[string]string{"phase": "New"}}
			require.NoError(t, c.Client.Create(t.Context(), backup))
		},
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 10m")},
	})
}

// Reconciler is your code. It does not import jobsim.
type Reconciler struct {
	client.Client
	Jobs client.Reader
}

func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	backup := &corev1.ConfigMap{}
	if err := r.Get(ctx, req.NamespacedName, backup); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	j := &batchv1.Job{Namespace: req.Namespace, Name: req.Name}
	switch backup.Data["phase"] {
	case "New":
		j.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{{Name: "main", Image: "backup:1"}}}
		if err := ctrl.SetControllerReference(backup, j, r.Scheme()); err != nil {
			return ctrl.Result{}, err
		}
		backup.Data["phase"] = "Running"
		if err := r.Create(ctx, j); apierrors.IsInvalid(err) { // for example, the name is too long
			backup.Data["phase"] = "Failed"
		} else if client.IgnoreAlreadyExists(err) != nil {
			return ctrl.Result{}, err
		}
	case "Running":
		if err := r.Jobs.Get(ctx, req.NamespacedName, j); apierrors.IsNotFound(err) {
			backup.Data["phase"] = "Failed"
		} else if err != nil {
			return ctrl.Result{}, err
		}
		for _, c := range j.Status.Conditions {
			if c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed {
				backup.Data["phase"] = string(c.Type)
			}
		}
	default:
		return ctrl.Result{}, nil
	}
	return ctrl.Result{}, r.Update(ctx, backup)
}
