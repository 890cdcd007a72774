package fakeclient_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	coreac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/kube/fakeclient"
)

// A server-side apply creates objects of kinds that are not simulated, and tracks the owners of their fields.
func TestApplyOfOtherKinds(t *testing.T) {
	k, c := start(t)
	maps := k.Clientset().CoreV1().ConfigMaps("default")
	with := func(name, key, value string) *coreac.ConfigMapApplyConfiguration {
		return coreac.ConfigMap(name, "default").WithData(map[string]string{key: value})
	}
	m, err := maps.Apply(t.Context(), with("one", "a", "0"), metav1.ApplyOptions{FieldManager: "dry", DryRun: []string{metav1.DryRunAll}})
	require.NoError(t, err)
	assert.Equal(t, "0", m.Data["a"])
	first, err := maps.Apply(t.Context(), with("one", "a", "1"), metav1.ApplyOptions{FieldManager: "me"})
	require.NoError(t, err)
	assert.NotEmpty(t, first.UID)
	first.Data["b"] = "2"
	_, err = maps.Update(t.Context(), first, metav1.UpdateOptions{FieldManager: "you"})
	require.NoError(t, err)
	_, err = maps.Apply(t.Context(), with("one", "b", "3"), metav1.ApplyOptions{FieldManager: "me"})
	assert.True(t, apierrors.IsConflict(err), "%v", err)
	m, err = maps.Apply(t.Context(), with("one", "b", "3"), metav1.ApplyOptions{FieldManager: "me", Force: true})
	require.NoError(t, err)
	assert.Equal(t, map[string]string{"b": "3"}, m.Data)
	assert.Equal(t, first.UID, m.UID)

	require.NoError(t, c.Apply(t.Context(), with("two", "a", "1"), client.FieldOwner("me")))
	second := with("two", "b", "2")
	require.NoError(t, c.Apply(t.Context(), second, client.FieldOwner("you")))
	assert.Equal(t, map[string]string{"a": "1", "b": "2"}, second.Data)
}

func TestApplyOfACustomResource(t *testing.T) {
	k, _ := start(t)
	c := fakeclient.NewClientBuilder(k, runtime.NewScheme()).Build()
	var o *unstructured.Unstructured
	for _, owner := range []string{"me", "you"} {
		o = &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "example.com/v1", "kind": "Backup",
			"metadata": map[string]any{"name": "nightly", "namespace": "default"}, "spec": map[string]any{owner: "yes"},
		}}
		require.NoError(t, c.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(o), client.FieldOwner(owner)))
	}
	require.NoError(t, c.Update(t.Context(), o))
	assert.Equal(t, map[string]any{"me": "yes", "you": "yes"}, read(t, c, o).Object["spec"])
}
