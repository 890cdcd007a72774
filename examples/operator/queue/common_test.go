package queue

import (
	"testing"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
)

// pool is the node selector that both tests use.

var pool = map[string]string{"pool": "batch"}

func submit(t testing.TB, c kubernetes.Interface, name, priority string) {
	t.Helper()
	_, err := c.BatchV1().Jobs("default").Create(t.Context(), &batchv1.Job{
		Name: name, Labels: map[string]string{Label: priority},
		Spec: batchv1.JobSpec{Suspend: new(true), Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "work", Image: "busybox:1.37"}},
		}}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
}
