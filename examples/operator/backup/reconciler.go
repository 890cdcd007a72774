// Package backup is an example operator that runs a Job for each Backup
// resource. If the Job's pod is OOM-killed, the operator creates another Job
// with twice the memory. Any other failure fails the Backup.
package backup

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Reconciler is called whenever a Backup, or a Job that it owns, has changed.
type Reconciler struct{ client.Client }

// Reconcile brings one Backup a step further.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	var b Backup
	if err := r.Get(ctx, req.NamespacedName, &b); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if b.Status.Phase == Done || b.Status.Phase == Failed {
		return reconcile.Result{}, nil
	}
	if b.Status.Job == 0 {
		b.Status = Status{Job: 1, Phase: Running}
		return reconcile.Result{}, r.Status().Update(ctx, &b)
	}
	var j batchv1.Job
	err := r.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: b.jobName()}, &j)
	switch {
	case apierrors.IsNotFound(err):
		return reconcile.Result{}, r.start(ctx, &b)
	case err != nil:
		return reconcile.Result{}, err
	case isTrue(&j, batchv1.JobComplete):
		b.Status.Phase = Done
	case isTrue(&j, batchv1.JobFailed):
		if err := r.failed(ctx, &b, &j); err != nil {
			return reconcile.Result{}, err
		}
	default:
		return reconcile.Result{}, nil // the Job is at work
	}
	return reconcile.Result{}, r.Status().Update(ctx, &b)
}

func (b *Backup) jobName() string { return fmt.Sprintf("%s-%d", b.Name, b.Status.Job) }

// start creates the Job that the status names.
func (r *Reconciler) start(ctx context.Context, b *Backup) error {
	memory := resource.NewQuantity(b.Spec.MemoryMiB<<(20+b.Status.Job-1), resource.BinarySI)
	j := &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{Namespace: b.Namespace, Name: b.jobName()},
		Spec: batchv1.JobSpec{BackoffLimit: new(int32(0)), Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers: []corev1.Container{{
				Name: "dump", Image: b.Spec.Image,
				Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: *memory}},
			}},
		}}},
	}
	if err := controllerutil.SetControllerReference(b, j, r.Scheme()); err != nil {
		return err
	}
	return r.Create(ctx, j)
}

// failed decides by the pod of a Job that has failed whether there is to be another.
func (r *Reconciler) failed(ctx context.Context, b *Backup, j *batchv1.Job) error {
	var pods corev1.PodList
	if err := r.List(ctx, &pods, client.InNamespace(j.Namespace), client.MatchingLabels{batchv1.JobNameLabel: j.Name}); err != nil {
		return err
	}
	for _, p := range pods.Items {
		for _, c := range p.Status.ContainerStatuses {
			end := c.State.Terminated
			switch {
			case end == nil || end.ExitCode == 0:
			case end.Reason == "OOMKilled" && b.Status.Job < b.Spec.Jobs:
				b.Status.Job++
				return nil
			default:
				b.Status.Phase, b.Status.Message = Failed, fmt.Sprintf("%s: %s (exit code %d)", p.Name, end.Reason, end.ExitCode)
				return nil
			}
		}
	}
	b.Status.Phase, b.Status.Message = Failed, "the pod is gone"
	return nil
}

func isTrue(j *batchv1.Job, t batchv1.JobConditionType) bool {
	for _, c := range j.Status.Conditions {
		if c.Type == t {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}
