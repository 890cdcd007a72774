// Package queue is an example Job queue in the style of Kueue. Users create
// suspended Jobs, and the queue resumes each Job when its turn comes. To make
// room for a Job with higher priority, the queue suspends a running Job.
package queue

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// Label marks a queued Job. Its value is the priority, a whole number.
const Label = "example.com/queue-priority"

// Queue lets a number of Jobs run at once.
type Queue struct {
	Client kubernetes.Interface
	Slots  int
	// Pool is the node selector for resumed Jobs.
	Pool map[string]string
}

// Run manages the queue until ctx is done.
func (q *Queue) Run(ctx context.Context) error {
	factory := informers.NewSharedInformerFactory(q.Client, 0)
	jobs := factory.Batch().V1().Jobs()
	changed := make(chan struct{}, 1)
	wake := func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	if _, err := jobs.Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(any) { wake() }, UpdateFunc: func(any, any) { wake() }, DeleteFunc: func(any) { wake() },
	}); err != nil {
		return err
	}
	factory.Start(ctx.Done())
	defer factory.Shutdown()
	factory.WaitForCacheSync(ctx.Done()) // a partial list would admit the wrong Job
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
		list, err := jobs.Lister().List(labels.Everything())
		if err != nil {
			return err
		}
		if err := q.admit(ctx, list); err != nil {
			utilruntime.HandleError(err)
			time.AfterFunc(time.Second, wake) // a failed write causes no event that would wake the queue
		}
	}
}

// admit sorts the queued Jobs by priority and age, and suspends all but the first q.Slots. It resumes those first Jobs
// as other Jobs stop running.
func (q *Queue) admit(ctx context.Context, all []*batchv1.Job) error {
	var queued []*batchv1.Job
	for _, j := range all {
		if _, ok := j.Labels[Label]; ok && !isFinished(j) {
			queued = append(queued, j)
		}
	}
	slices.SortFunc(queued, func(a, b *batchv1.Job) int {
		return cmp.Or(priority(b)-priority(a), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	first := min(q.Slots, len(queued))
	free := q.Slots
	for _, j := range queued {
		if !*j.Spec.Suspend || hasPods(j) {
			free--
		}
	}
	for i, j := range queued {
		var err error
		switch suspended := *j.Spec.Suspend; {
		case i >= first && !suspended:
			err = q.update(ctx, j, func(j *batchv1.Job) { j.Spec.Suspend = new(true) })
		case i < first && suspended && !hasPods(j) && free > 0:
			free--
			err = q.update(ctx, j, func(j *batchv1.Job) {
				j.Spec.Suspend = new(false)
				j.Spec.Template.Spec.NodeSelector = q.Pool
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// update edits j and saves it. It ignores Conflict and NotFound, because the write that caused them triggers a retry.
func (q *Queue) update(ctx context.Context, j *batchv1.Job, change func(*batchv1.Job)) error {
	j = j.DeepCopy()
	change(j)
	_, err := q.Client.BatchV1().Jobs(j.Namespace).Update(ctx, j, metav1.UpdateOptions{})
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

func priority(j *batchv1.Job) int {
	n, _ := strconv.Atoi(j.Labels[Label])
	return n
}

// hasPods reports whether the Job has active or terminating pods.
func hasPods(j *batchv1.Job) bool {
	return j.Status.Active > 0 || j.Status.Terminating != nil && *j.Status.Terminating > 0
}

func isFinished(j *batchv1.Job) bool {
	return slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
		return (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue
	})
}
