package fakeclient_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

// running returns a cluster with a running Job, whose pod takes 20 s to stop.
func running(t *testing.T) (*kube.Cluster, client.Client, *corev1.Pod) {
	t.Helper()
	j := newJob("pi")
	j.Spec.Template.Spec.Containers[0].Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 20}}}
	k, c := start(t, j)
	require.NoError(t, k.RunFor(time.Second))
	return k, c, &podsOf(t, c)[0]
}

// bare returns a fake client that uses the cluster's tracker without the interceptor of NewClientBuilder.
func bare(k *kube.Cluster) client.Client {
	return fake.NewClientBuilder().WithObjectTracker(k.Tracker()).Build()
}

func label(value string) client.Patch {
	return client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"labels":{"patched":%q}}}`, value))
}

func TestWritesToATerminatingPod(t *testing.T) {
	k, c, p := running(t)
	require.NoError(t, c.Delete(t.Context(), p))
	require.NoError(t, k.RunFor(3*time.Second))
	p = read(t, c, p)
	require.Empty(t, p.Finalizers)
	p.Labels["updated"] = "yes"
	assert.ErrorContains(t, bare(k).Update(t.Context(), p.DeepCopy()), "use fakeclient.NewClientBuilder")
	require.NoError(t, c.Update(t.Context(), p))
	require.NoError(t, c.Patch(t.Context(), p, label("yes")))
	p.Status.Message = "updated"
	require.NoError(t, c.Status().Update(t.Context(), p))
	before := p.DeepCopy()
	p.Status.Reason = "Patched"
	require.NoError(t, c.Status().Patch(t.Context(), p, client.MergeFrom(before)))
	p = read(t, c, p)
	assert.Equal(t, []string{"yes", "yes", "updated", "Patched"}, []string{p.Labels["updated"], p.Labels["patched"], p.Status.Message, p.Status.Reason})
}

func TestJobsOfOtherGoTypes(t *testing.T) {
	j := newJob("pi")
	j.APIVersion, j.Kind = "batch/v1", "Job"
	for i := range 2 {
		k, c := start(t)
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(j)
		require.NoError(t, err)
		whole := &unstructured.Unstructured{Object: content}
		require.NoError(t, c.Create(t.Context(), whole))
		assert.NotEmpty(t, whole.GetUID())
		for _, value := range []string{"a", "b"} {
			whole.SetLabels(map[string]string{"app": value})
			require.NoError(t, c.Update(t.Context(), whole))
		}
		partial := &metav1.PartialObjectMetadata{TypeMeta: j.TypeMeta, ObjectMeta: j.ObjectMeta}
		require.NoError(t, c.Patch(t.Context(), partial, label("yes")))
		assert.Equal(t, map[string]string{"app": "b", "patched": "yes"}, partial.Labels)
		assert.True(t, apierrors.IsBadRequest(c.Update(t.Context(), partial)))
		require.NoError(t, k.Run())
		require.NoError(t, c.Delete(t.Context(), []client.Object{whole, partial}[i], client.PropagationPolicy(metav1.DeletePropagationBackground)))
		require.NoError(t, k.RunFor(time.Minute))
		assert.Empty(t, podsOf(t, c))
	}
}

// hasty is a clock that advances by five seconds whenever it is read, and whose timers never fire.
type hasty struct{ readings atomic.Int64 }

func (h *hasty) Now() time.Time                     { return time.Unix(5*h.readings.Add(1), 0) }
func (*hasty) After(time.Duration) <-chan time.Time { return nil }

// A patch conflicts only if it includes a resourceVersion, even while the Job keeps changing.
func TestPatchWhileTimePasses(t *testing.T) {
	j := newJob("pi")
	j.Spec.Completions = new(int32(1000))
	k, c := start(t, j)
	stale := j.DeepCopy()
	defer k.Follow(new(hasty))()
	for range 30 {
		_, err := k.Clientset().BatchV1().Jobs("default").Patch(t.Context(), "pi", types.MergePatchType, []byte(`{"spec":{"parallelism":2}}`), metav1.PatchOptions{})
		assert.NoError(t, err)
		assert.NoError(t, c.Patch(t.Context(), j, label("yes")))
	}
	err := c.Patch(t.Context(), stale, client.MergeFromWithOptions(stale, client.MergeFromWithOptimisticLock{}))
	assert.True(t, apierrors.IsConflict(err), "%v", err)
}

// An eviction through any client has the same effect as EvictByAPI.
func TestEviction(t *testing.T) {
	k, c, p := running(t)
	require.NoError(t, k.Do(func(c *sim.Cluster) error { return c.EvictByAPI(p.Namespace, p.Name) }))
	want, eviction := read(t, c, p), &policyv1.Eviction{ObjectMeta: p.ObjectMeta}
	for name, evict := range map[string]func() error{
		"builder":   func() error { return c.SubResource("eviction").Create(t.Context(), p, &policyv1.Eviction{}) },
		"tracker":   func() error { return bare(k).SubResource("eviction").Create(t.Context(), p, eviction) },
		"client-go": func() error { return k.Clientset().CoreV1().Pods("default").EvictV1(t.Context(), eviction) },
	} {
		k, c, p = running(t)
		require.NoError(t, evict(), name)
		assert.Equal(t, want, read(t, c, p), name)
	}
}

func TestEvictionOptions(t *testing.T) {
	_, c, p := running(t)
	evict := func(o *metav1.DeleteOptions, opts ...client.SubResourceCreateOption) error {
		return c.SubResource("eviction").Create(t.Context(), p, &policyv1.Eviction{DeleteOptions: o}, opts...)
	}
	assert.True(t, apierrors.IsConflict(evict(metav1.NewPreconditionDeleteOptions("other"))))
	require.NoError(t, evict(nil, client.DryRunAll))
	assert.Equal(t, p, read(t, c, p))
	require.NoError(t, evict(metav1.NewDeleteOptions(90)))
	assert.Equal(t, new(int64(90)), read(t, c, p).DeletionGracePeriodSeconds)
}

func TestASecondDeletionKeepsFinalizers(t *testing.T) {
	j := newJob("pi")
	j.Finalizers, j.DeletionTimestamp = []string{"example.com/mine"}, new(metav1.Now())
	k, c := start(t, j)
	jobs := batchv1.SchemeGroupVersion.WithResource("jobs")
	require.NoError(t, k.Tracker().Delete(jobs, "default", "pi"))
	require.NoError(t, k.Tracker().Delete(jobs, "default", "pi", metav1.DeleteOptions{}))
	assert.Contains(t, read(t, c, j).Finalizers, "example.com/mine")
	require.NoError(t, c.Patch(t.Context(), j, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
	assert.True(t, apierrors.IsNotFound(c.Get(t.Context(), client.ObjectKeyFromObject(j), j)))
}
