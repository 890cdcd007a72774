package kube_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// The unsimulated fields of a Job's template and of a pod's spec are immutable too.
func TestImmutable(t *testing.T) {
	k := newCluster(t, nil)
	jobs, pods := k.Clientset().BatchV1().Jobs("default"), k.Clientset().CoreV1().Pods("default")
	j := pi()
	j.Spec.Suspend = new(true)
	stale, err := jobs.Create(ctx, j, metav1.CreateOptions{})
	require.NoError(t, err)
	require.NoError(t, k.RunFor(time.Second))
	patch := func(spec string, dry ...string) error {
		_, err := jobs.Patch(ctx, "pi", types.StrategicMergePatchType, []byte(`{"spec":{"template":{"spec":`+spec+`}}}`), metav1.PatchOptions{DryRun: dry})
		return err
	}
	for _, spec := range []string{`{"serviceAccountName":"other"}`, `{"volumes":null}`, `{"containers":[{"name":"pi","envFrom":null}]}`} {
		assert.True(t, apierrors.IsInvalid(patch(spec, metav1.DryRunAll)), spec)
		assert.ErrorContains(t, patch(spec), "field is immutable", spec)
	}
	assert.NoError(t, patch(`{"nodeSelector":{"a":"b"},"containers":[{"name":"pi","resources":{"requests":{"cpu":"1"},"claims":[{"name":"gpu"}]}}]}`))
	stale.Spec.Template.Spec.Volumes = nil
	_, err = jobs.Update(ctx, stale, metav1.UpdateOptions{})
	assert.True(t, apierrors.IsConflict(err), "%v", err)

	p, err := pods.Create(ctx, &corev1.Pod{ObjectMeta: j.ObjectMeta, Spec: j.Spec.Template.Spec}, metav1.CreateOptions{})
	require.NoError(t, err)
	p.Spec.ServiceAccountName = "other"
	_, err = pods.Update(ctx, p, metav1.UpdateOptions{})
	assert.True(t, apierrors.IsInvalid(err), "%v", err)
}
