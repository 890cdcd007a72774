package kube_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	crclient "sigs.k8s.io/controller-runtime/pkg/client"
	crfake "sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/workload"
)

// halfway returns a Job with one of two completions done, and its succeeded pod, as if exported from another cluster.
func halfway() (*batchv1.Job, *corev1.Pod) {
	began := metav1.NewTime(time.Date(2025, 3, 1, 12, 0, 0, 0, time.UTC))
	j := pi()
	j.UID = "0b1e5c2a-0000-4000-8000-000000000001"
	j.Spec.Completions = new(int32(2))
	labels := map[string]string{job.ControllerUIDLabel: string(j.UID), job.NameLabel: j.Name}
	j.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{job.ControllerUIDLabel: string(j.UID)}}
	j.Status = batchv1.JobStatus{StartTime: &began, Succeeded: 1, Ready: new(int32(0)), Terminating: new(int32(0)), UncountedTerminatedPods: &batchv1.UncountedTerminatedPods{}}
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Name: "pi-first", Namespace: j.Namespace, UID: "0b1e5c2a-0000-4000-8000-000000000002", Labels: labels,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(j, batchv1.SchemeGroupVersion.WithKind(job.Kind))},
		},
		Spec:   j.Spec.Template.Spec,
		Status: corev1.PodStatus{Phase: corev1.PodSucceeded},
	}
	return j, p
}

// Added objects keep their UID and status, so a Job still owns its pods and continues where it left off.
func TestAdded(t *testing.T) {
	for _, isRuntime := range []bool{false, true} {
		t.Run(fmt.Sprintf("by controller-runtime: %t", isRuntime), func(t *testing.T) {
			k := newCluster(t, workload.Succeed())
			j, p := halfway()
			if isRuntime {
				crfake.NewClientBuilder().WithObjectTracker(k.Tracker()).WithObjects(j, p).Build()
			} else {
				require.NoError(t, k.Tracker().Add(j))
				require.NoError(t, k.Tracker().Add(p))
			}
			require.NoError(t, k.Run())

			c := k.Clientset()
			ended, err := c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{})
			require.NoError(t, err)
			assert.Equal(t, j.UID, ended.UID)
			assert.Equal(t, j.Status.StartTime.Unix(), ended.Status.StartTime.Unix())
			assert.Equal(t, int32(2), ended.Status.Succeeded)
			assert.True(t, condition(ended, batchv1.JobComplete))
			pods, err := c.CoreV1().Pods("default").List(ctx, metav1.ListOptions{})
			require.NoError(t, err)
			var uids []types.UID
			for _, p := range pods.Items {
				assert.Equal(t, j.UID, p.OwnerReferences[0].UID)
				uids = append(uids, p.UID)
			}
			assert.Len(t, uids, 2)
			assert.Contains(t, uids, p.UID)
		})
	}
}

// An object that is added with a deletionTimestamp stays terminating, so code that removes a finalizer can be tested.
func TestAddedWhileDeleted(t *testing.T) {
	k := newCluster(t, nil)
	j := pi()
	j.Finalizers, j.DeletionTimestamp = []string{"example.com/mine"}, new(metav1.Now())
	c := crfake.NewClientBuilder().WithObjectTracker(k.Tracker()).WithObjects(j).Build()
	key := crclient.ObjectKeyFromObject(j)
	require.NoError(t, c.Get(ctx, key, j))
	require.NotNil(t, j.DeletionTimestamp)
	j.Finalizers = nil
	require.NoError(t, c.Update(ctx, j))
	assert.ErrorContains(t, c.Get(ctx, key, j), "not found")
}
