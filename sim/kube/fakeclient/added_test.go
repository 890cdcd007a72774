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
)

// A CronJob, its Job and the Job's running pod can be added to another cluster in any order, and continue there.
func TestAddedWhileRunning(t *testing.T) {
	cron := &batchv1.CronJob{ObjectMeta: newJob("pi").ObjectMeta, Spec: batchv1.CronJobSpec{
		Schedule: "1 * * * *", JobTemplate: batchv1.JobTemplateSpec{Spec: newJob("pi").Spec},
	}}
	k, c := start(t, cron)
	require.NoError(t, k.RunFor(65*time.Second))
	p := &podsOf(t, c)[0]
	j := read(t, c, newJob(p.OwnerReferences[0].Name))
	cron = read(t, c, cron)
	for _, objects := range [][]client.Object{{cron.DeepCopy(), j.DeepCopy(), p.DeepCopy()}, {p.DeepCopy(), j.DeepCopy(), cron.DeepCopy()}} {
		k, c := startAt(t, j.Status.StartTime.Add(5*time.Second), objects...)
		require.NoError(t, k.RunFor(10*time.Minute))
		assert.Len(t, podsOf(t, c), 1)
		assert.Equal(t, corev1.PodSucceeded, read(t, c, p).Status.Phase)
		assert.EqualValues(t, 1, read(t, c, j).Status.Succeeded)
		assert.NotNil(t, read(t, c, cron).Status.LastSuccessfulTime)
	}
}

// A fixture keeps its creationTimestamp and even an invalid status, and can be updated.
func TestAddedFixture(t *testing.T) {
	j, created := newJob("pi"), metav1.Unix(1000, 0)
	status := batchv1.JobStatus{Succeeded: 1, Conditions: []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}}
	j.CreationTimestamp, j.Status = created, status
	k, c := start(t, j)
	j.Labels["more"] = "yes"
	require.NoError(t, c.Update(t.Context(), j))
	require.NoError(t, k.Run())
	assert.Equal(t, status, read(t, c, j).Status)
	assert.Equal(t, created, read(t, c, j).CreationTimestamp)
	assert.Empty(t, podsOf(t, c))
}

func TestAddedAndRefused(t *testing.T) {
	k, c := start(t)
	j := newJob("pi")
	j.Spec.Parallelism, j.Status.Active = new(int32(-1)), 1
	assert.True(t, apierrors.IsInvalid(k.Tracker().Add(j)))
	assert.True(t, apierrors.IsNotFound(c.Get(t.Context(), client.ObjectKeyFromObject(j), j)))
}
