package kube

import (
	"context"
	"testing/synctest"

	"github.com/go-logr/logr"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/ttlafterfinished"
)

// startTTLController runs Kubernetes' ttlSecondsAfterFinished controller until stop is called. The controller
// runs after the other controllers are idle and before the garbage collector.
func (c *cluster) startTTLController(client *fake.Clientset) (stop func()) {
	ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), logr.Discard()))
	factory := informers.NewSharedInformerFactory(client, 0)
	controller := ttlafterfinished.New(ctx, factory.Batch().V1().Jobs(), client)
	c.turns.expired = gated(controller, "queue", workqueue.DefaultTypedControllerRateLimiter[string](), c.agenda)
	factory.Start(ctx.Done())
	synctest.Wait() // fill the caches first, so that the controller starts without delay
	return running(ctx, cancel, controller.Run, factory)
}
