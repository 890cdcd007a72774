package kube

import (
	"context"
	"testing/synctest"

	"github.com/go-logr/logr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
	jobcontroller "k8s.io/kubernetes/pkg/controller/job"

	"github.com/jobsim/jobsim/internal/conformance/quiet"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

func init() {
	// Discard the API errors that the controller reports to these handlers. It still retries them.
	utilruntime.ErrorHandlers = nil
	quiet.Queues()
}

// startController runs Kubernetes' Job controller until stop is called. A restarted controller begins with
// empty caches and queues.
func startController(client *fake.Clientset, t *dispatcher, c *choices, order *podCalls) (stop func()) {
	ctx, cancel := silentContext()
	jobs := informers.NewSharedInformerFactory(client, 0)
	pods := informers.NewSharedInformerFactory(client, 0)
	var caller kubernetes.Interface = orderedClient{Interface: client, calls: order}
	if c.free {
		caller = client
	}
	controller, err := jobcontroller.NewController(ctx, caller,
		podInformer{PodInformer: pods.Core().V1().Pods(), choices: c, calls: order}, jobInformer{jobs.Batch().V1().Jobs()}, nil, nil)
	must(err)
	t.jobs = replaceQueue(controller, "queue", workqueue.NewTypedItemExponentialFailureRateLimiter[string](
		jobcontroller.DefaultJobApiBackOff, jobcontroller.MaxJobApiBackOff), t.cluster.taskQueue)
	t.orphans = replaceQueue(controller, "orphanQueue", workqueue.NewTypedItemExponentialFailureRateLimiter[orphanKey](
		jobcontroller.DefaultJobApiBackOff, jobcontroller.MaxJobApiBackOff), t.cluster.taskQueue)
	t.jobs.delays.isBefore = t.isBefore(scenario.SyncJob)
	jobs.Start(ctx.Done())
	synctest.Wait() // fill the Job cache first, so that each pod's Job is known when the pod is listed
	pods.Start(ctx.Done())
	synctest.Wait() // fill the caches first, so that the controller starts without delay
	return running(ctx, cancel, controller.Run, jobs, pods)
}

// silentContext returns a context for a controller, with a logger that discards all output.
func silentContext() (context.Context, context.CancelFunc) {
	return context.WithCancel(klog.NewContext(context.Background(), logr.Discard()))
}

// running calls run(ctx, 1), a controller's Run method with one worker, in a new goroutine. The returned function
// cancels the controller's context, waits for the goroutine to end, and shuts down the given informer factories.
func running(ctx context.Context, cancel context.CancelFunc, run func(context.Context, int), caches ...informers.SharedInformerFactory) (stop func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		run(ctx, 1)
	}()
	return func() {
		cancel()
		<-done
		for _, cache := range caches {
			cache.Shutdown()
		}
	}
}
