package simenv_test

import (
	"context"
	"errors"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// t stands for the parameter of a test function. To run the example, copy its body into such a function.
var t *testing.T

// An example gets no *testing.T, so this test runs the example.
func TestExample(test *testing.T) {
	t = test
	ExampleExplore()
}

// The function passes, because it waits for the Job to end. It would fail if it gave up at the first
// failed pod. With go test -v, Explore warns that it does not retry a failed request.
func ExampleExplore() {
	// This is the code under test.
	runJob := func(ctx context.Context, clientset kubernetes.Interface) error {
		jobs := clientset.BatchV1().Jobs("default")
		j := &batchv1.Job{Name: "migrate"}
		j.Spec.Template.Spec = corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "main", Image: "migrate:1"}},
		}
		if _, err := jobs.Create(ctx, j, metav1.CreateOptions{}); err != nil {
			return err
		}
		return wait.PollUntilContextCancel(ctx, time.Minute, true, func(ctx context.Context) (bool, error) {
			j, err := jobs.Get(ctx, "migrate", metav1.GetOptions{})
			if err != nil {
				return false, err
			}
			for _, c := range j.Status.Conditions {
				if c.Type == batchv1.JobFailed && c.Status == corev1.ConditionTrue {
					return false, errors.New(c.Message)
				}
			}
			return j.Status.CompletionTime != nil, nil
		})
	}

	// In func TestRunJob(t *testing.T):
	simenv.Explore(t, simenv.Scenario{Run: func(t testing.TB, c *simenv.Case) error {
		return runJob(t.Context(), kubernetes.NewForConfigOrDie(c.Config))
	}})
}
