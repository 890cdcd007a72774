package kube_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// addMaps adds n ConfigMaps.
func addMaps(t *testing.T, k *kube.Cluster, n int) {
	t.Helper()
	for range n {
		require.NoError(t, k.Tracker().Add(&corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", GenerateName: "m-"},
		}))
	}
}

// All pages of a list show the same revision as the first page, until that revision expires.
func TestPagesAndExpiry(t *testing.T) {
	k, c := serve(t, nil)
	maps := c.CoreV1().ConfigMaps("default")
	addMaps(t, k, 5)
	all, first := must(maps.List(ctx, metav1.ListOptions{})), must(maps.List(ctx, metav1.ListOptions{Limit: 3}))
	require.NoError(t, maps.Delete(ctx, all.Items[4].Name, metav1.DeleteOptions{}))
	addMaps(t, k, 20)
	second := must(maps.List(ctx, metav1.ListOptions{Limit: 3, Continue: first.Continue}))
	assert.Equal(t, all.Items, append(first.Items, second.Items...))
	assert.Equal(t, metav1.ListMeta{ResourceVersion: all.ResourceVersion}, second.ListMeta)

	w := must(maps.Watch(ctx, metav1.ListOptions{ResourceVersion: all.ResourceVersion}))
	assert.Equal(t, watch.Deleted, (<-w.ResultChan()).Type)
	w.Stop()
	addMaps(t, k, 2000)
	_, err := maps.List(ctx, metav1.ListOptions{Limit: 3, Continue: first.Continue})
	assert.True(t, apierrors.IsResourceExpired(err), "%v", err)
	w = must(maps.Watch(ctx, metav1.ListOptions{ResourceVersion: all.ResourceVersion}))
	defer w.Stop()
	assert.EqualValues(t, http.StatusGone, (<-w.ResultChan()).Object.(*metav1.Status).Code)
}

func TestInitialEventsAndBookmarks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, c := serve(t, nil)
		addMaps(t, k, 1)
		w := must(c.CoreV1().ConfigMaps("").Watch(ctx, metav1.ListOptions{
			SendInitialEvents: new(true), ResourceVersionMatch: metav1.ResourceVersionMatchNotOlderThan, AllowWatchBookmarks: true, TimeoutSeconds: new(int64(90)),
			FieldSelector: "metadata.name!=kube-root-ca.crt",
		}))
		defer w.Stop()
		addMaps(t, k, 1)
		var got []string
		start := time.Now()
		for e := range w.ResultChan() {
			m := e.Object.(*corev1.ConfigMap)
			got = append(got, fmt.Sprint(time.Since(start), " ", e.Type, " ", m.ResourceVersion, m.Annotations))
		}
		assert.Equal(t, []string{"0s ADDED 8map[]", "0s BOOKMARK 8map[k8s.io/initial-events-end:true]", "0s ADDED 9map[]", "1m0s BOOKMARK 17map[]"}, got, "four namespaces get two objects each meanwhile")
		assert.Equal(t, 90*time.Second, time.Since(start))
	})
}

func TestWatchOfNodes(t *testing.T) {
	k, c := serve(t, nil)
	w := must(c.CoreV1().Nodes().Watch(ctx, metav1.ListOptions{}))
	defer w.Stop()
	name := (<-w.ResultChan()).Object.(*corev1.Node).Name
	require.NoError(t, k.Do(func(c *sim.Cluster) error { return c.Cordon(name) }))
	assert.True(t, (<-w.ResultChan()).Object.(*corev1.Node).Spec.Unschedulable)
}

func TestEventsExpire(t *testing.T) {
	k := must(kube.New(sim.Config{EventTTL: time.Hour}))
	events := k.Clientset().CoreV1().Events("")
	require.NoError(t, k.Tracker().Add(pi()))
	require.NoError(t, k.Run())
	assert.NotEmpty(t, must(events.List(ctx, metav1.ListOptions{})).Items)
	require.NoError(t, k.RunFor(2*time.Hour))
	assert.Empty(t, must(events.List(ctx, metav1.ListOptions{})).Items)
}

