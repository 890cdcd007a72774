// Package controller runs Job and CronJob controllers against a real API
// server. It watches objects with informers, decides with the logic of packages
// job and cronjob, and applies the decisions through a clientset.
//
// Use it with an API server that has no controllers, such as envtest's:
//
//	err := controller.Controller{Client: clientset}.Run(ctx)
//
// Do not run it alongside kube-controller-manager unless [Controller.ManagedBy]
// is set, because both would create pods for the same Jobs. The package does
// not run pods, collect garbage or enforce ttlSecondsAfterFinished. To run the
// pods, use kube.Kubelet.
//
// # Stale caches
//
// An informer sees a write only after a delay, and a sync during that delay
// would create the same pods again. The controller prevents this as Kubernetes
// does. A sync waits until the informers have caught up with the last write for
// its Job. The controller also tracks the pod creations, pod deletions and
// finalizer removals that it has requested but not yet observed.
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

// Controller runs a Job controller and a CronJob controller against an API
// server. Only Client is required. A Controller keeps no state between runs and
// must not be modified while it runs.
type Controller struct {
	// Client is used for all API requests.
	Client kubernetes.Interface
	// Jobs and CronJobs configure the Job controller and the CronJob
	// controller. Their zero values use the Kubernetes defaults.
	Jobs     job.Controller
	CronJobs cronjob.Controller
	// JobReconciler, if not nil, replaces the Job controller's logic. Use it to
	// change or observe the controller's decisions. The sync and retry delays
	// still come from [Controller.Jobs]. JobReconciler must be safe for
	// concurrent use.
	JobReconciler job.Reconciler
	// ManagedBy restricts the controller to Jobs with this spec.managedBy, so
	// that it can run alongside the built-in controller. If it is empty, the
	// controller manages the Jobs that the built-in controller would.
	ManagedBy string
	// IgnoreManagedBy makes the controller manage all Jobs regardless of
	// spec.managedBy, as Kubernetes does when the JobManagedBy feature gate is
	// off.
	IgnoreManagedBy bool
	// Workers is the number of concurrent syncs in the Job controller, and
	// separately in the CronJob controller. If it is less than 1, the
	// Kubernetes default of 5 is used.
	Workers int
	// InTurn makes each sync send its API requests one at a time in a fixed
	// order, which is useful in tests. By default, similar requests such as pod
	// deletions are sent concurrently, as in Kubernetes.
	InTurn bool
	// NewQueue creates the work queues, like the controller-runtime option of
	// the same name. If it is nil, client-go's rate-limiting queue is used. The
	// queues are named "job", "job_orphan_pod" and "cronjob", as in Kubernetes.
	NewQueue func(name string, limiter workqueue.TypedRateLimiter[string]) workqueue.TypedRateLimitingInterface[string]
}

// minResyncPeriod is the default of kube-controller-manager's --min-resync-period. The informers resync after one to
// two times this period. Resyncs are needed because nothing else retries a CronJob whose next Job's name is taken.
const minResyncPeriod = 12 * time.Hour

// Run starts its own informers and runs the Job and CronJob controllers until
// ctx is done. If ManagedBy is set, it runs only the Job controller, because
// CronJobs have no managedBy field.
func (c Controller) Run(ctx context.Context) error {
	if err := c.validate(); err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(c.Client, wait.Jitter(minResyncPeriod, 1))
	defer factory.Shutdown()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pods := factory.Core().V1().Pods()
	jobs := factory.Batch().V1().Jobs()
	cronJobs := factory.Batch().V1().CronJobs()
	parts := []func() error{func() error { return c.RunJobs(ctx, pods, jobs) }}
	pods.Informer()
	jobs.Informer()
	if c.ManagedBy == "" {
		cronJobs.Informer()
		parts = append(parts, func() error { return c.RunCronJobs(ctx, cronJobs, jobs) })
	}
	factory.Start(ctx.Done())
	errs := each(false, parts, func(run func() error) error {
		defer cancel() // if one controller stops, stop the other too
		return run()
	})
	return errors.Join(errs...)
}

// validate returns an error that lists every invalid field of c.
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

// RunJobs runs only the Job controller until ctx is done. The caller must start
// the informers, which must cover every Job and pod that the controller should
// manage.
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
		{jobs.Informer(), changes(r.jobChanged)}, {pods.Informer(), changes(skipResyncs(r.podChanged))},
	}, r.jobs, r.orphans)
}

// RunCronJobs runs only the CronJob controller until ctx is done. The caller
// must start the informers, which must cover every CronJob and Job that the
// controller should manage.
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
		{cronJobs.Informer(), changes(r.cronJobChanged)}, {jobs.Informer(), changes(skipResyncs(r.jobChanged))},
	}, r.cronJobs)
}

// observed pairs an informer with the handler for its events.
type observed struct {
	informer cache.SharedIndexInformer
	handler  cache.ResourceEventHandler
}

// run registers the event handlers, waits for the informers' caches to sync, and then processes each loop's work queue
// until ctx is done.
func (c Controller) run(ctx context.Context, all []observed, loops ...*loop) error {
	var synced []cache.ResourceEventHandlerRegistration
	for _, o := range all {
		added, err := o.informer.AddEventHandler(o.handler)
		if err != nil {
			return err
		}
		defer func() { _ = o.informer.RemoveEventHandler(added) }()
		synced = append(synced, added)
	}
	if !waitForSync(ctx, synced) {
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

// changes returns an event handler that calls f with the old and the new state of an object. The
// old state is nil for an added object, and the new state is nil for a deleted object.
func changes[O interface {
	comparable
	metav1.Object
}](f func(old, current O)) cache.ResourceEventHandler {
	var none O
	return cache.ResourceEventHandlerFuncs{
		AddFunc:    func(o any) { f(none, o.(O)) },
		UpdateFunc: func(old, current any) { f(old.(O), current.(O)) },
		DeleteFunc: func(o any) {
			if tombstone, ok := o.(cache.DeletedFinalStateUnknown); ok {
				o = tombstone.Obj
			}
			if gone, ok := o.(O); ok {
				f(gone, none)
			}
		},
	}
}

// skipResyncs wraps f so that it skips resyncs, which are updates with an unchanged resourceVersion.
func skipResyncs[O interface {
	comparable
	metav1.Object
}](f func(old, current O)) func(old, current O) {
	var none O
	return func(old, current O) {
		isAddOrDelete := old == none || current == none
		if isAddOrDelete || old.GetResourceVersion() != current.GetResourceVersion() {
			f(old, current)
		}
	}
}

// events records Kubernetes Events about objects, by sending them to the API server.
type events struct{ recorder record.EventRecorder }

func (e events) on(o runtime.Object, notes ...jobsim.EventNote) {
	for _, n := range notes {
		e.recorder.Event(o, string(n.Type), n.Reason, n.Message)
	}
}

// record sets e.recorder to send Events to the API server, with component as their source, until stop is called.
func (c Controller) record(e *events, component string) (stop func()) {
	b := record.NewBroadcaster()
	b.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: c.Client.CoreV1().Events("")})
	e.recorder = b.NewRecorder(scheme.Scheme, corev1.EventSource{Component: component})
	return b.Shutdown
}

// controllerIndex names the index of objects by the UID of their controller. Objects without a
// controller are indexed by namespace.
const controllerIndex = "jobsim.dev/controller"

func withoutController(namespace string) string { return "none/" + namespace }

// indexed returns the informer's cache, after adding controllerIndex to it if necessary.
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

// keyOf returns the namespace/name key under which queues and caches hold o.
func keyOf(o metav1.Object) string { return cache.MetaObjectToName(o).String() }
