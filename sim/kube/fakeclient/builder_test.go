package fakeclient_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/fakeclient"
	"github.com/jobsim/jobsim/sim/workload"
)

func newJob(name string) *batchv1.Job {
	return &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default", Labels: map[string]string{"app": name}},
		Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "pi", Image: "perl:5.34"}},
		}}},
	}
}

// The preconditions and the propagation policy of a deletion reach the cluster.
func TestDeletionOptions(t *testing.T) {
	k, err := kube.New(sim.Config{Workload: workload.Hang()})
	require.NoError(t, err)
	c := fakeclient.NewClientBuilder(k, nil).Build()
	one, two := newJob("one"), newJob("two")
	require.NoError(t, c.Create(t.Context(), one))
	require.NoError(t, c.Create(t.Context(), two))
	require.NoError(t, k.RunFor(5*time.Second))
	pods := func() int {
		require.NoError(t, k.RunFor(time.Minute))
		var list corev1.PodList
		require.NoError(t, c.List(t.Context(), &list))
		return len(list.Items)
	}
	require.Equal(t, 2, pods())

	err = c.Delete(t.Context(), one, client.Preconditions{UID: &two.UID})
	assert.True(t, apierrors.IsConflict(err), "%v", err)
	require.NoError(t, c.Delete(t.Context(), one, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	assert.Equal(t, 2, pods())
	require.NoError(t, c.DeleteAllOf(t.Context(), &batchv1.Job{}, client.InNamespace("default"), client.MatchingLabels{"app": "two"},
		client.PropagationPolicy(metav1.DeletePropagationBackground)))
	assert.Equal(t, 1, pods())
	require.Error(t, c.DeleteAllOf(t.Context(), &batchv1.Job{}, client.MatchingLabels{"app": "not valid"}))

	settings := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "settings", Namespace: "default"}}
	require.NoError(t, c.Create(t.Context(), settings))
	require.NoError(t, c.Delete(t.Context(), settings))
	require.NoError(t, c.DeleteAllOf(t.Context(), settings, client.InNamespace("default")))
}
