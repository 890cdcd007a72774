// Package controller runs Jobs and CronJobs on a real API server by the decisions of
// packages job and cronjob: what these plan becomes calls of a clientset, and what
// informers show becomes their next observation.
//
// It takes the place of Kubernetes' own Job and CronJob controller, where these do not run:
// on the API server of envtest, say. Beside them it must not run, since both would make
// pods for the same Jobs, unless it is in charge of other ones ([Controller.ManagedBy]).
// Kubelets, garbage collection and the deletion after ttlSecondsAfterFinished are no part
// of it.
//
// # Caches that are behind
//
// An informer shows a write some time after it was made. A sync in between would create
// the same pods again. So, as upstream, a sync waits until the informers are at the latest
// version that was written for its Job, and counts the creations, deletions and removals of
// finalizers that it still expects to see.
package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	batchinformers "k8s.io/client-go/informers/batch/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/util/workqueue"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// Controller is a Job and a CronJob controller for the API server behind a clientset. Set
// Client; the other fields may stay zero. It keeps nothing from one run to the next, and
// must not be changed during one.
type Controller struct {
	// Client makes all calls.
	Client kubernetes.Interface
	// Jobs and CronJobs are the rules.
	Jobs     job.Controller
	CronJobs cronjob.Controller
	// JobReconciler replaces Jobs, for rules of one's own or to see each decision; nil
	// means Jobs itself, whose delays hold in either case. Several workers use it at once.
	JobReconciler job.Reconciler
	// ManagedBy is the spec.managedBy of the Jobs to look after; empty: those of the
	// built-in controller. With a name of its own the controller may run beside that.
	ManagedBy string
	// IgnoreManagedBy has the controller look after all Jobs, whatever their spec.managedBy,
	// as where Kubernetes' gate JobManagedBy is off.
	IgnoreManagedBy bool
	// Workers is how many Jobs, and how many CronJobs, are synced at once; below 1: 5, as
	// upstream.
	Workers int
	// InTurn has a sync make its calls one after the other, in an order that is always the same,
	// for tests. Otherwise all deletions are made at the same time, and so on, as upstream does.
	InTurn bool
	// NewQueue makes the work queues, as the option of that name does in controller-runtime;
	// nil: client-go's. The names are those of upstream: job, job_orphan_pod and cronjob.
	NewQueue func(name string, limiter workqueue.TypedRateLimiter[string]) workqueue.TypedRateLimitingInterface[string]
}

// minResyncPeriod is kube-controller-manager's --min-resync-period; the period is up to twice
// as long. A CronJob that met a name which was taken waits for it.
const minResyncPeriod = 12 * time.Hour

// Run runs both controllers, on informers of its own, until the context is done. With
// ManagedBy there is no CronJob controller: CronJobs have no such field.
func (c Controller) Run(ctx context.Context) error {
	if err := c.validate(); err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(c.Client, wait.Jitter(minResyncPeriod, 1))
	defer factory.Shutdown()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pods, jobs, cronJobs := factory.Core().V1().Pods(), factory.Batch().V1().Jobs(), factory.Batch().V1().CronJobs()
	parts := []func() error{func() error { return c.RunJobs(ctx, pods, jobs) }}
	pods.Informer()
	jobs.Informer()
	if c.ManagedBy == "" {
		cronJobs.Informer()
		parts = append(parts, func() error { return c.RunCronJobs(ctx, cronJobs, jobs) })
	}
	factory.Start(ctx.Done())
	ended := make(chan error, len(parts))
	for _, run := range parts {
		go func() {
			ended <- run()
			cancel() // one without the other is none
		}()
	}
	var errs []error
	for range parts {
		errs = append(errs, <-ended)
	}
	return errors.Join(errs...)
}

// validate returns all that is wrong with the fields.
func (c Controller) validate() error {
	if c.Client == nil {
		return errors.New("controller: Client: Required value")
	}
	var errs []error
	for _, err := range slices.Concat(c.Jobs.Validate(), c.CronJobs.Validate()) {
		errs = append(errs, fmt.Errorf("controller: %w", err))
	}
	return errors.Join(errs...)
}

// RunJobs runs the Job controller alone, until the context is done, on informers that the
// caller starts. They have every pod and Job that the controller is to look after.
func (c Controller) RunJobs(ctx context.Context, pods coreinformers.PodInformer, jobs batchinformers.JobInformer) error {
	if err := c.validate(); err != nil {
		return err
	}
	r, err := c.newJobs(pods, jobs)
	if err != nil {
		return err
	}
	stop := c.record(&r.events, "job-controller")
	defer stop()
	return c.run(ctx, []observed{
		{jobs.Informer(), changes(r.jobChanged)}, {pods.Informer(), changes(unlessSame(r.podChanged))},
	}, r.jobs, r.orphans)
}

