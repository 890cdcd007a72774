package simenv_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

// watched returns a cluster whose Jobs run for 30 minutes. After each change to a Job, a goroutine
// takes a moment, reads the Job and passes it to react.
func watched(t *testing.T, react func(client.Client, *batchv1.Job)) (*kube.Cluster, client.Client) {
	k, err := simenv.Attach(new(envtest.Environment), sim.Config{Workload: workload.MustParseRun("succeed after 30m")})
	require.NoError(t, err)
	c := connect(t, k.RESTConfig())
	w, err := c.Watch(t.Context(), new(batchv1.JobList))
	require.NoError(t, err)
	var watcher sync.WaitGroup
	t.Cleanup(watcher.Wait)
	watcher.Go(func() {
		for e := range w.ResultChan() {
			time.Sleep(20 * time.Millisecond)
			if j, ok := e.Object.(*batchv1.Job); ok && c.Get(t.Context(), client.ObjectKeyFromObject(j), j) == nil {
				react(c, j)
			}
		}
	})
	return k, c
}

func TestRunForDoesNotOutrunAWatcher(t *testing.T) {
	t.Parallel()
	var sawActive, sawDone atomic.Bool
	k, c := watched(t, func(_ client.Client, j *batchv1.Job) {
		sawActive.CompareAndSwap(false, j.Status.Active > 0)
		sawDone.CompareAndSwap(false, j.Status.Succeeded > 0)
	})
	require.NoError(t, c.Create(ctx, newJob("j")))
	require.NoError(t, k.RunFor(time.Hour))
	assert.True(t, sawActive.Load())
	assert.Eventually(t, sawDone.Load, 10*time.Second, time.Millisecond)
}

func TestRunWaitsForAWatcherToResumeAJob(t *testing.T) {
	t.Parallel()
	k, c := watched(t, func(c client.Client, j *batchv1.Job) {
		if *j.Spec.Suspend {
			j.Spec.Suspend = new(false)
			_ = c.Update(ctx, j) // a conflict is followed by another event
		}
	})
	j := newJob("j")
	j.Spec.Suspend = new(true)
	require.NoError(t, c.Create(ctx, j))
	require.NoError(t, k.Run())
	require.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(j), j))
	assert.InDelta(t, 30*60, j.Status.CompletionTime.Sub(j.CreationTimestamp.Time).Seconds(), 2)
}

func TestRunForEndsDespiteAClientThatNeverRests(t *testing.T) {
	t.Parallel()
	k, c := watched(t, func(c client.Client, j *batchv1.Job) {
		j.Annotations = map[string]string{"seen": j.ResourceVersion}
		_ = c.Update(ctx, j) // a conflict is followed by another event
	})
	require.NoError(t, c.Create(ctx, newJob("j")))
	require.NoError(t, k.RunFor(0))
	pods := new(corev1.PodList)
	require.NoError(t, c.List(ctx, pods))
	assert.Len(t, pods.Items, 1)
}

// RunFor must not wait for clients if nobody watches. Each of these calls would take a second if it waited after every
// change.
func TestRunsWithoutAWatcher(t *testing.T) {
	k, c, _ := attach(t)
	for i := range 20 {
		j := newJob(fmt.Sprint("j", i))
		require.NoError(t, c.Create(ctx, j))
		require.NoError(t, k.RunFor(time.Hour))
		require.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(j), j))
		assert.EqualValues(t, 1, j.Status.Succeeded)
	}
}

// Suites often create an object, and expect the webhook for their next object to find it in an informer's cache.
func TestInformerKeepsUpWithWrites(t *testing.T) {
	k, c, _ := attach(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	informers, err := cache.New(k.RESTConfig(), cache.Options{})
	require.NoError(t, err)
	_, err = informers.GetInformer(ctx, new(corev1.ConfigMap))
	require.NoError(t, err)
	go func() { _ = informers.Start(ctx) }()
	require.True(t, informers.WaitForCacheSync(ctx))
	stalled, err := c.Watch(ctx, new(corev1.ConfigMapList)) // must not block the writes
	require.NoError(t, err)
	defer stalled.Stop()

	misses := 0
	for i := range 300 {
		a := &corev1.ConfigMap{ObjectMeta: named(fmt.Sprint("a", i))}
		require.NoError(t, c.Create(ctx, a))
		require.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(a), a))
		require.NoError(t, c.Create(ctx, &corev1.ConfigMap{ObjectMeta: named("b")}, client.DryRunAll))
		if informers.Get(ctx, client.ObjectKeyFromObject(a), new(corev1.ConfigMap)) != nil {
			misses++
		}
	}
	t.Log(misses, "misses in 300")
	assert.LessOrEqual(t, misses, 3)
}

// The test needs a new process, in which no other test has resolved a name.
func TestStartInTwoBubbles(t *testing.T) {
	if os.Getenv("SIMENV_TEST_CHILD") == "" {
		child := exec.Command(os.Args[0], "-test.run=^TestStartInTwoBubbles$")
		child.Env = append(os.Environ(), "SIMENV_TEST_CHILD=1")
		output, err := child.CombinedOutput()
		require.NoError(t, err, "%s", output)
		return
	}
	for range 2 {
		synctest.Test(t, func(t *testing.T) {
			env := new(envtest.Environment)
			_, err := simenv.Attach(env, sim.Config{})
			require.NoError(t, err)
			_, err = env.Start()
			require.NoError(t, err)
			require.NoError(t, env.Stop())
		})
	}
}
