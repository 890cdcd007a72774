package kubelet

import (
	"context"
	"reflect"
	"time"
	"unsafe" // also for go:linkname

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	"k8s.io/kubernetes/pkg/kubelet"
	"k8s.io/kubernetes/pkg/kubelet/allocation"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/eviction"
	"k8s.io/kubernetes/pkg/kubelet/lifecycle"
	"k8s.io/kubernetes/pkg/kubelet/status"
	kubetypes "k8s.io/kubernetes/pkg/kubelet/types"
	"k8s.io/kubernetes/pkg/kubelet/util/queue"
	"k8s.io/utils/clock"
)

// These declarations link to unexported functions of the upstream kubelet package. The compiler does
// not check their signatures, so they are valid only for the release in go.mod. TestLinks fails if that
// abortStops changes.

//go:linkname newPodWorkers k8s.io/kubernetes/pkg/kubelet.newPodWorkers
func newPodWorkers(podSyncer, record.EventRecorder, queue.WorkQueue, time.Duration, time.Duration, kubecontainer.ROCache, allocation.Manager) kubelet.PodWorkers

//go:linkname killPodNow k8s.io/kubernetes/pkg/kubelet.killPodNow
func killPodNow(context.Context, kubelet.PodWorkers, record.EventRecorder) eviction.KillPodFunc

//go:linkname generateAPIPodStatus k8s.io/kubernetes/pkg/kubelet.(*Kubelet).generateAPIPodStatus
func generateAPIPodStatus(*kubelet.Kubelet, context.Context, *corev1.Pod, *kubecontainer.PodStatus, bool) corev1.PodStatus

//go:linkname rejectPod k8s.io/kubernetes/pkg/kubelet.(*Kubelet).rejectPod
func rejectPod(kl *kubelet.Kubelet, ctx context.Context, p *corev1.Pod, reason, message string)

//go:linkname newActiveDeadlineHandler k8s.io/kubernetes/pkg/kubelet.newActiveDeadlineHandler
func newActiveDeadlineHandler(status.PodStatusProvider, record.EventRecorder, clock.Clock) (*deadlineHandler, error)

//go:linkname shouldEvict k8s.io/kubernetes/pkg/kubelet.(*activeDeadlineHandler).ShouldEvict
func shouldEvict(*deadlineHandler, *corev1.Pod) lifecycle.ShouldEvictResponse

//go:linkname shouldSync k8s.io/kubernetes/pkg/kubelet.(*activeDeadlineHandler).ShouldSync
func shouldSync(*deadlineHandler, *corev1.Pod) bool

// deadlineHandler is an opaque stand-in for the kubelet's unexported activeDeadlineHandler type.
type deadlineHandler struct{ _ [64]byte }

// ShouldEvict reports whether the deadline of the pod has passed.
func (h *deadlineHandler) ShouldEvict(p *corev1.Pod) lifecycle.ShouldEvictResponse {
	return shouldEvict(h, p)
}

// ShouldSync reports whether the kubelet's sync loop should sync the pod because its deadline has passed.
func (h *deadlineHandler) ShouldSync(p *corev1.Pod) bool { return shouldSync(h, p) }

//go:linkname newRuntimeState k8s.io/kubernetes/pkg/kubelet.newRuntimeState
func newRuntimeState(time.Duration) *runtimeState

//go:linkname setNetworkState k8s.io/kubernetes/pkg/kubelet.(*runtimeState).setNetworkState
func setNetworkState(*runtimeState, error)

//go:linkname setRuntimeSync k8s.io/kubernetes/pkg/kubelet.(*runtimeState).setRuntimeSync
func setRuntimeSync(*runtimeState, time.Time)

//go:linkname syncLoop k8s.io/kubernetes/pkg/kubelet.(*Kubelet).syncLoop
func syncLoop(*kubelet.Kubelet, context.Context, <-chan kubetypes.PodUpdate, kubelet.SyncHandler)

// containerDeletor has the same layout as the kubelet's unexported podContainerDeletor type.
type containerDeletor struct {
	worker           chan<- kubecontainer.ContainerID
	containersToKeep int
}

// runtimeState is an opaque stand-in for the kubelet's unexported runtimeState type.
type runtimeState struct{ _ [64]byte }

// podSyncer is a copy of the kubelet's unexported podSyncer interface.
type podSyncer interface {
	SyncPod(context.Context, kubetypes.SyncPodType, *corev1.Pod, *corev1.Pod, *kubecontainer.PodStatus) (bool, func(), error)
	SyncTerminatingPod(context.Context, *corev1.Pod, *kubecontainer.PodStatus, *int64, func(*corev1.PodStatus)) error
	SyncTerminatingRuntimePod(context.Context, *kubecontainer.Pod) error
	SyncTerminatedPod(context.Context, *corev1.Pod, *kubecontainer.PodStatus) error
}

// set sets the named field of the kubelet, even if the field is unexported.
func set(kl *kubelet.Kubelet, field string, value any) {
	f := reflect.ValueOf(kl).Elem().FieldByName(field)
	f = reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Pointer && f.Kind() == reflect.Pointer {
		v = reflect.NewAt(f.Type().Elem(), v.UnsafePointer())
	}
	f.Set(v)
}

// setNew points the named pointer field of the kubelet at a new zero value.
func setNew(kl *kubelet.Kubelet, field string) {
	f := reflect.ValueOf(kl).Elem().FieldByName(field)
	reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem().Set(reflect.New(f.Type().Elem()))
}

//go:linkname syncBatch k8s.io/kubernetes/pkg/kubelet/status.(*manager).syncBatch
func syncBatch(manager unsafe.Pointer, ctx context.Context, all bool) int

//go:linkname cleanupPodUpdates k8s.io/kubernetes/pkg/kubelet.(*podWorkers).cleanupPodUpdates
func cleanupPodUpdates(workers unsafe.Pointer, uid types.UID)

// pointerIn returns the pointer stored in the interface value v. The result serves as the receiver when a method of an
// unexported kubelet type is called through go:linkname.
func pointerIn(v any) unsafe.Pointer { return reflect.ValueOf(v).UnsafePointer() }
