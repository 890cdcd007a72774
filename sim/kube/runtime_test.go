package kube_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	batchac "k8s.io/client-go/applyconfigurations/batch/v1"
	crclient "sigs.k8s.io/controller-runtime/pkg/client"
	crfake "sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// If controller-runtime's fake client deletes a pod that has the tracking finalizer, the pod stops
// and the Job replaces it.
func TestDeleteWithControllerRuntime(t *testing.T) {
	ctx := context.Background()
	k, err := kube.New(sim.Config{Workload: workload.Sequence(workload.After(time.Hour, workload.Succeed()), workload.Succeed())})
	require.NoError(t, err)
	c := crfake.NewClientBuilder().WithObjectTracker(k.Tracker()).Build()
	require.NoError(t, c.Create(ctx, exampleJob()))
	require.NoError(t, k.RunFor(10*time.Second))
	var pods corev1.PodList
	require.NoError(t, c.List(ctx, &pods, crclient.InNamespace("default")))
	require.Len(t, pods.Items, 1)
	require.NoError(t, c.Delete(ctx, &pods.Items[0]))
	require.NoError(t, k.RunFor(time.Minute))
	first := pods.Items[0].Name
	require.NoError(t, c.List(ctx, &pods, crclient.InNamespace("default")))
	require.Len(t, pods.Items, 1)
	assert.NotEqual(t, first, pods.Items[0].Name)
}

// A server-side apply of a Job is validated, and keeps the fields that it does not name.
func TestApplyWithControllerRuntime(t *testing.T) {
	k := newCluster(t, nil)
	c := crfake.NewClientBuilder().WithObjectTracker(k.Tracker()).Build()
	labeled := func(key string) *batchac.JobApplyConfiguration {
		return batchac.Job("pi", "default").WithLabels(map[string]string{key: "yes"})
	}
	assert.ErrorContains(t, c.Apply(ctx, labeled("a"), crclient.FieldOwner("me")), "containers: Required value")
	require.NoError(t, c.Create(ctx, exampleJob(), crclient.DryRunAll))
	require.NoError(t, c.Create(ctx, exampleJob()))
	require.NoError(t, k.Run())
	require.NoError(t, c.Apply(ctx, labeled("a"), crclient.FieldOwner("me")))
	require.NoError(t, c.Apply(ctx, labeled("b"), crclient.FieldOwner("me")))
	j, err := k.Clientset().BatchV1().Jobs("default").Apply(ctx, labeled("c"), metav1.ApplyOptions{FieldManager: "you"})
	require.NoError(t, err)
	assert.Equal(t, []string{"", "yes", "yes"}, []string{j.Labels["a"], j.Labels["b"], j.Labels["c"]})
	assert.EqualValues(t, 1, j.Status.Succeeded)
}

// controller-runtime's fake client can update the status of a pod whose quantities are not in canonical form.
func TestStatusWithControllerRuntime(t *testing.T) {
	ctx := context.Background()
	k, err := kube.New(sim.Config{Workload: workload.After(time.Hour, workload.Succeed())})
	require.NoError(t, err)
	c := crfake.NewClientBuilder().WithObjectTracker(k.Tracker()).Build()
	job := exampleJob()
	job.Labels = map[string]string{}
	require.NoError(t, c.Create(ctx, job))
	require.NoError(t, k.RunFor(10*time.Second))
	var pods corev1.PodList
	require.NoError(t, c.List(ctx, &pods, crclient.InNamespace("default")))
	p := &pods.Items[0]
	p.Status.Message = "set by the test"
	require.NoError(t, c.Status().Update(ctx, p))
	require.NoError(t, c.Get(ctx, crclient.ObjectKeyFromObject(p), p))
	assert.Equal(t, "set by the test", p.Status.Message)
}

// In a bubble, an object's timestamps match the bubble's time, even after a sleep during which pods have run.
func TestTimeAfterASleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := context.Background()
		k, err := kube.New(sim.Config{})
		require.NoError(t, err)
		c := k.Clientset()
		_, err = c.BatchV1().Jobs("default").Create(ctx, exampleJob(), metav1.CreateOptions{})
		require.NoError(t, err)
		began := time.Now()
		time.Sleep(10*time.Second + time.Millisecond)
		second := exampleJob()
		second.Name = "second"
		stored, err := c.BatchV1().Jobs("default").Create(ctx, second, metav1.CreateOptions{})
		require.NoError(t, err)
		first, err := c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{})
		require.NoError(t, err)
		assert.Equal(t, 10*time.Second, stored.CreationTimestamp.Sub(first.CreationTimestamp.Time), "began at %s", began)
	})
}
