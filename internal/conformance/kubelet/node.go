package kubelet

import (
	"context"
	"os"
	"time"

	cadvisorapi "github.com/google/cadvisor/lib/model"
	"go.opentelemetry.io/otel/trace/noop"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/flowcontrol"
	critesting "k8s.io/cri-api/pkg/apis/testing"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/kubelet"
	"k8s.io/kubernetes/pkg/kubelet/allocation"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	"k8s.io/kubernetes/pkg/kubelet/config"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	containertesting "k8s.io/kubernetes/pkg/kubelet/container/testing"
	"k8s.io/kubernetes/pkg/kubelet/kuberuntime"
	"k8s.io/kubernetes/pkg/kubelet/lifecycle"
	"k8s.io/kubernetes/pkg/kubelet/logs"
	kubepod "k8s.io/kubernetes/pkg/kubelet/pod"
	"k8s.io/kubernetes/pkg/kubelet/prober"
	proberesults "k8s.io/kubernetes/pkg/kubelet/prober/results"
	"k8s.io/kubernetes/pkg/kubelet/runtimeclass"
	"k8s.io/kubernetes/pkg/kubelet/status"
	"k8s.io/kubernetes/pkg/kubelet/userns"
	"k8s.io/kubernetes/pkg/kubelet/util"
	"k8s.io/kubernetes/pkg/kubelet/volumemanager"
	"k8s.io/utils/clock"
)

// node is a Kubernetes kubelet with one pod. Its pod workers, sync code, status manager and runtime
// manager are real. Like jobsim's kubelet, it syncs as soon as a container changes instead of polling
// once a second, and it retries exactly when a back-off ends.
type node struct {
	*kubelet.Kubelet
	uid      types.UID // of the pod
	api      *apiServer
	scenario *Scenario
	attempts *attempts
	wake     chan struct{} // signals that the pod needs a sync
	synced   chan struct{} // signals that a sync has ended, so there may be a status to send

	events      *recorder
	statuses    status.Manager
	pods        *podManager
	allocations allocation.Manager
	runtime     kuberuntime.KubeGenericRuntime
	workers     kubelet.PodWorkers
	probes      *probes
	crashLoop   *flowcontrol.Backoff
	imagePulls  *flowcontrol.Backoff
}

// These are the values that NewMainKubelet uses (upstream: kubelet.go).
const (
	minBackOff     = 10 * time.Second
	maxBackOff     = 300 * time.Second
	crashLoopReset = 600 * time.Second
	backOffPeriod  = 10 * time.Second
	resyncInterval = time.Minute
)

// machine holds the node state that survives a kubelet restart.
type machine struct {
	attempts   *attempts
	containers *containers
	images     *images
}

func newMachine(s *Scenario) *machine {
	tried := &attempts{scenario: s, all: make([]attempt, len(s.Containers))}
	return &machine{tried, newContainers(s, tried), &images{critesting.NewFakeImageService(), s, tried}}
}