// RunCronJobs is [Controller.RunJobs] for CronJobs.
func (c Controller) RunCronJobs(ctx context.Context, cronJobs batchinformers.CronJobInformer, jobs batchinformers.JobInformer) error {
	if err := c.validate(); err != nil {
		return err
	}
	r, err := c.newCronJobs(cronJobs, jobs)
	if err != nil {
		return err
	}
	stop := c.record(&r.events, "cronjob-controller")
	defer stop()
	return c.run(ctx, []observed{
		{cronJobs.Informer(), changes(r.cronJobChanged)}, {jobs.Informer(), changes(unlessSame(r.jobChanged))},
	}, r.cronJobs)
}

// observed is an informer and what is done about the changes that it shows.
type observed struct {
	informer cache.SharedIndexInformer
	handler  cache.ResourceEventHandler
}

// run serves the loops, to whose queues the handlers add.
func (c Controller) run(ctx context.Context, all []observed, loops ...*loop) error {
	var synced []cache.DoneChecker
	for _, o := range all {
		added, err := o.informer.AddEventHandler(o.handler)
		if err != nil {
			return err
		}
		defer func() { _ = o.informer.RemoveEventHandler(added) }()
		synced = append(synced, added.HasSyncedChecker())
	}
	if !cache.WaitFor(ctx, "", synced...) {
		for _, l := range loops {
			l.queue.ShutDown()
		}
		return nil
	}
	workers := c.Workers
	if workers < 1 {
		workers = 5
	}
	serve(ctx, workers, loops)
	return nil
}

// changes makes of f, which is given an object as it was and as it is, a handler. A
// new object was nil, and one that is gone is nil.
func changes[O interface {
	comparable
	metav1.Object
}](f func(was, is O)) cache.ResourceEventHandler {
	var none O
	return cache.ResourceEventHandlerFuncs{
		AddFunc:    func(o any) { f(none, o.(O)) },
		UpdateFunc: func(was, is any) { f(was.(O), is.(O)) },
		DeleteFunc: func(o any) {
			if unseen, ok := o.(cache.DeletedFinalStateUnknown); ok {
				o = unseen.Obj
			}
			if gone, ok := o.(O); ok {
				f(gone, none)
			}
		},
	}
}

// unlessSame leaves out resyncs: updates that change nothing.
func unlessSame[O interface {
	comparable
	metav1.Object
}](f func(was, is O)) func(was, is O) {
	var none O
	return func(was, is O) {
		if was == none || is == none || was.GetResourceVersion() != is.GetResourceVersion() {
			f(was, is)
		}
	}
}

// events records events on objects of the API server.
type events struct{ recorder record.EventRecorder }

func (e events) on(o runtime.Object, notes ...jobsim.EventNote) {
	for _, n := range notes {
		e.recorder.Event(o, string(n.Type), n.Reason, n.Message)
	}
}

// record begins to record events, until stop is called.
func (c Controller) record(e *events, component string) (stop func()) {
	b := record.NewBroadcaster()
	b.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: c.Client.CoreV1().Events("")})
	e.recorder = b.NewRecorder(scheme.Scheme, corev1.EventSource{Component: component})
	return b.Shutdown
}

// controllerIndex finds objects by the UID of their controller, and those that have none by
// their namespace.
const controllerIndex = "jobsim.dev/controller"

func withoutController(namespace string) string { return "none/" + namespace }

// indexed returns the cache of an informer, with the controllerIndex.
func indexed(i cache.SharedIndexInformer) (cache.Indexer, error) {
	if i.GetIndexer().GetIndexers()[controllerIndex] != nil {
		return i.GetIndexer(), nil
	}
	err := i.AddIndexers(cache.Indexers{controllerIndex: func(o any) ([]string, error) {
		m, ok := o.(metav1.Object)
		if !ok {
			return nil, fmt.Errorf("%T has no metadata", o)
		}
		if ref := metav1.GetControllerOfNoCopy(m); ref != nil {
			return []string{string(ref.UID)}, nil
		}
		return []string{withoutController(m.GetNamespace())}, nil
	}})
	return i.GetIndexer(), err
}

// keyOf is the key of an object in a queue and in a cache.
func keyOf(o metav1.Object) string { return cache.MetaObjectToName(o).String() }