// A watcher that stops reading is dropped only if it is far behind, and never delays another.
func TestSlowWatcherIsDropped(t *testing.T) {
	for n, dropped := range map[int]bool{500: false, 1500: true} {
		synctest.Test(t, func(t *testing.T) {
			k, c := serve(t, nil)
			open := func() watch.Interface {
				return must(c.CoreV1().ConfigMaps("").Watch(ctx, metav1.ListOptions{TimeoutSeconds: new(int64(3600))}))
			}
			slow, fast := open(), open()
			addMaps(t, k, n)
			for range n {
				require.Equal(t, watch.Added, (<-fast.ResultChan()).Type)
			}
			fast.Stop()
			time.Sleep(time.Minute)
			received := 0
			for range slow.ResultChan() {
				received++
			}
			assert.Equal(t, dropped, received < n, "%d of %d events", received, n)
		})
	}
}

// stuckWriter is a connection whose client does not read.
type stuckWriter struct {
	*httptest.ResponseRecorder
	deadline chan struct{}
}

func (w stuckWriter) Write([]byte) (int, error) { <-w.deadline; return 0, os.ErrDeadlineExceeded }

func (w stuckWriter) SetWriteDeadline(time.Time) error { close(w.deadline); return nil }

func TestBlockedWriteIsInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, start := newCluster(t, nil), time.Now()
		time.AfterFunc(time.Second, func() { addMaps(t, k, 1500) })
		k.Handler().ServeHTTP(stuckWriter{httptest.NewRecorder(), make(chan struct{})}, httptest.NewRequest("GET", "/api/v1/configmaps?watch=true", nil))
		assert.Equal(t, 6*time.Second, time.Since(start))
	})
}

func TestHandlerOverLoopback(t *testing.T) {
	k := newCluster(t, nil)
	server := httptest.NewServer(k.Handler())
	defer server.Close()
	url := server.URL + "/api/v1/namespaces/default/configmaps"
	stream := must(server.Client().Get(url + "?watch=1"))
	defer stream.Body.Close()
	for body, code := range map[string]int{strings.Repeat(" ", 3<<20+1): 413, `{"metadata":{"name":"m"}}`: 201} {
		answer := must(server.Client().Post(url, "application/json", strings.NewReader(body)))
		assert.Equal(t, code, answer.StatusCode)
		require.NoError(t, answer.Body.Close())
	}
	const want = `{"type":"ADDED","object":{"kind":"ConfigMap"`
	assert.Equal(t, want, string(must(io.ReadAll(io.LimitReader(stream.Body, int64(len(want)))))))
}

// An informer receives every revision of every Job. With JOBSIM_SLOW set, there are 10,000 Jobs.
func TestInformerLosesNoEvent(t *testing.T) {
	n, goroutines := 200, runtime.NumGoroutine()
	if os.Getenv("JOBSIM_SLOW") != "" {
		n = 10_000
	}
	k, c := serve(t, workload.Succeed())
	revisions := 0
	require.NoError(t, k.Do(func(c *sim.Cluster) error {
		c.Watch(func(e sim.WatchEvent) {
			if e.Object.GetTypeMeta().Kind == job.Kind {
				revisions++
			}
		})
		return nil
	}))
	running, stop := context.WithCancel(ctx)
	defer stop()
	factory := informers.NewSharedInformerFactory(c, 0)
	received, completed, done := 0, 0, make(chan struct{})
	note := func(o any) {
		if received++; condition(o.(*batchv1.Job), batchv1.JobComplete) {
			if completed++; completed == n {
				close(done)
			}
		}
	}
	must(factory.Batch().V1().Jobs().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: note, UpdateFunc: func(_, o any) { note(o) }}))
	factory.Start(running.Done())
	factory.WaitForCacheSync(running.Done())
	for i := range n {
		j := pi()
		j.Name = fmt.Sprint("pi-", i)
		must(c.BatchV1().Jobs("default").Create(ctx, j, metav1.CreateOptions{}))
	}
	require.NoError(t, k.Run())
	select {
	case <-done:
	case <-time.After(10 * time.Minute):
		t.Error("the informer has not seen all Jobs complete")
	}
	stop()
	factory.Shutdown()
	assert.Equal(t, revisions, received)
	t.Logf("%d Jobs, %d events", n, received)
	for deadline := time.Now().Add(10 * time.Second); runtime.NumGoroutine() > goroutines; time.Sleep(time.Millisecond) {
		require.True(t, time.Now().Before(deadline), "%d goroutines are left", runtime.NumGoroutine()-goroutines)
	}
}

// BenchmarkFirstJob measures the time from nothing to a Job that a real client has created. With
// -benchtime=1x, it includes the work that a process does only once.
func BenchmarkFirstJob(b *testing.B) {
	for b.Loop() {
		c := kubernetes.NewForConfigOrDie(must(kube.New(sim.Config{})).RESTConfig())
		must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
	}
}
