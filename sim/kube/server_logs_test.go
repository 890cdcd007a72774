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

func TestLogWithoutAContainersName(t *testing.T) {
	k, c := serve(t, workload.MustParseRun(`succeed after 1m saying "done"`))
	pods := c.CoreV1().Pods("default")
	fetch := corev1.Container{Name: "fetch", Image: "busybox", Command: []string{"sh", "-c", "echo fetching; sleep 30"}}
	proxy := corev1.Container{Name: "proxy", Image: "busybox", Command: []string{"sh", "-c", "echo proxying; sleep infinity"}}
	proxy.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	main, upload := corev1.Container{Name: "main", Image: "app"}, corev1.Container{Name: "upload", Image: "app"}
	for name, spec := range map[string]corev1.PodSpec{
		"alone":   {Containers: []corev1.Container{main}},
		"init":    {InitContainers: []corev1.Container{fetch}, Containers: []corev1.Container{main}},
		"sidecar": {InitContainers: []corev1.Container{proxy}, Containers: []corev1.Container{main}},
		"several": {InitContainers: []corev1.Container{fetch}, Containers: []corev1.Container{main, upload}},
		"unbound": {InitContainers: []corev1.Container{fetch}, Containers: []corev1.Container{main}, SchedulingGates: []corev1.PodSchedulingGate{{Name: "wait"}}},
	} {
		spec.RestartPolicy = corev1.RestartPolicyNever
		must(pods.Create(ctx, &corev1.Pod{ObjectMeta: metaNamed(name), Spec: spec}, metav1.CreateOptions{}))
	}
	// log returns the status code, and the log or the error.
	log := func(pod string, opts corev1.PodLogOptions) string {
		var code int
		result := pods.GetLogs(pod, &opts).Do(ctx).StatusCode(&code)
		if err := result.Error(); err != nil {
			return fmt.Sprint(code, " ", err)
		}
		return fmt.Sprint(code, " ", string(must(result.Raw())))
	}
	require.NoError(t, k.RunFor(10*time.Second))
	assert.Equal(t, `400 container "main" in pod "init" is waiting to start: PodInitializing`, log("init", corev1.PodLogOptions{}))

	require.NoError(t, k.RunFor(time.Hour))
	for _, c := range []struct{ pod, container, want string }{
		{"alone", "", "200 done\n"},
		{"init", "", "200 done\n"},
		{"init", "main", "200 done\n"},
		{"init", "fetch", "200 fetching\n"},
		{"init", "other", "400 container other is not valid for pod init"},
		{"sidecar", "", "200 done\n"},
		{"sidecar", "proxy", "200 proxying\n"},
		{"several", "", "400 a container name must be specified for pod several, choose one of: [fetch main upload]"},
		{"unbound", "", "204 "},
		{"unbound", "fetch", "204 "},
		{"unbound", "other", "400 container other is not valid for pod unbound"},
	} {
		for _, follow := range []bool{false, true} {
			assert.Equal(t, c.want, log(c.pod, corev1.PodLogOptions{Container: c.container, Follow: follow}), "%s/%s", c.pod, c.container)
		}
	}
}
