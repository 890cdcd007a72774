package kube

import (
	"testing/synctest"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/kubernetes/pkg/controller/ttlafterfinished"
)

// startTTLController runs Kubernetes' ttlSecondsAfterFinished controller until stop is called. The controller
// runs after the other controllers are idle and before the garbage collector.
func (c *cluster) startTTLController(client *fake.Clientset) (stop func()) {
	ctx, cancel := silentContext()
	factory := informers.NewSharedInformerFactory(client, 0)
	controller := ttlafterfinished.New(ctx, factory.Batch().V1().Jobs(), client)
	c.dispatcher.expired = replaceQueue(controller, "queue", workqueue.DefaultTypedControllerRateLimiter[string](), c.taskQueue)
	factory.Start(ctx.Done())
	synctest.Wait() // fill the caches first, so that the controller starts without delay
	return running(ctx, cancel, controller.Run, factory)
}
