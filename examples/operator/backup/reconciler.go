// Package backup is an example operator that runs a Job for each Backup
// resource. If the Job's pod is OOM-killed, evicted or deleted, the operator creates
// another Job with twice the memory. An error of the container fails the Backup.
package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// keep names a label and a finalizer on each Job. The finalizer keeps the Job until its Backup has recorded the result.
const keep = "example.com/backup"

// Reconciler is called whenever a Backup, or a Job that it owns, has changed.
type Reconciler struct{ client.Client }

// Reconcile takes the next step for one Backup.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	var b Backup
	err := r.Get(ctx, req.NamespacedName, &b)
	if client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	isDeleted := apierrors.IsNotFound(err) || b.DeletionTimestamp != nil
	isFinished := b.Status.Phase == Done || b.Status.Phase == Failed
	if isDeleted || isFinished {
		return reconcile.Result{}, r.release(ctx, req)
	}
	if b.Status.Job == 0 { // the Backup is new
		b.Status = Status{Job: 1, Phase: Running}
		return reconcile.Result{}, r.Status().Update(ctx, &b)
	}
	var j batchv1.Job
	err = r.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: b.jobName()}, &j)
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
		return reconcile.Result{}, nil // the Job is still running
	}
	return reconcile.Result{}, r.Status().Update(ctx, &b)
}

func (b *Backup) jobName() string { return fmt.Sprintf("%s-%d", b.Name, b.Status.Job) }

// release removes the finalizer from the Jobs of a finished or deleted Backup.
func (r *Reconciler) release(ctx context.Context, req reconcile.Request) error {
	var jobs batchv1.JobList
	err := r.List(ctx, &jobs, client.InNamespace(req.Namespace), client.MatchingLabels{keep: req.Name})
	for _, j := range jobs.Items {
		if controllerutil.RemoveFinalizer(&j, keep) {
			err = errors.Join(err, r.Update(ctx, &j))
		}
	}
	return err
}

// start creates the Job for the current attempt of the Backup b.
func (r *Reconciler) start(ctx context.Context, b *Backup) error {
	const mebibyte = 1 << 20
	doublings := max(0, b.Status.Job-1)
	memoryMiB := b.Spec.MemoryMiB << doublings
	memory := resource.NewQuantity(memoryMiB*mebibyte, resource.BinarySI)
	j := &batchv1.Job{
		Namespace:  b.Namespace,
		Name:       b.jobName(),
		Labels:     map[string]string{keep: b.Name},
		Finalizers: []string{keep},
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

// failed inspects the pod of a failed Job, and updates b's status either to retry with a new Job or to fail.
func (r *Reconciler) failed(ctx context.Context, b *Backup, j *batchv1.Job) error {
	var pods corev1.PodList
	if err := r.List(ctx, &pods, client.InNamespace(j.Namespace), client.MatchingLabels{batchv1.JobNameLabel: j.Name}); err != nil {
		return err
	}
	retry, message := diagnose(pods.Items)
	if retry && b.Status.Job < b.Spec.Jobs {
		b.Status.Job++
	} else {
		b.Status.Phase = Failed
		b.Status.Message = message
	}
	return nil
}

// diagnose reports whether another Job might succeed where these pods have failed, and describes the failure.
func diagnose(pods []corev1.Pod) (retry bool, message string) {
	retry = true
	message = "the pod is gone"
	for _, p := range pods {
		for _, c := range p.Status.ContainerStatuses {
			end := c.State.Terminated
			if end != nil && end.ExitCode != 0 {
				retry = end.Reason == "OOMKilled" || isDisrupted(&p)
				message = fmt.Sprintf("%s: %s (exit code %d)", p.Name, end.Reason, end.ExitCode)
			}
		}
	}
	return retry, message
}

// isDisrupted reports whether the pod was evicted or deleted.
func isDisrupted(p *corev1.Pod) bool {
	isDisruptionTarget := func(c corev1.PodCondition) bool { return c.Type == corev1.DisruptionTarget }
	return p.DeletionTimestamp != nil || slices.ContainsFunc(p.Status.Conditions, isDisruptionTarget)
}

func isTrue(j *batchv1.Job, t batchv1.JobConditionType) bool {
	for _, c := range j.Status.Conditions {
		if c.Type == t {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}
