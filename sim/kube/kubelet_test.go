package kube_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// server returns a fake API server without nodes. It is backed by client-go's tracker, so deletions
// take effect at once. Unlike fake.NewClientset, it does not track managed fields, which is slow.
func server(objects ...kruntime.Object) *fake.Clientset {
	stored := clienttesting.NewObjectTracker(scheme.Scheme, scheme.Codecs.UniversalDecoder())
	for _, o := range objects {
		if err := stored.Add(o); err != nil {
			panic(err)
		}
	}
	c := &fake.Clientset{}
	c.AddReactor("create", "pods", func(a clienttesting.Action) (bool, kruntime.Object, error) {
		if a.GetSubresource() != "binding" {
			return false, nil, nil
		}
		b := a.(clienttesting.CreateAction).GetObject().(*corev1.Binding)
		o, err := stored.Get(a.GetResource(), b.Namespace, b.Name)
		if err != nil {
			return true, nil, err
		}
		p := o.(*corev1.Pod)
		p.Spec.NodeName = b.Target.Name
		return true, b, stored.Update(a.GetResource(), p, b.Namespace)
	})
	c.AddReactor("*", "*", clienttesting.ObjectReaction(stored))
	c.AddWatchReactor("*", func(a clienttesting.Action) (bool, watch.Interface, error) {
		// The options make the watch start where the list ended, so that no change is lost.
		w, err := stored.Watch(a.GetResource(), a.GetNamespace(), a.(clienttesting.WatchActionImpl).ListOptions)
		return true, w, err
	})
	return c
}

func piPod() *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "pi", Namespace: "default", UID: "pi-1"},
		Spec:       corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{Name: "pi", Image: "perl:5.34"}}},
	}
}

// start runs a Kubelet until the test ends.
func start(t *testing.T, c *fake.Clientset, cfg sim.Config) {
	t.Helper()
	go func() { assert.NoError(t, kube.Kubelet{Client: c, Config: cfg}.Run(t.Context())) }()
	synctest.Wait()
}

func get(t *testing.T, c *fake.Clientset) *corev1.Pod {
	t.Helper()
	p, err := c.CoreV1().Pods("default").Get(t.Context(), "pi", metav1.GetOptions{})
	require.NoError(t, err)
	return p
}

// The Kubelet keeps the parts of a pod's status that other clients wrote, because a
// podFailurePolicy checks the DisruptionTarget condition after the pod has failed.
func TestKubeletKeepsWhatOthersWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := server(piPod())
		start(t, c, sim.Config{Workload: workload.After(time.Minute, workload.Fail())})
		time.Sleep(10 * time.Second)
		p := get(t, c)
		require.Equal(t, corev1.PodRunning, p.Status.Phase)
		disrupted := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "EvictionByEvictionAPI"}
		p.Status.Conditions = append(p.Status.Conditions, disrupted)
		claims := []corev1.PodResourceClaimStatus{{Name: "gpu", ResourceClaimName: new("gpu-1")}}
		p.Status.ResourceClaimStatuses = claims
		_, err := c.CoreV1().Pods("default").UpdateStatus(t.Context(), p, metav1.UpdateOptions{})
		require.NoError(t, err)
		time.Sleep(time.Minute)
		p = get(t, c)
		assert.Equal(t, corev1.PodFailed, p.Status.Phase)
		assert.Contains(t, p.Status.Conditions, disrupted)
		assert.Len(t, p.Status.Conditions, 6, "each is there once: %v", p.Status.Conditions)
		assert.Equal(t, claims, p.Status.ResourceClaimStatuses)
	})
}

// A pod with scheduling gates runs once the gates are removed.
func TestKubeletWaitsForGates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gated := piPod()
		gated.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "example.com/quota"}}
		c := server(gated)
		start(t, c, sim.Config{})
		time.Sleep(time.Minute)
		p := get(t, c)
		assert.Empty(t, p.Spec.NodeName)
		p.Spec.SchedulingGates = nil
		_, err := c.CoreV1().Pods("default").Update(t.Context(), p, metav1.UpdateOptions{})
		require.NoError(t, err)
		time.Sleep(time.Minute)
		assert.Equal(t, corev1.PodSucceeded, get(t, c).Status.Phase)
	})
}

