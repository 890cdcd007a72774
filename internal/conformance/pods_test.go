package conformance

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/klog/v2"

	real "github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/controller"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestPods runs Jobs on the real registries with sim/kube's controller and Kubelet, without any nodes. It
// checks that pods end as the workload specifies, and that a deleted pod stops after its grace period.
func TestPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := real.NewServer(func(watch.EventType, real.Object) {}).Client
		c.PrependReactor("list", "nodes", func(clienttesting.Action) (bool, runtime.Object, error) {
			return true, &corev1.NodeList{}, nil // the Kubelet asks for Nodes, which this server does not have
		})
		ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), logr.Discard()))
		var running sync.WaitGroup
		defer running.Wait()
		defer cancel()
		running.Go(func() { assert.NoError(t, controller.Controller{Client: c}.Run(ctx)) })
		runs := workload.PerJob(map[string]workload.Workload{
			"flaky": workload.Sequence(workload.After(1300*time.Millisecond, workload.Fail()), workload.After(time.Minute, workload.Succeed())),
		}).Else(workload.IgnoreTerm(workload.Hang()))
		running.Go(func() { assert.NoError(t, kube.Kubelet{Client: c, Config: sim.Config{Workload: runs}}.Run(ctx)) })
		synctest.Wait()

		for _, name := range []string{"flaky", "hangs"} {
			j := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default"}}
			j.Spec.Template.Spec = corev1.PodSpec{
				RestartPolicy: corev1.RestartPolicyNever,
				Containers:    []corev1.Container{{Name: "main", Image: "busybox"}},
			}
			_, err := c.BatchV1().Jobs("default").Create(ctx, j, metav1.CreateOptions{})
			require.NoError(t, err)
		}
		time.Sleep(10 * time.Minute)
		j, err := c.BatchV1().Jobs("default").Get(ctx, "flaky", metav1.GetOptions{})
		require.NoError(t, err)
		assert.Equal(t, []int32{1, 1}, []int32{j.Status.Failed, j.Status.Succeeded})
		assert.InDelta(t, 72, j.Status.CompletionTime.Sub(j.Status.StartTime.Time).Seconds(), 2)

		pods := func() []corev1.Pod {
			list, err := c.CoreV1().Pods("default").List(ctx, metav1.ListOptions{LabelSelector: "job-name=hangs"})
			require.NoError(t, err)
			return list.Items
		}
		first := pods()[0]
		assert.Equal(t, corev1.PodRunning, first.Status.Phase)
		assert.NotEmpty(t, first.Spec.NodeName)
		require.NoError(t, c.CoreV1().Pods("default").Delete(ctx, first.Name, metav1.DeleteOptions{}))
		time.Sleep(20 * time.Second)
		assert.Len(t, pods(), 2, "the first has 30 s to stop")
		time.Sleep(time.Minute)
		left := pods()
		require.Len(t, left, 1)
		assert.NotEqual(t, first.Name, left[0].Name)
		j, err = c.BatchV1().Jobs("default").Get(ctx, "hangs", metav1.GetOptions{})
		require.NoError(t, err)
		assert.Equal(t, []int32{1, 1}, []int32{j.Status.Active, j.Status.Failed})
	})
}
