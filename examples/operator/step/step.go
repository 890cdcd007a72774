// Package step is an example workflow step that runs a Job. If the Job fails
// with a retryable exit code, the step runs another Job.
package step

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
)

// Step is one step of a workflow.
type Step struct {
	Name, Image string
	// RetryOn lists the exit codes after which the step waits for Wait and then runs another Job.
	RetryOn []int32
	Wait    time.Duration
	Tries   int
}

// ExitError is the error of a step whose last Job has failed.
type ExitError struct {
	Job  string
	Code int32
}

func (e *ExitError) Error() string { return fmt.Sprintf("job %s: exit code %d", e.Job, e.Code) }

// Run runs the step to its end.
func (s Step) Run(ctx context.Context, c kubernetes.Interface) error {
	for try := 1; ; try++ {
		name := fmt.Sprintf("%s-%d", s.Name, try)
		code, err := s.runJob(ctx, c, name)
		switch {
		case err != nil:
			return err
		case code == 0:
			return nil
		case try == s.Tries || !slices.Contains(s.RetryOn, code):
			return &ExitError{name, code}
		}
		select {
		case <-time.After(s.Wait):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// runJob creates a Job, waits for it to finish and returns the exit code of its only pod.
func (s Step) runJob(ctx context.Context, c kubernetes.Interface, name string) (code int32, err error) {
	jobs := c.BatchV1().Jobs("default")
	_, err = jobs.Create(ctx, &batchv1.Job{
		Name: name,
		Spec: batchv1.JobSpec{BackoffLimit: new(int32(0)), Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "step", Image: s.Image}},
		}}},
	}, metav1.CreateOptions{})
	if err != nil {
		return 0, err
	}
	err = wait.PollUntilContextCancel(ctx, 5*time.Second, true, func(ctx context.Context) (bool, error) {
		j, err := jobs.Get(ctx, name, metav1.GetOptions{})
		return err == nil && slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
			return c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed
		}), err
	})
	if err != nil {
		return 0, err
	}
	pods, err := c.CoreV1().Pods("default").List(ctx, metav1.ListOptions{LabelSelector: batchv1.JobNameLabel + "=" + name})
	if err != nil {
		return 0, err
	}
	for _, p := range pods.Items {
		for _, c := range p.Status.ContainerStatuses {
			if c.State.Terminated != nil {
				return c.State.Terminated.ExitCode, nil
			}
		}
	}
	return 0, fmt.Errorf("job %s has no pod that has ended", name)
}
