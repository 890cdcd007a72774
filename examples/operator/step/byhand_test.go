package step

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
)

// This is TestStep without jobsim. A goroutine stands in for the cluster and finishes each Job at
// once, so the step's duration is not tested.
func TestStepByHand(t *testing.T) {
	for _, test := range []struct {
		name  string
		codes []int32
		err   string
	}{
		{"works at once", []int32{0}, ""},
		{"works the second time", []int32{75, 0}, ""},
		{"is not worth a second try", []int32{1}, "job load-1: exit code 1"},
		{"gives up", []int32{75, 75, 75}, "job load-3: exit code 75"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := fake.NewClientset()
				w, err := c.BatchV1().Jobs("default").Watch(t.Context(), metav1.ListOptions{})
				require.NoError(t, err)
				defer w.Stop()
				go func() {
					for _, code := range test.codes {
						j, ok := (<-w.ResultChan()).Object.(*batchv1.Job)
						if !ok {
							return
						}
						endByHand(t, c, j, code)
						<-w.ResultChan() // skip the event for the status update
					}
				}()

				err = load.Run(t.Context(), c)
				if test.err == "" {
					require.NoError(t, err)
				} else {
					require.EqualError(t, err, test.err)
				}
			})
		})
	}
}

// endByHand writes the pod and the status that the Job controller and the kubelet would write.
func endByHand(t *testing.T, c kubernetes.Interface, j *batchv1.Job, code int32) {
	state := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}
	_, err := c.CoreV1().Pods("default").Create(t.Context(), &corev1.Pod{
		Name: j.Name + "-abcde", Labels: map[string]string{batchv1.JobNameLabel: j.Name},
		Spec:   j.Spec.Template.Spec,
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "step", State: state}}},
	}, metav1.CreateOptions{})
	assert.NoError(t, err)
	end := batchv1.JobCondition{Type: batchv1.JobComplete, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}
	if code != 0 {
		end.Type, end.Reason = batchv1.JobFailed, batchv1.JobReasonBackoffLimitExceeded
	}
	j = j.DeepCopy()
	j.Status.Conditions = append(j.Status.Conditions, end)
	_, err = c.BatchV1().Jobs("default").UpdateStatus(t.Context(), j, metav1.UpdateOptions{})
	assert.NoError(t, err)
}
