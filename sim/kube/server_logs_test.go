package kube_test

import (
	"bufio"
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	typedcore "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// crashing returns a cluster in which the pod p has just started. Each run of p takes 20 seconds.
func crashing(t *testing.T) (*kube.Cluster, *kubernetes.Clientset) {
	var runs []workload.Workload
	for i := range 9 {
		runs = append(runs, workload.After(20*time.Second, workload.Fail().WithLog(fmt.Sprint("end of run ", i+1))))
	}
	k, c := serve(t, workload.Sequence(runs...))
	p := &corev1.Pod{ObjectMeta: metaNamed("p"), Spec: pi().Spec.Template.Spec}
	p.Spec.RestartPolicy = corev1.RestartPolicyOnFailure
	must(c.CoreV1().Pods("default").Create(ctx, p, metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(10*time.Second))
	return k, c
}

func TestFollowedLogBelongsToOneRun(t *testing.T) {
	for _, d := range []time.Duration{15 * time.Second, 35 * time.Second, time.Minute, 5 * time.Minute} {
		for _, replaced := range []bool{false, true} {
			k, c := crashing(t)
			pods := c.CoreV1().Pods("default")
			stream := must(pods.GetLogs("p", &corev1.PodLogOptions{Follow: true}).Stream(ctx))
			require.NoError(t, k.RunFor(d))
			if replaced {
				require.NoError(t, pods.Delete(ctx, "p", *metav1.NewDeleteOptions(0)))
				must(pods.Create(ctx, &corev1.Pod{ObjectMeta: metaNamed("p"), Spec: pi().Spec.Template.Spec}, metav1.CreateOptions{}))
				require.NoError(t, k.RunFor(d))
			}
			assert.Equal(t, "end of run 1\n", string(must(io.ReadAll(stream))), "after %s, replaced: %t", d, replaced)
			require.NoError(t, stream.Close())
		}
	}
}

func TestFollowedLogEndsWithItsPod(t *testing.T) {
	k, c := crashing(t)
	stream := must(c.CoreV1().Pods("default").GetLogs("p", &corev1.PodLogOptions{Follow: true}).Stream(ctx))
	defer stream.Close()
	require.NoError(t, c.CoreV1().Pods("default").Delete(ctx, "p", *metav1.NewDeleteOptions(0)))
	require.NoError(t, k.RunFor(time.Minute))
	assert.Empty(t, must(io.ReadAll(stream)))
}

// logging returns the pods of a cluster in which the pod p has run for a second. p writes "one" after an hour, and
// "two" as it exits an hour later.
func logging(t testing.TB) (*kube.Cluster, typedcore.PodInterface) {
	second := workload.Outcome{After: time.Hour, Log: []string{"two"}}
	k := must(kube.New(sim.Config{Workload: workload.Outcome{After: time.Hour, Log: []string{"one"}, Next: second}}))
	pods := kubernetes.NewForConfigOrDie(k.RESTConfig()).CoreV1().Pods("default")
	must(pods.Create(ctx, &corev1.Pod{ObjectMeta: metaNamed("p"), Spec: pi().Spec.Template.Spec}, metav1.CreateOptions{}))
	require.NoError(t, k.RunFor(time.Second))
	return k, pods
}

func TestFollowedLogSendsEachLineWhenItIsWritten(t *testing.T) {
	k, pods := logging(t)
	stream := must(pods.GetLogs("p", &corev1.PodLogOptions{Follow: true}).Stream(ctx))
	defer stream.Close()
	lines := make(chan string)
	go func() {
		defer close(lines)
		for scanner := bufio.NewScanner(stream); scanner.Scan(); {
			lines <- scanner.Text()
		}
	}()
	for _, want := range []string{"one", "two", ""} {
		require.NoError(t, k.RunFor(time.Hour))
		assert.Equal(t, want, <-lines)
	}
}

func TestFollowedLogAdvancesAClusterThatNobodyRuns(t *testing.T) {
	for limit, want := range map[int64]string{100: "one\ntwo\n after 2h0m0s", 2: "on after 1h0m0s"} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, pods := logging(t)
			text := must(pods.GetLogs("p", &corev1.PodLogOptions{Follow: true, LimitBytes: &limit}).DoRaw(ctx))
			assert.Equal(t, want, fmt.Sprintf("%s after %s", text, time.Since(began).Truncate(time.Minute)))
		})
	}
}

func TestEachRunHasAContainerID(t *testing.T) {
	k, c := crashing(t)
	pods, ids := c.CoreV1().Pods("default"), map[int32]string{}
	for range 30 {
		p := must(pods.Get(ctx, "p", metav1.GetOptions{}))
		s := p.Status.ContainerStatuses[0]
		if ids[s.RestartCount] == "" {
			assert.Regexp(t, `^jobsim://[0-9a-f]{64}$`, s.ContainerID)
			assert.NotEqual(t, ids[s.RestartCount-1], s.ContainerID)
			ids[s.RestartCount] = s.ContainerID
		}
		assert.Equal(t, ids[s.RestartCount], s.ContainerID)
		if last := s.LastTerminationState.Terminated; s.State.Waiting != nil {
			assert.Equal(t, s.ContainerID, last.ContainerID)
		} else if last != nil {
			assert.Equal(t, ids[s.RestartCount-1], last.ContainerID)
		}
		must(pods.UpdateStatus(ctx, p, metav1.UpdateOptions{}))
		require.NoError(t, k.RunFor(5*time.Second))
	}
	assert.Greater(t, len(ids), 3)
	require.NoError(t, k.Do(func(c *sim.Cluster) error {
		assert.Empty(t, c.Pod("default", "p").Status.ContainerStatuses[0].ContainerID)
		return nil
	}))
}

func TestDeprecatedWatchPaths(t *testing.T) {
	k, c := serve(t, workload.Hang())
	for _, name := range []string{"a", "b"} {
		must(c.CoreV1().ConfigMaps("default").Create(ctx, &corev1.ConfigMap{ObjectMeta: metaNamed(name)}, metav1.CreateOptions{}))
	}
	for path, first := range map[string]string{
		"configmaps": "a", "namespaces/default/configmaps": "a", "namespaces/default/configmaps/b": "b", "namespaces/kube-system": "kube-system",
	} {
		w := must(kubernetes.NewForConfigOrDie(k.RESTConfig()).CoreV1().RESTClient().Get().AbsPath("/api/v1/watch", path).Watch(ctx))
		assert.Equal(t, first, (<-w.ResultChan()).Object.(metav1.Object).GetName(), path)
		w.Stop()
	}
}
