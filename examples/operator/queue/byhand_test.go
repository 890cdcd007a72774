package queue

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
)

// This is TestQueue without jobsim. After each step of the queue, the test writes the status that
// its author expects from the Job controller.
func TestQueueByHand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := fake.NewClientset()
		go (&Queue{Client: c, Slots: 1, Pool: pool}).Run(t.Context())
		time.Sleep(time.Second) // the queue fills its cache first

		submit(t, c, "first", "0")
		submit(t, c, "second", "0")
		assert.Equal(t, []string{"first"}, resumed(t, c))
		startByHand(t, c, "first")
		time.Sleep(3 * time.Minute)

		submit(t, c, "urgent", "9")
		assert.Empty(t, resumed(t, c), "the first has still to stop")
		stopByHand(t, c, "first")
		assert.Equal(t, []string{"urgent"}, resumed(t, c))
		startByHand(t, c, "urgent")
		time.Sleep(10 * time.Minute)
		completeByHand(t, c, "urgent")

		assert.Equal(t, []string{"first"}, resumed(t, c))
		startByHand(t, c, "first")
		time.Sleep(10 * time.Minute)
		completeByHand(t, c, "first")

		assert.Equal(t, []string{"second"}, resumed(t, c))
		startByHand(t, c, "second")
		time.Sleep(10 * time.Minute)
		completeByHand(t, c, "second")
		assert.Empty(t, resumed(t, c))

		j, err := c.BatchV1().Jobs("default").Get(t.Context(), "first", metav1.GetOptions{})
		require.NoError(t, err)
		assert.Equal(t, pool, j.Spec.Template.Spec.NodeSelector)
	})
}

// resumed waits until the queue is idle, and returns the names of the Jobs that are not suspended.
func resumed(t *testing.T, c kubernetes.Interface) (names []string) {
	t.Helper()
	synctest.Wait()
	list, err := c.BatchV1().Jobs("default").List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	for _, j := range list.Items {
		if !*j.Spec.Suspend && !isFinished(&j) {
			names = append(names, j.Name)
		}
	}
	return names
}

func setStatus(t *testing.T, c kubernetes.Interface, name string, set func(*batchv1.JobStatus, metav1.Time)) {
	t.Helper()
	j, err := c.BatchV1().Jobs("default").Get(t.Context(), name, metav1.GetOptions{})
	require.NoError(t, err)
	set(&j.Status, metav1.Now())
	_, err = c.BatchV1().Jobs("default").UpdateStatus(t.Context(), j, metav1.UpdateOptions{})
	require.NoError(t, err)
}

func startByHand(t *testing.T, c kubernetes.Interface, name string) {
	setStatus(t, c, name, func(s *batchv1.JobStatus, now metav1.Time) {
		s.StartTime, s.Active, s.Ready = &now, 1, new(int32(1))
		s.Conditions = []batchv1.JobCondition{{Type: batchv1.JobSuspended, Status: corev1.ConditionFalse, LastTransitionTime: now}}
	})
}

func stopByHand(t *testing.T, c kubernetes.Interface, name string) {
	setStatus(t, c, name, func(s *batchv1.JobStatus, now metav1.Time) {
		s.StartTime, s.Active, s.Ready = nil, 0, new(int32(0))
		s.Conditions = []batchv1.JobCondition{{Type: batchv1.JobSuspended, Status: corev1.ConditionTrue, LastTransitionTime: now}}
	})
}

func completeByHand(t *testing.T, c kubernetes.Interface, name string) {
	setStatus(t, c, name, func(s *batchv1.JobStatus, now metav1.Time) {
		s.Active, s.Ready, s.Succeeded, s.CompletionTime = 0, new(int32(0)), 1, &now
		s.Conditions = append(s.Conditions, batchv1.JobCondition{Type: batchv1.JobComplete, Status: corev1.ConditionTrue, LastTransitionTime: now})
	})
}
