package kubelet

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kubernetes/pkg/kubelet"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/pleg"
	kubepod "k8s.io/kubernetes/pkg/kubelet/pod"
	"k8s.io/kubernetes/pkg/kubelet/podcertificate"
	kubetypes "k8s.io/kubernetes/pkg/kubelet/types"
	"k8s.io/kubernetes/pkg/kubelet/util/queue"
	"k8s.io/utils/clock"
)

// loop has the kubelet work as on a node, with its own loops: it is notified of the pod by the API
// server, asks the container runtime once a second what has changed, tries again with its jitter,
// and reports when its status manager does.
func (n *node) loop(until time.Duration) {
	ctx, uid := context.Background(), n.api.get().UID
	updates, cache := make(chan kubetypes.PodUpdate, 1000), kubecontainer.NewCache()
	events := pleg.NewGenericPLEG(slowRuntime{n.runtime}, make(chan *pleg.PodLifecycleEvent, 1000),
		&pleg.RelistDuration{RelistPeriod: time.Second, RelistThreshold: 3 * time.Minute}, cache, clock.RealClock{})
	work := queue.NewBasicWorkQueue(clock.RealClock{})
	n.workers = newPodWorkers(n.Kubelet, n.events, work, resyncInterval, backOffPeriod, cache, n.allocations)
	for field, value := range map[string]any{
		"podWorkers": n.workers, "workQueue": work, "podCache": cache, "pleg": events,
		"podCertificateManager": &podcertificate.NoOpManager{},
		"containerDeletor":      &containerDeletor{worker: make(chan kubecontainer.ContainerID), containersToKeep: 1},
	} {
		set(n.Kubelet, field, value)
	}
	setNew(n.Kubelet, "nodeDeclaredFeaturesFramework")
	notify := func(op kubetypes.PodOperation, p *corev1.Pod) {
		updates <- kubetypes.PodUpdate{Op: op, Source: kubetypes.ApiserverSource, Pods: []*corev1.Pod{p}}
	}
	n.api.subscribe(notify)
	notify(kubetypes.ADD, n.api.get())
	n.statuses.Start(ctx)
	events.Start(ctx)
	go syncLoop(n.Kubelet, ctx, updates, handler{n.Kubelet})

	time.Sleep(until - time.Since(start))
	n.api.trace.end()
	n.api.subscribe(nil)
	close(updates)
	n.probes.end()
	close(n.probes.stop)
	time.Sleep(time.Minute) // the sync that goes on may wait for containers to stop
	cleanupPodUpdates(within(n.workers), uid)
	events.(*pleg.GenericPLEG).Stop()
	n.pods.stopped.Store(true)
	time.Sleep(time.Minute) // until the status manager looks at all pods
}

// slowRuntime takes a moment to list. A kubelet asks whether a list is newer than its latest sync, and in a
// bubble both would be of one instant.
type slowRuntime struct{ kubecontainer.Runtime }

// GetPods implements kubecontainer.Runtime.
func (r slowRuntime) GetPods(ctx context.Context, all bool) ([]*kubecontainer.Pod, error) {
	time.Sleep(time.Microsecond)
	return r.Runtime.GetPods(ctx, all)
}

// GetPod implements kubecontainer.Runtime.
func (r slowRuntime) GetPod(ctx context.Context, uid types.UID) (*kubecontainer.Pod, error) {
	time.Sleep(time.Nanosecond)
	return r.Runtime.GetPod(ctx, uid)
}

// handler is the kubelet without its housekeeping, which looks for what earlier pods have left.
type handler struct{ *kubelet.Kubelet }

// HandlePodCleanups implements kubelet.SyncHandler.
func (handler) HandlePodCleanups(context.Context) error { return nil }

// podManager ends the status manager, which has no other end, when it asks for the pods.
type podManager struct {
	kubepod.Manager
	stopped atomic.Bool
}

// GetUIDTranslations implements status.PodManager.
func (m *podManager) GetUIDTranslations() (map[kubetypes.ResolvedPodUID]kubetypes.MirrorPodUID, map[kubetypes.MirrorPodUID]kubetypes.ResolvedPodUID) {
	if m.stopped.Load() {
		runtime.Goexit()
	}
	return m.Manager.GetUIDTranslations()
}
