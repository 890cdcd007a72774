package backup

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// This is TestBackup without jobsim. The test writes every status by hand, and nothing checks that
// a real cluster would write the same.
func TestBackupByHand(t *testing.T) {
	killed := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}
	broken := &corev1.ContainerStateTerminated{ExitCode: 3, Reason: "Error"}
	worked := &corev1.ContainerStateTerminated{Reason: "Completed"}
	for _, test := range []struct {
		name    string
		ends    []*corev1.ContainerStateTerminated
		phase   Phase
		message string
	}{
		{"works at once", []*corev1.ContainerStateTerminated{worked}, Done, ""},
		{"works with more memory", []*corev1.ContainerStateTerminated{killed, worked}, Done, ""},
		{"never has enough memory", []*corev1.ContainerStateTerminated{killed, killed}, Failed, "OOMKilled (exit code 137)"},
		{"is broken", []*corev1.ContainerStateTerminated{broken}, Failed, "Error (exit code 3)"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(nightly()).WithStatusSubresource(nightly()).Build()
			reconciled(t, c)
			for _, end := range test.ends {
				b := reconciled(t, c)
				endByHand(t, c, b.jobName(), end)
				reconciled(t, c)
			}

			b := reconciled(t, c)
			assert.Equal(t, test.phase, b.Status.Phase)
			assert.Contains(t, b.Status.Message, test.message)
			var jobs batchv1.JobList
			require.NoError(t, c.List(t.Context(), &jobs))
			assert.Len(t, jobs.Items, len(test.ends))
		})
	}
}

// endByHand writes the pod and the status that the Job controller and the kubelet would write.
func endByHand(t *testing.T, c client.Client, name string, end *corev1.ContainerStateTerminated) {
	t.Helper()
	var j batchv1.Job
	require.NoError(t, c.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: name}, &j))
	p := &corev1.Pod{
		Namespace: "default", Name: name + "-abcde", Labels: map[string]string{batchv1.JobNameLabel: name},
		Spec: j.Spec.Template.Spec,
	}
	require.NoError(t, c.Create(t.Context(), p))
	p.Status.Phase = corev1.PodSucceeded
	if end.ExitCode != 0 {
		p.Status.Phase = corev1.PodFailed
	}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "dump", State: corev1.ContainerState{Terminated: end}}}
	require.NoError(t, c.Status().Update(t.Context(), p))

	now := metav1.Now()
	j.Status.StartTime = &now
	if end.ExitCode == 0 {
		j.Status.Succeeded, j.Status.CompletionTime = 1, &now
		j.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue, LastTransitionTime: now}}
	} else {
		j.Status.Failed = 1
		j.Status.Conditions = []batchv1.JobCondition{{
			Type: batchv1.JobFailed, Status: corev1.ConditionTrue, LastTransitionTime: now,
			Reason: batchv1.JobReasonBackoffLimitExceeded, Message: "Job has reached the specified backoff limit",
		}}
	}
	require.NoError(t, c.Status().Update(t.Context(), &j))
}
