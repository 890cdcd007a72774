package simenv_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestRealClient follows the recipe of docs/reference/operators.md that replaces fakeclient with client-go 0.38.
// It is in this package because the tests of package kube do not compile with that version.
// TestRecipeForNewestClientGo in internal/dev/tools/release also runs a copy of this file in a new module.
func TestRealClient(t *testing.T) {
	ctx := t.Context()
	k, err := kube.New(sim.Config{Workload: workload.MustParseRun("fail, succeed after 1m")})
	require.NoError(t, err)
	require.NoError(t, k.InstallCRDs("../testdata/crds"))
	fixture := &corev1.ConfigMap{Name: "settings", Namespace: "default", Data: map[string]string{"a": "b"}}
	require.NoError(t, k.Tracker(scheme.Scheme).Add(fixture))
	c, err := client.New(k.RESTConfig(), client.Options{Scheme: scheme.Scheme})
	require.NoError(t, err)

	var settings corev1.ConfigMap
	require.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(fixture), &settings))
	assert.Equal(t, "b", settings.Data["a"])

	backup := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.com/v1",
		"kind":       "Backup",
		"metadata":   map[string]any{"name": "daily", "namespace": "default"},
	}}
	require.NoError(t, c.Apply(ctx, client.ApplyConfigurationFromUnstructured(backup), client.FieldOwner("test")))
	assert.NotEmpty(t, backup.GetUID())

	export := kube.ToJob(job.New("export", "export:1"), nil)
	export.Namespace = "default"
	require.NoError(t, c.Create(ctx, export))
	require.NoError(t, k.RunFor(time.Hour))
	require.NoError(t, c.Get(ctx, client.ObjectKeyFromObject(export), export))
	assert.EqualValues(t, 1, export.Status.Failed)
	assert.EqualValues(t, 1, export.Status.Succeeded)

	var pods corev1.PodList
	require.NoError(t, c.List(ctx, &pods, client.MatchingLabels{batchv1.JobNameLabel: "export"}))
	assert.Len(t, pods.Items, 2)
	assert.ErrorContains(t, c.List(ctx, &pods, client.MatchingFields{".metadata.controller": "export"}), "not supported",
		"the client has no field indexes")
}
