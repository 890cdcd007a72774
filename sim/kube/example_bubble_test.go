package kube_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// watchInABubble tests code that uses a watch to wait for its Job.
func watchInABubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{Workload: workload.After(time.Hour, workload.Succeed())})
		require.NoError(t, err)
		defer k.Follow(sim.RealClock{})() // without Follow, the cluster would not advance while the code waits
		jobs, began := k.Clientset().BatchV1().Jobs("default"), time.Now()

		w, err := jobs.Watch(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		defer w.Stop()
		j := &batchv1.Job{
			Name: "pi", Namespace: "default",
			Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
				RestartPolicy: corev1.RestartPolicyNever,
				Containers:    []corev1.Container{{Name: "pi", Image: "perl:5.34"}},
			}}},
		}
		_, err = jobs.Create(t.Context(), j, metav1.CreateOptions{})
		require.NoError(t, err)
		for e := range w.ResultChan() {
			if e.Object.(*batchv1.Job).Status.Succeeded == 1 {
				break
			}
		}
		require.Equal(t, time.Hour, time.Since(began).Round(time.Minute))
	})
}

// In a testing/synctest bubble, waiting for an hour takes no real time. A bubble needs a
// *testing.T, which an Example does not have, so TestWatchInABubble runs the function shown here.
func Example_bubble() {
	_ = watchInABubble
}