// If the simulated cluster fails, Kubelet.Run returns the cause.
func TestKubeletEndsWithItsCluster(t *testing.T) {
	for want, cfg := range map[string]sim.Config{
		"no such file":                     {Workload: workload.After(time.Minute, workload.Func(func(workload.Attempt) workload.Outcome { panic("no such file") }))},
		"the limit of 1 steps was reached": {MaxSteps: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			assert.ErrorContains(t, kube.Kubelet{Client: server(piPod()), Config: cfg}.Run(ctx), want)
			assert.NoError(t, ctx.Err(), want)
		})
	}
}

// A Kubelet retains little more than the names of deleted Jobs and pods.
func TestKubeletForgets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := server()
		start(t, c, sim.Config{})
		jobs, pods, n := c.BatchV1().Jobs("default"), c.CoreV1().Pods("default"), 0
		rounds := func(count int) int64 {
			for range count {
				n++
				j := pi()
				j.Name, j.UID = fmt.Sprint("pi-", n), types.UID(fmt.Sprint("job-", n))
				p := piPod()
				p.UID = types.UID(fmt.Sprint("pod-", n))
				p.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(j, batchv1.SchemeGroupVersion.WithKind("Job"))}
				_, err := jobs.Create(t.Context(), j, metav1.CreateOptions{})
				require.NoError(t, err)
				_, err = pods.Create(t.Context(), p, metav1.CreateOptions{})
				require.NoError(t, err)
				time.Sleep(time.Minute)
				require.Equal(t, corev1.PodSucceeded, get(t, c).Status.Phase)
				require.NoError(t, jobs.Delete(t.Context(), j.Name, metav1.DeleteOptions{}))
				require.NoError(t, pods.Delete(t.Context(), p.Name, metav1.DeleteOptions{}))
				synctest.Wait()
			}
			time.Sleep(2 * time.Hour) // events expire after one hour
			c.ClearActions()
			runtime.GC()
			runtime.GC()
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			return int64(m.HeapAlloc)
		}
		before := rounds(200)
		each := (rounds(400) - before) / 400
		t.Logf("%d bytes are kept of each Job and its pod", each)
		assert.Less(t, each, int64(3000))
	})
}

// A second deletion with a shorter grace period also applies to the pod's simulated copy.
func TestKubeletShortensTheGracePeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var seen []int64
		look := func(c *sim.Cluster) error {
			seen = append(seen, *c.Pod("default", "pi").DeletionGracePeriodSeconds)
			return nil
		}
		c := server(piPod())
		start(t, c, sim.Config{Workload: workload.IgnoreTerm(workload.Hang()), Steps: []sim.Step{{At: 15 * time.Second, Do: look}, {At: 25 * time.Second, Do: look}}})
		for _, grace := range []int64{300, 60} {
			time.Sleep(10 * time.Second)
			p := get(t, c)
			p.DeletionTimestamp, p.DeletionGracePeriodSeconds = new(metav1.Now()), &grace
			_, err := c.CoreV1().Pods("default").Update(t.Context(), p, metav1.UpdateOptions{})
			require.NoError(t, err)
		}
		synctest.Sleep(10 * time.Second)
		assert.Equal(t, []int64{300, 60}, seen)
	})
}

// A new Kubelet removes a terminating pod that an earlier Kubelet marked as finished but did not remove.
func TestKubeletRemovesWhatHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := piPod()
		p.DeletionTimestamp, p.DeletionGracePeriodSeconds = new(metav1.Now()), new(int64(30))
		p.Status.Phase = corev1.PodFailed
		c := server(p)
		start(t, c, sim.Config{})
		time.Sleep(time.Minute)
		_, err := c.CoreV1().Pods("default").Get(t.Context(), "pi", metav1.GetOptions{})
		assert.True(t, apierrors.IsNotFound(err), "%v", err)
	})
}

func TestKubeletFinishesTheWorkIfTheEvictionIsRefused(t *testing.T) {
	for line, end := range map[string]time.Duration{"drained after 1m, succeed after 10m": 10 * time.Minute, "drained after 1m, succeed": time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			c := server(piPod())
			c.PrependReactor("create", "pods", func(a clienttesting.Action) (bool, kruntime.Object, error) {
				return a.GetSubresource() == "eviction", nil, apierrors.NewTooManyRequests("a budget refuses", 0)
			})
			start(t, c, sim.Config{Workload: workload.MustParseRun(line)})
			time.Sleep(end - time.Second)
			assert.Equal(t, corev1.PodRunning, get(t, c).Status.Phase, line)
			time.Sleep(2 * time.Second)
			assert.Equal(t, corev1.PodSucceeded, get(t, c).Status.Phase, line)
		})
	}
}

