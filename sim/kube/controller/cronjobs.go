package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	batchinformers "k8s.io/client-go/informers/batch/v1"
	batchlisters "k8s.io/client-go/listers/batch/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/kube"
)

// cronJobs holds the state of a running CronJob controller.
type cronJobs struct {
	Controller
	events
	lister   batchlisters.CronJobLister
	jobs     cache.Indexer
	cronJobs *loop
}

func (c Controller) newCronJobs(of batchinformers.CronJobInformer, jobs batchinformers.JobInformer) (*cronJobs, error) {
	r := &cronJobs{Controller: c, lister: of.Lister()}
	r.cronJobs = c.newLoop("cronjob", c.CronJobs.RetryAfter, r.sync)
	var err error
	r.jobs, err = indexed(jobs.Informer())
	return r, err
}

// cronJobChanged queues a CronJob (upstream: enqueueController, updateCronJob).
func (r *cronJobs) cronJobChanged(was, is *batchv1.CronJob) {
	if was == nil || is == nil {
		r.cronJobs.queue.Add(keyOf(cmp.Or(is, was)))
		return
	}
	change := r.CronJobs.Changed(kube.FromCronJob(was), kube.FromCronJob(is), time.Now())
	r.on(is, change.Events...)
	if change.Sync {
		r.cronJobs.queue.AddAfter(keyOf(is), change.After)
	}
}

// jobChanged queues the CronJobs that own the Job before and after the change (upstream: addJob,
// updateJob, deleteJob).
func (r *cronJobs) jobChanged(was, is *batchv1.Job) {
	for _, j := range []*batchv1.Job{was, is} {
		if j == nil {
			continue
		}
		ref := metav1.GetControllerOfNoCopy(j)
		if ref == nil || ref.Kind != cronjob.Kind {
			continue
		}
		if owner, err := r.lister.CronJobs(j.Namespace).Get(ref.Name); err == nil && owner.UID == ref.UID {
			r.cronJobs.queue.Add(keyOf(owner))
		}
	}
}

// sync reconciles one CronJob. Package cronjob decides which API calls to make and in what order, and sync makes them.
func (r *cronJobs) sync(ctx context.Context, key string) error {
	namespace, name, err := cache.SplitMetaNamespaceKey(key)
	if err != nil {
		return err
	}
	stored, err := r.lister.CronJobs(namespace).Get(name)
	if err != nil {
		return ignoreNotFound(err)
	}
	o := r.observe(ctx, stored)
	plan := r.CronJobs.Plan(o)
	results := r.execute(ctx, stored, plan)
	out := r.CronJobs.Settle(o, plan, results)
	r.on(stored, out.Events...)
	if out.Status != nil {
		update := stored.DeepCopy()
		converted := kube.ToCronJob(&cronjob.CronJob{Status: *out.Status}, &batchv1.CronJob{Status: update.Status})
		update.Status = converted.Status
		if _, err := r.Client.BatchV1().CronJobs(namespace).UpdateStatus(ctx, update, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
	if out.Failed {
		return errors.Join(append(results.Replace, results.CreateErr, o.Reads.CronJobErr, errFailed)...)
	}
	if out.RequeueAfter > 0 {
		r.cronJobs.queue.AddAfter(key, out.RequeueAfter)
	}
	return nil
}

var errFailed = errors.New("an API request failed during the sync")

// observe collects the input of a sync from the caches, and from the API server if the caches may be stale.
func (r *cronJobs) observe(ctx context.Context, stored *batchv1.CronJob) cronjob.Observation {
	o := cronjob.Observation{Now: time.Now(), CronJob: kube.FromCronJob(stored)}
	children, _ := r.jobs.ByIndex(controllerIndex, string(stored.UID)) // fails only if the index does not exist
	for _, child := range children {
		o.Jobs = append(o.Jobs, kube.FromJob(child.(*batchv1.Job)))
	}
	if o.Unexpected() {
		live, err := r.Client.BatchV1().CronJobs(stored.Namespace).Get(ctx, stored.Name, metav1.GetOptions{})
		if err != nil {
			o.Reads.CronJobErr = err
			return o
		}
		o.Reads.CronJob = kube.FromCronJob(live)
	}
	for _, ref := range o.Unseen() {
		j, err := r.Client.BatchV1().Jobs(ref.Namespace).Get(ctx, ref.Name, metav1.GetOptions{})
		switch {
		case err == nil:
			o.Reads.Jobs = append(o.Reads.Jobs, kube.FromJob(j))
		case !apierrors.IsNotFound(err):
			o.Reads.JobErrs = map[string]error{ref.Name: err}
			return o
		}
	}
	return o
}

// execute makes the API calls that plan lists for cronJob. It deletes the Jobs that exceed the history limits, then
// deletes the active Jobs that concurrencyPolicy Replace removes, and then creates the new Job. If an active Job cannot
// be read or deleted, execute stops there.
func (r *cronJobs) execute(ctx context.Context, cronJob *batchv1.CronJob, plan cronjob.Plan) (results cronjob.Results) {
	const sequential = true
	results.Delete = each(sequential, plan.Delete, func(j *job.Job) error { return r.delete(ctx, j) })
	results.Replace = make([]error, len(plan.Replace))
	for i, j := range plan.Replace {
		read, err := r.Client.BatchV1().Jobs(j.Namespace).Get(ctx, j.Name, metav1.GetOptions{})
		if err != nil {
			results.Replace[i] = &cronjob.GetError{Err: err}
			return results
		}
		plan.Replace[i] = kube.FromJob(read) // cronjob.Plan asks for the fresh copy
		results.Replace[i] = r.delete(ctx, j)
		if results.Replace[i] != nil {
			return results
		}
	}
	if plan.Create != nil {
		results.Created, results.CreateErr = r.create(ctx, cronJob, plan.Create)
	}
	return results
}

func (r *cronJobs) delete(ctx context.Context, j *job.Job) error {
	return r.Client.BatchV1().Jobs(j.Namespace).Delete(ctx, j.Name, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)})
}

// create creates j, and returns the stored Job. The fields that jobsim's type lacks are taken from the CronJob's
// template. If the name is taken, create returns ErrAlreadyExists, together with the existing Job if that can be read.
func (r *cronJobs) create(ctx context.Context, stored *batchv1.CronJob, j *job.Job) (*job.Job, error) {
	jobs := r.Client.BatchV1().Jobs(stored.Namespace)
	created, err := jobs.Create(ctx, kube.ToJob(j, &batchv1.Job{Spec: stored.Spec.JobTemplate.Spec}), metav1.CreateOptions{})
	switch {
	case apierrors.IsAlreadyExists(err):
		there, _ := jobs.Get(ctx, j.Name, metav1.GetOptions{}) // a failed read is handled below
		if there == nil || there.UID == "" {
			return nil, fmt.Errorf("%w: %w", cronjob.ErrAlreadyExists, err)
		}
		return kube.FromJob(there), fmt.Errorf("%w: %w", cronjob.ErrAlreadyExists, err)
	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return nil, fmt.Errorf("%w: %w", cronjob.ErrNamespaceTerminating, err)
	case err != nil:
		return nil, err
	}
	return kube.FromJob(created), nil
}
