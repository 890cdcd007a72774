package kubelet

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/kubernetes/pkg/kubelet"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/pleg"
	kubepod "k8s.io/kubernetes/pkg/kubelet/pod"
	"k8s.io/kubernetes/pkg/kubelet/podcertificate"
	kubetypes "k8s.io/kubernetes/pkg/kubelet/types"
	"k8s.io/kubernetes/pkg/kubelet/util/queue"
	"k8s.io/utils/clock"
)

// loop runs the kubelet with its real loops until the given time. As on a real node, the kubelet
// receives pod updates from the API server, polls the container runtime once a second, retries with
// jitter, and sends statuses through its status manager.
func (n *node) loop(until time.Duration) {
	ctx := context.Background()
	uid := n.api.get().UID
	updates := make(chan kubetypes.PodUpdate, 1000)
	cache := kubecontainer.NewCache()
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
	go syncLoop(n.Kubelet, ctx, updates, handler{n.Kubelet, n.crashLoop})

	time.Sleep(until - time.Since(start))
	n.api.trace.end()
	n.api.subscribe(nil)
	close(updates)
	n.probes.end()
	close(n.probes.stop)
	time.Sleep(time.Minute) // a sync in progress may be waiting for containers to stop
	cleanupPodUpdates(pointerIn(n.workers), uid)
	events.(*pleg.GenericPLEG).Stop()
	n.pods.stopped.Store(true)
	time.Sleep(time.Minute) // the status manager exits on its next periodic sync
}

// slowRuntime wraps a container runtime and adds a tiny delay to listing pods. The delay is needed because the kubelet
// requires a listing to be newer than its last sync, and in a synctest bubble both would have the same timestamp.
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

// handler wraps the kubelet and reduces its housekeeping to the expiry of crash-loop back-offs.
type handler struct {
	*kubelet.Kubelet
	crashLoop *flowcontrol.Backoff
}

// HandlePodCleanups implements kubelet.SyncHandler.
func (h handler) HandlePodCleanups(context.Context) error {
	h.crashLoop.GC()
	return nil
}

// podManager wraps the kubelet's pod manager so that the test can end the status manager's goroutine, which has no
// other way to exit. Once stopped is set, the goroutine exits when it next calls GetUIDTranslations.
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