// A real API server asks the client to wait while a budget has no status, and client-go would do that ten times.
func TestKubeletSeesARefusalWithRetryAfter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests []string
		refuse := func(r *http.Request) (*http.Response, error) {
			body, _ := io.ReadAll(r.Body)
			requests = append(requests, r.Method+" "+r.URL.Path+" "+string(body))
			return &http.Response{StatusCode: http.StatusTooManyRequests, Header: http.Header{"Retry-After": {"10"}}, Body: http.NoBody}, nil
		}
		real := kubernetes.NewForConfigOrDie(&rest.Config{Transport: roundTripper(refuse)})
		c := server(piPod())
		client := withRESTClient{c, coreWithRESTClient{c.CoreV1(), real.CoreV1().RESTClient()}}
		go func() {
			assert.NoError(t, kube.Kubelet{Client: client, Config: sim.Config{Workload: workload.MustParseRun("drained after 1m, succeed")}}.Run(t.Context()))
		}()
		time.Sleep(61 * time.Second)
		synctest.Wait()
		assert.Equal(t, corev1.PodSucceeded, get(t, c).Status.Phase)
		require.Len(t, requests, 1)
		assert.Regexp(t, `(?s)^POST /api/v1/namespaces/default/pods/pi/eviction .*policy/v1.*pi-1`, requests[0])
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// withRESTClient is a fake clientset whose core group has a real REST client.
type withRESTClient struct {
	*fake.Clientset
	core coreWithRESTClient
}

func (c withRESTClient) CoreV1() typedcorev1.CoreV1Interface { return c.core }

type coreWithRESTClient struct {
	typedcorev1.CoreV1Interface
	client rest.Interface
}

func (c coreWithRESTClient) RESTClient() rest.Interface { return c.client }

func TestKubeletLeavesInitContainersAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := piPod()
		p.Spec.InitContainers = []corev1.Container{
			{Name: "proxy", Image: "proxy", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}, {Name: "fetch", Image: "tools"},
		}
		c := server(p)
		start(t, c, sim.Config{Workload: workload.MustParseRun("exit 42 after 1h")})
		time.Sleep(time.Hour + 6*time.Second)
		status := get(t, c).Status
		assert.Equal(t, corev1.PodFailed, status.Phase)
		assert.EqualValues(t, 42, status.ContainerStatuses[0].State.Terminated.ExitCode)
		assert.Zero(t, status.InitContainerStatuses[0].RestartCount)
	})
}

// The server's pod is evicted or deleted, so that its Job and its budgets see the disruption.
func TestKubeletDisruptsTheServersPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := server(piPod())
		start(t, c, sim.Config{Workload: workload.MustParseRun("deleted after 1m")})
		time.Sleep(59 * time.Second)
		assert.Equal(t, corev1.PodRunning, get(t, c).Status.Phase)
		time.Sleep(2 * time.Second)
		_, err := c.CoreV1().Pods("default").Get(t.Context(), "pi", metav1.GetOptions{})
		assert.True(t, apierrors.IsNotFound(err), err)
	})
	synctest.Test(t, func(t *testing.T) {
		c, begin := server(piPod()), time.Now()
		var evictions []time.Duration
		c.PrependReactor("create", "pods", func(a clienttesting.Action) (bool, kruntime.Object, error) {
			if a.GetSubresource() != "eviction" {
				return false, nil, nil
			}
			if evictions = append(evictions, time.Since(begin).Truncate(time.Second)); len(evictions) < 3 {
				return true, nil, apierrors.NewTooManyRequests("a budget refuses", 0)
			}
			return true, nil, nil
		})
		start(t, c, sim.Config{Workload: workload.MustParseRun("drained after 1m")})
		time.Sleep(time.Hour)
		assert.Equal(t, corev1.PodRunning, get(t, c).Status.Phase, "only the server deletes the pod")
		assert.Equal(t, []time.Duration{60 * time.Second, 65 * time.Second, 70 * time.Second}, evictions)
	})
}
