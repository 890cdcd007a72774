package kube

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
)

// podCalls serializes the pod API calls that the Job controller makes concurrently, one goroutine per pod. Creations
// run in completion index order. Patches and deletions run in the order that jobsim used, or else oldest pod first. Any
// order is valid, but the order decides which calls hit a quota or an injected failure, and which events are combined
// or dropped.
type podCalls struct {
	taskQueue *taskQueue
	now       func() time.Duration
	// pod looks up the newest pod with the given namespace and name. It returns the pod's ID, which is the same in
	// jobsim's run, and the number of pods created before it.
	pod func(key) (id scenario.Identity, age int)
	// like holds, by time, the pod API calls that jobsim made and that Kubernetes' controller has not yet repeated.
	like map[time.Duration][]scenario.PodCall

	mu      sync.Mutex
	blocked []blockedCall
}

// blockedCall is an API call that is blocked until podCalls.next releases it.
type blockedCall struct {
	call    scenario.Call
	index   int           // completion index of the pod to create
	pod     key           // pod to patch or delete
	proceed chan struct{} // closed when the call may proceed
}

// indexTrace stores the pod API calls from the log of jobsim's run in c.like, grouped by time. The log may be nil.
func (c *podCalls) indexTrace(other *scenario.Trace) {
	c.like = map[time.Duration][]scenario.PodCall{}
	if other == nil {
		return
	}
	for _, call := range other.PodCalls {
		c.like[call.At] = append(c.like[call.At], call)
	}
}

// block suspends the goroutine that makes the API call h until c.next lets the call proceed or ctx is done.
func (c *podCalls) block(ctx context.Context, h blockedCall) error {
	h.proceed = make(chan struct{})
	c.mu.Lock()
	c.blocked = append(c.blocked, h)
	c.mu.Unlock()
	c.taskQueue.alert()
	select {
	case <-h.proceed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// next lets one blocked API call proceed, and reports whether there was one. Call it only after all
// of the controller's concurrent calls have blocked.
func (c *podCalls) next() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.blocked) == 0 {
		return false
	}
	first := c.followed()
	if first < 0 {
		first = slices.Index(c.blocked, slices.MinFunc(c.blocked, c.compare))
	}
	close(c.blocked[first].proceed)
	c.blocked = slices.Delete(c.blocked, first, first+1)
	return true
}

// followed returns the index in c.blocked of the waiting API call that jobsim made first at the current time, or -1 if
// jobsim made none of them. It removes that call from c.like, the jobsim calls that are still to be repeated.
func (c *podCalls) followed() int {
	now := c.now()
	blocked := map[scenario.PodCall]int{}
	for i, h := range c.blocked {
		id, _ := c.pod(h.pod)
		blocked[scenario.PodCall{At: now, Call: h.call, Pod: id}] = i
	}
	for n, call := range c.like[now] {
		if i, ok := blocked[scenario.PodCall{At: now, Call: call.Call, Pod: call.Pod}]; ok {
			c.like[now] = slices.Delete(c.like[now], n, n+1)
			return i
		}
	}
	return -1
}

// asPatched sorts pods into the order in which jobsim patched them at this instant, with all other pods last. The
// order matters for orphaned pods, whose finalizers the Job controller removes one at a time.
func (c *podCalls) asPatched(pods []*corev1.Pod) {
	c.mu.Lock()
	defer c.mu.Unlock()
	calls := c.like[c.now()]
	place := func(p *corev1.Pod) int {
		id, _ := c.pod(keyOf(p))
		return slices.IndexFunc(calls, func(call scenario.PodCall) bool { return call.Call == scenario.PatchPod && call.Pod == id })
	}
	sortByPlace(pods, place)
}

// sortByPlace sorts pods by the position that place returns. Pods with position -1 go last.
func sortByPlace(pods []*corev1.Pod, place func(*corev1.Pod) int) {
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int {
		i, j := place(a), place(b)
		return cmp.Or(podrules.FalseFirst(i < 0, j < 0), cmp.Compare(i, j))
	})
}

// asClaimed reports whether jobsim's patch to adopt or release one of the pods failed at the current time. If so, it
// sorts the pods into the order in which jobsim patched them, so that the injected failure hits the same pod in
// Kubernetes. Losing the previous order is safe, because the failure ends the sync.
func (c *podCalls) asClaimed(pods []*corev1.Pod) (fails bool) {
	c.mu.Lock()
	fails = slices.ContainsFunc(c.like[c.now()], func(call scenario.PodCall) bool {
		return call.Claims && slices.ContainsFunc(pods, func(p *corev1.Pod) bool { id, _ := c.pod(keyOf(p)); return id == call.Pod })
	})
	c.mu.Unlock()
	if fails {
		c.asPatched(pods)
	}
	return fails
}

// compare orders blocked API calls by completion index, and then by the age of the pod, oldest first.
func (c *podCalls) compare(a, b blockedCall) int {
	_, ageA := c.pod(a.pod)
	_, ageB := c.pod(b.pod)
	return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(ageA, ageB))
}

// orderedClient is a client whose pod creations, patches and deletions are serialized by podCalls.
type orderedClient struct {
	kubernetes.Interface
	calls *podCalls
}

// CoreV1 implements kubernetes.Interface.
func (c orderedClient) CoreV1() typedcorev1.CoreV1Interface {
	return orderedCore{c.Interface.CoreV1(), c.calls}
}

type orderedCore struct {
	typedcorev1.CoreV1Interface
	calls *podCalls
}

// Pods implements typedcorev1.CoreV1Interface.
func (c orderedCore) Pods(namespace string) typedcorev1.PodInterface {
	return orderedPods{c.CoreV1Interface.Pods(namespace), namespace, c.calls}
}

type orderedPods struct {
	typedcorev1.PodInterface
	namespace string
	calls     *podCalls
}

// Create implements typedcorev1.PodInterface.
func (c orderedPods) Create(ctx context.Context, p *corev1.Pod, o metav1.CreateOptions) (*corev1.Pod, error) {
	err := c.calls.block(ctx, blockedCall{call: scenario.CreatePod, index: scenario.Index(p.Annotations)})
	if err != nil {
		return nil, err
	}
	return c.PodInterface.Create(ctx, p, o)
}

// Patch implements typedcorev1.PodInterface.
func (c orderedPods) Patch(ctx context.Context, name string, as types.PatchType, patch []byte, o metav1.PatchOptions, sub ...string) (*corev1.Pod, error) {
	err := c.calls.block(ctx, blockedCall{call: scenario.PatchPod, pod: key{Namespace: c.namespace, Name: name}})
	if err != nil {
		return nil, err
	}
	return c.PodInterface.Patch(ctx, name, as, patch, o, sub...)
}

// Delete implements typedcorev1.PodInterface.
func (c orderedPods) Delete(ctx context.Context, name string, o metav1.DeleteOptions) error {
	err := c.calls.block(ctx, blockedCall{call: scenario.RemovePod, pod: key{Namespace: c.namespace, Name: name}})
	if err != nil {
		return err
	}
	return c.PodInterface.Delete(ctx, name, o)
}
