package fakeclient_test

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/fakeclient"
	"github.com/jobsim/jobsim/sim/workload"
)

// This example creates, reads and deletes a Job through controller-runtime's client, as an operator would.
// The first pod fails, and the second succeeds.
func ExampleNewClientBuilder() {
	ctx := context.Background()
	k, err := kube.New(sim.Config{Workload: workload.Sequence(workload.Fail(), workload.Succeed())})
	if err != nil {
		panic(err)
	}
	c := fakeclient.NewClientBuilder(k, nil).Build()
	pi := &batchv1.Job{
		Name: "pi", Namespace: "default",
		Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "pi", Image: "perl:5.34"}},
		}}},
	}
	if err := c.Create(ctx, pi); err != nil {
		panic(err)
	}
	if err := k.Run(); err != nil {
		panic(err)
	}
	var j batchv1.Job
	if err := c.Get(ctx, client.ObjectKey{Namespace: "default", Name: "pi"}, &j); err != nil {
		panic(err)
	}
	fmt.Println("failed:", j.Status.Failed, "succeeded:", j.Status.Succeeded)

	// The propagation policy reaches the cluster, so the Job's pods remain.
	if err := c.Delete(ctx, &j, client.PropagationPolicy("Orphan")); err != nil {
		panic(err)
	}
	if err := k.Run(); err != nil {
		panic(err)
	}
	var pods corev1.PodList
	if err := c.List(ctx, &pods); err != nil {
		panic(err)
	}
	fmt.Println("pods left:", len(pods.Items))
	// Output:
	// failed: 1 succeeded: 1
	// pods left: 2
}
