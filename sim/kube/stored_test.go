package kube_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	crclient "sigs.k8s.io/controller-runtime/pkg/client"
	crfake "sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// controller-runtime's fake client passes the tracker only a typed copy of an Unstructured object,
// so the tracker must store the resourceVersion that the client has chosen.
func TestUnstructuredNeedsNoReadBetweenWrites(t *testing.T) {
	configMap := func(name string) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"namespace": "default", "name": name},
		}}
	}
	created, fixture := configMap("created"), configMap("fixture")
	c := crfake.NewClientBuilder().WithObjectTracker(newCluster(t, nil).Tracker()).WithObjects(fixture).Build()
	require.NoError(t, c.Create(ctx, created))
	for _, value := range []string{"a", "a", "b"} {
		for _, u := range []*unstructured.Unstructured{created, fixture} {
			u.Object["data"] = map[string]any{"key": value}
			require.NoError(t, c.Update(ctx, u))
		}
	}
	require.NoError(t, c.Patch(ctx, created, crclient.RawPatch("application/merge-patch+json", []byte(`{"data":{"key":"c"}}`))))
	require.NoError(t, c.Update(ctx, created))
	assert.Equal(t, "6", created.GetResourceVersion())
	assert.Equal(t, "1002", fixture.GetResourceVersion())
}

// Tests written for controller-runtime's fake client often compare resourceVersions.
func TestFakeClientCountsVersionsPerObject(t *testing.T) {
	c := crfake.NewClientBuilder().WithObjectTracker(newCluster(t, nil).Tracker()).Build()
	for _, name := range []string{"a", "b"} {
		m := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}}
		require.NoError(t, c.Create(ctx, m))
		assert.Equal(t, "1", m.ResourceVersion)
		m.Data = map[string]string{"key": "value"}
		require.NoError(t, c.Update(ctx, m))
		assert.Equal(t, "2", m.ResourceVersion)
	}
}

func TestRunOfAnEmptyClusterTakesNoTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		require.NoError(t, newCluster(t, nil).Run())
		assert.Zero(t, time.Since(start))
	})
}
