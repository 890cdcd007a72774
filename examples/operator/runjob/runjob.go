// Package runjob is an example of a function that runs a Job: it creates the Job, waits for it and
// deletes it. [Poll] and [Watch] differ only in how they wait.
package runjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	utilrand "k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	typed "k8s.io/client-go/kubernetes/typed/batch/v1"
	"k8s.io/client-go/util/retry"
)

// ErrFailed means that the Job has failed.
var ErrFailed = errors.New("the Job has failed")

// Poll runs a copy of template to its end, and reads the Job's status every five seconds. A Job may
// never end, so give ctx a timeout or the Job activeDeadlineSeconds.
//
// The copy's name is nine characters longer than the template's. Poll returns NotFound if the Job is
// deleted between two reads, so a ttlSecondsAfterFinished should last several minutes.
func Poll(ctx context.Context, c kubernetes.Interface, template *batchv1.Job) error {
	return run(ctx, c, template, poll)
}

// Watch is like [Poll], but watches the Job.
func Watch(ctx context.Context, c kubernetes.Interface, template *batchv1.Job) error {
	return run(ctx, c, template, watch)
}

// A waiter waits until the named Job has finished. It returns nil if the Job has succeeded.
type waiter func(ctx context.Context, jobs typed.JobInterface, name string) error

func run(ctx context.Context, c kubernetes.Interface, template *batchv1.Job, await waiter) error {
	jobs := c.BatchV1().Jobs(template.Namespace)
	j := template.DeepCopy()
	// A create that seems to fail may have worked. With generateName, its repeat would start a second Job.
	j.Name += "-" + utilrand.String(8)
	defer remove(ctx, jobs, j.Name)

	err := retry.OnError(backoff, isTransient, func() error {
		_, err := jobs.Create(ctx, j, metav1.CreateOptions{})
		return err
	})
	if err != nil && !apierrors.IsAlreadyExists(err) { // the name is random, so an earlier attempt has created the Job
		return err
	}
	return await(ctx, jobs, j.Name)
}

// remove deletes the Job and its pods, even if ctx is canceled. It ignores a failure, which does not
// change the Job's result. Set ttlSecondsAfterFinished to have the cluster delete such a Job later.
func remove(ctx context.Context, jobs typed.JobInterface, name string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	_ = retry.OnError(backoff, isTransient, func() error {
		return jobs.Delete(ctx, name, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)})
	})
}

// poll is a waiter that reads the Job every five seconds.
func poll(ctx context.Context, jobs typed.JobInterface, name string) error {
	return wait.PollUntilContextCancel(ctx, 5*time.Second, true, func(ctx context.Context) (bool, error) {
		j, err := jobs.Get(ctx, name, metav1.GetOptions{})
		if isTransient(err) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		return outcome(j)
	})
}

// watch is a waiter that watches the Job. Any watch may end early, so it keeps starting new ones.
func watch(ctx context.Context, jobs typed.JobInterface, name string) error {
	return wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		done, err := watchOnce(ctx, jobs, name)
		if isTransient(err) {
			return false, nil
		}
		return done, err
	})
}

// watchOnce reads the Job, and then watches it until it has finished or is deleted, or until the watch ends.
func watchOnce(ctx context.Context, jobs typed.JobInterface, name string) (done bool, err error) {
	options := metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", name).String()}
	list, err := jobs.List(ctx, options)
	if err != nil {
		return false, err
	}
	if len(list.Items) == 0 {
		return false, apierrors.NewNotFound(batchv1.Resource("jobs"), name)
	}
	if done, err := outcome(&list.Items[0]); done {
		return true, err
	}

	options.ResourceVersion = list.ResourceVersion // the watch misses no change after the list
	w, err := jobs.Watch(ctx, options)
	if err != nil {
		return false, err
	}
	defer w.Stop()
	for event := range w.ResultChan() {
		j, isJob := event.Object.(*batchv1.Job)
		if !isJob { // an error, such as a resource version that is too old
			break
		}
		if done, err := outcome(j); done || event.Type == apiwatch.Deleted {
			return done, err
		}
	}
	return false, nil
}

// outcome reports whether j has finished. Only the conditions tell: a Job that waits to retry has a
// failed pod and no active one.
func outcome(j *batchv1.Job) (done bool, err error) {
	for _, c := range j.Status.Conditions {
		switch {
		case c.Status != corev1.ConditionTrue:
		case c.Type == batchv1.JobComplete:
			return true, nil
		case c.Type == batchv1.JobFailed:
			return true, fmt.Errorf("%w: %s: %s", ErrFailed, j.Name, c.Message)
		}
	}
	return false, nil
}

// backoff makes six attempts in about half a minute.
var backoff = wait.Backoff{Duration: time.Second, Factor: 2, Steps: 6}

// isTransient reports whether a request that has failed with err may work if it is repeated.
func isTransient(err error) bool {
	return apierrors.IsInternalError(err) || apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err) ||
		apierrors.IsServiceUnavailable(err) || apierrors.IsTooManyRequests(err) ||
		utilnet.IsConnectionRefused(err) || utilnet.IsConnectionReset(err) || utilnet.IsProbableEOF(err)
}
