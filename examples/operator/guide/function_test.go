package demo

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

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestMigrate(t *testing.T) {
	simenv.Explore(t, simenv.Scenario{
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 2m")},
		Run: func(t testing.TB, c *simenv.Case) error {
			return Migrate(t.Context(), kubernetes.NewForConfigOrDie(c.Config))
		},
	})
}

// Migrate is your code. It does not import jobsim.
func Migrate(ctx context.Context, client kubernetes.Interface) error {
	jobs := client.BatchV1().Jobs("default")
	j := &batchv1.Job{Name: "migrate"}
	j.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{{Name: "main", Image: "migrate:1"}}}
	if _, err := jobs.Create(ctx, j, metav1.CreateOptions{}); err != nil {
		return err
	}
	return wait.PollUntilContextCancel(ctx, 30*time.Second, false, func(ctx context.Context) (bool, error) {
		j, err := jobs.Get(ctx, "migrate", metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		for _, c := range j.Status.Conditions {
			if c.Type == batchv1.JobFailed {
				return false, errors.New(c.Message)
			}
		}
		return j.Status.CompletionTime != nil, nil
	})
}