func newNode(ctx context.Context, m *machine, api *apiServer, dir string) (*node, error) {
	logger := klog.FromContext(ctx)
	s := m.attempts.scenario
	n := &node{
		Kubelet: &kubelet.Kubelet{}, uid: api.get().UID, api: api, scenario: s, wake: make(chan struct{}, 1), synced: make(chan struct{}, 1),
		attempts:   m.attempts,
		pods:       &podManager{Manager: kubepod.NewBasicPodManager()},
		crashLoop:  flowcontrol.NewBackOff(minBackOff, maxBackOff),
		imagePulls: flowcontrol.NewBackOff(minBackOff, maxBackOff),
	}
	n.crashLoop.HasExpiredFunc = func(now, updated time.Time, _ time.Duration) bool { return now.Sub(updated) > crashLoopReset }
	events := &recorder{trace: api.trace, gone: make(chan struct{})}
	n.events = events
	latency := util.NewPodStartupLatencyTracker()
	n.statuses = status.NewManager(api.client, n.pods, n, latency)
	n.pods.SetPods([]*corev1.Pod{api.get()})
	sources := config.NewSourcesReady(func(sets.Set[string]) bool { return true })
	n.allocations = allocation.NewInMemoryManager(logger, n.statuses, nil, nil, n.pods.GetPodByUID, sources, events)
	n.workers = newPodWorkers(n, events, workQueue{n.synced}, resyncInterval, backOffPeriod, n, n.allocations)
	manager := cm.NewFakeContainerManager(logger)
	live := proberesults.NewManager()
	ready := proberesults.NewManager()
	started := proberesults.NewManager()
	m.containers.changed = n.requestSync
	n.probes = &probes{containers: m.containers, live: live, ready: ready, started: started, stop: make(chan struct{})}
	n.probes.Manager = prober.NewManager(&probedStatuses{Manager: n.statuses, probes: n.probes}, live, ready, started, n.probes, events)
	n.probes.began = time.Now().Add(-longRun)
	n.probes.start = startOf(n.probes.Manager)
	*n.probes.start = n.probes.began

	var err error
	n.runtime, _, err = kuberuntime.NewKubeGenericRuntimeManager(ctx, kubecontainer.FilterEventRecorder(events), live, ready, started, dir, dir,
		&cadvisorapi.MachineInfo{}, n.workers, 110, &containertesting.FakeOS{},
		&configuration{scenario: s, attempts: n.attempts}, nil, n.imagePulls, false, nil, 0, 0, "NeverVerify", nil, "", "", nil,
		false, metav1.Duration{}, nil,
		connection{containers: m.containers, events: events}, m.images,
		manager, logs.NewStubContainerLogManager(), runtimeclass.NewManager(api.client), false, "",
		func() corev1.ResourceList { return nil }, nil, "", latency, noop.NewTracerProvider(), nil, nil, latency)
	if err != nil {
		return nil, err
	}
	deadlines, err := newActiveDeadlineHandler(n.statuses, events, clock.RealClock{})
	if err != nil {
		return nil, err
	}
	network := newRuntimeState(time.Minute)
	setNetworkState(network, nil)
	setRuntimeSync(network, time.Now().AddDate(1, 0, 0)) // the runtime health check never runs, so keep its result fresh
	for field, value := range map[string]any{
		"tracer": noop.NewTracerProvider().Tracer(""), "clock": clock.RealClock{}, "rootDirectory": dir,
		"statusManager": n.statuses, "podManager": n.pods, "podWorkers": n.workers, "containerRuntime": n.runtime,
		"containerManager": manager, "allocationManager": n.allocations, "recorder": events, "runtimeState": network,
		"reasonCache": kubelet.NewReasonCache(), "crashLoopBackOff": n.crashLoop,
		"probeManager":    n.probes,
		"livenessManager": live, "readinessManager": ready, "startupManager": started, "sourcesReady": sources,
		"usernsManager":   &userns.UsernsManager{},
		"volumeManager":   volumemanager.NewFakeVolumeManager(nil, 0, nil, false),
		"PodSyncHandlers": lifecycle.PodSyncHandlers{deadlines}, "PodSyncLoopHandlers": lifecycle.PodSyncLoopHandlers{deadlines},
	} {
		set(n.Kubelet, field, value)
	}
	return n, nil
}

// requestSync requests a sync of the pod.
func (n *node) requestSync() { signal(n.wake) }

// Get returns the pod's current status from the container runtime. It replaces the kubelet's status cache.
func (n *node) Get(uid types.UID) (*kubecontainer.PodStatus, error) {
	if n.events.isGone() {
		return nil, errGone
	}
	ctx := context.Background()
	running, err := n.runtime.GetPod(ctx, uid)
	if err != nil {
		running = &kubecontainer.Pod{ID: uid}
	}
	return n.runtime.GetPodStatus(ctx, running)
}

// GetNewerThan calls Get, whose result is always current.
func (n *node) GetNewerThan(uid types.UID, _ time.Time) (*kubecontainer.PodStatus, error) {
	return n.Get(uid)
}

// temporary creates a directory for a kubelet. It prefers an in-memory file system, because the kubelet
// waits for each file to reach the disk.
func temporary() (string, error) {
	if dir, err := os.MkdirTemp("/dev/shm", "kubelet"); err == nil {
		return dir, nil
	}
	return os.MkdirTemp("", "kubelet")
}
