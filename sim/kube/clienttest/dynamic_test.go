package clienttest

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"

	"github.com/jobsim/jobsim/sim"
)

func TestDynamicClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, k := t.Context(), newCluster(t, "fail x2, succeed after 1m")
		defer k.Follow(sim.RealClock{})()
		c, err := dynamic.NewForConfig(k.RESTConfig())
		require.NoError(t, err)
		reports := c.Resource(reportVersion.WithResource("reports")).Namespace("default")
		jobs := c.Resource(batchv1.SchemeGroupVersion.WithResource("jobs")).Namespace("default")

		report, err := reports.Create(ctx, read[unstructured.Unstructured](t, "report.yaml"), metav1.CreateOptions{})
		require.NoError(t, err)
		manifest := read[unstructured.Unstructured](t, "job.yaml")
		manifest.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(report, report.GroupVersionKind())})
		job, err := jobs.Apply(ctx, "pi", manifest, metav1.ApplyOptions{FieldManager: "first"})
		require.NoError(t, err)

		require.NoError(t, unstructured.SetNestedField(manifest.Object, int64(9), "spec", "backoffLimit"))
		_, err = jobs.Apply(ctx, "pi", manifest, metav1.ApplyOptions{FieldManager: "second"})
		assert.True(t, apierrors.IsConflict(err), "%v", err)

		w, err := jobs.Watch(ctx, metav1.ListOptions{ResourceVersion: job.GetResourceVersion(), TimeoutSeconds: new(int64(600))})
		require.NoError(t, err)
		defer w.Stop()
		count := func(field string) int64 {
			n, _, err := unstructured.NestedInt64(job.Object, "status", field)
			require.NoError(t, err)
			return n
		}
		for count("succeeded") == 0 {
			e := <-w.ResultChan()
			require.Equal(t, watch.Modified, e.Type)
			job = e.Object.(*unstructured.Unstructured)
		}
		assert.EqualValues(t, 2, count("failed"))

		require.NoError(t, reports.Delete(ctx, "sales", metav1.DeleteOptions{}))
		e := <-w.ResultChan()
		for e.Type == watch.Modified {
			e = <-w.ResultChan()
		}
		assert.Equal(t, watch.Deleted, e.Type)
	})
}
