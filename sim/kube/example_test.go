package kube_test

import (
	"context"
	"fmt"
	"time"

	"github.com/benbjohnson/clock"
	"github.com/jonboulle/clockwork"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	testclock "k8s.io/utils/clock/testing"
	crclient "sigs.k8s.io/controller-runtime/pkg/client"
	crfake "sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// exampleJob returns the Job that the code under test creates.
func exampleJob() *batchv1.Job {
	return &batchv1.Job{
		Name: "pi", Namespace: "default",
		Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "pi", Image: "perl:5.34"}},
		}}},
	}
}

func show(j *batchv1.Job) {
	for _, c := range j.Status.Conditions {
		fmt.Println(c.Type, c.Status, c.LastTransitionTime.UTC().Format("15:04:05"))
	}
	fmt.Println("failed:", j.Status.Failed, "succeeded:", j.Status.Succeeded)
}

// This example creates and reads a Job through client-go's fake clientset. The first pod fails, and the
// second succeeds.
func ExampleCluster_Clientset() {
	ctx := context.Background()
	k, err := kube.New(sim.Config{Workload: workload.Sequence(workload.Fail(), workload.Succeed())})
	if err != nil {
		panic(err)
	}
	c := k.Clientset()
	if _, err := c.BatchV1().Jobs("default").Create(ctx, exampleJob(), metav1.CreateOptions{}); err != nil {
		panic(err)
	}
	if err := k.Run(); err != nil {
		panic(err)
	}
	j, err := c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{})
	if err != nil {
		panic(err)
	}
	show(j)
	// Output:
	// SuccessCriteriaMet True 00:00:11
	// Complete True 00:00:11
	// failed: 1 succeeded: 1
}

// This example creates and reads a Job through controller-runtime's fake client. The first pod fails, and
// the second succeeds.
func ExampleCluster_Tracker() {
	ctx := context.Background()
	k, err := kube.New(sim.Config{Workload: workload.Sequence(workload.Fail(), workload.Succeed())})
	if err != nil {
		panic(err)
	}
	c := crfake.NewClientBuilder().WithObjectTracker(k.Tracker()).Build()
	j := exampleJob()
	if err := c.Create(ctx, j); err != nil {
		panic(err)
	}
	if err := k.Run(); err != nil {
		panic(err)
	}
	if err := c.Get(ctx, crclient.ObjectKeyFromObject(j), j); err != nil {
		panic(err)
	}
	show(j)
	// Output:
	// SuccessCriteriaMet True 00:00:11
	// Complete True 00:00:11
	// failed: 1 succeeded: 1
}

// A test can drive the cluster with its own mock clock, here from k8s.io/utils.
func ExampleCluster_Follow() {
	ctx := context.Background()
	k, err := kube.New(sim.Config{Workload: workload.After(time.Hour, workload.Succeed())})
	if err != nil {
		panic(err)
	}
	clock := testclock.NewFakeClock(sim.DefaultStart)
	defer k.Follow(clock)()
	jobs := k.Clientset().BatchV1().Jobs("default")
	if _, err := jobs.Create(ctx, exampleJob(), metav1.CreateOptions{}); err != nil {
		panic(err)
	}
	for range 2 {
		clock.Step(40 * time.Minute)
		j, err := jobs.Get(ctx, "pi", metav1.GetOptions{})
		if err != nil {
			panic(err)
		}
		fmt.Println("succeeded:", j.Status.Succeeded)
	}
	// Output:
	// succeeded: 0
	// succeeded: 1
}

// withJob returns a cluster that contains exampleJob.
func withJob(w workload.Workload) *kube.Cluster {
	k, err := kube.New(sim.Config{Workload: w})
	if err != nil {
		panic(err)
	}
	if _, err := k.Clientset().BatchV1().Jobs("default").Create(context.Background(), exampleJob(), metav1.CreateOptions{}); err != nil {
		panic(err)
	}
	return k
}

// status returns the current status of the example Job.
func status(k *kube.Cluster) batchv1.JobStatus {
	j, err := k.Clientset().BatchV1().Jobs("default").Get(context.Background(), "pi", metav1.GetOptions{})
	if err != nil {
		panic(err)
	}
	return j.Status
}

// A test can inspect a Job while it runs.
func ExampleCluster_RunFor() {
	k := withJob(workload.After(time.Hour, workload.Succeed()))
	for range 2 {
		if err := k.RunFor(40 * time.Minute); err != nil {
			panic(err)
		}
		fmt.Println("active:", status(k).Active, "succeeded:", status(k).Succeeded)
	}
	// Output:
	// active: 1 succeeded: 0
	// active: 0 succeeded: 1
}

// A test can stop the simulation at the moment when a condition becomes true.
func ExampleCluster_RunUntil() {
	k := withJob(workload.After(time.Minute, workload.Fail()))
	if err := k.RunUntil(func(c *sim.Cluster) bool { return c.Job("default", "pi").Status.Failed == 2 }); err != nil {
		panic(err)
	}
	fmt.Println("active:", status(k).Active, "failed:", status(k).Failed)
	// Output:
	// active: 0 failed: 2
}

// In real time, a test can poll for a condition, as envtest suites do.
func ExampleCluster_Follow_realTime() {
	k := withJob(workload.Succeed())
	defer k.Follow(sim.RealClock{})()
	for status(k).Succeeded == 0 {
		time.Sleep(10 * time.Millisecond)
	}
	fmt.Println("succeeded:", status(k).Succeeded)
	// Output:
	// succeeded: 1
}

// A test can drive the cluster with a jonboulle/clockwork clock.
func ExampleCluster_Follow_clockwork() {
	k := withJob(workload.After(time.Hour, workload.Succeed()))
	fake := clockwork.NewFakeClock()
	defer k.Follow(fake)()
	fake.Advance(2 * time.Hour)
	fmt.Println("succeeded:", status(k).Succeeded)
	// Output:
	// succeeded: 1
}

// A test can drive the cluster with a benbjohnson/clock clock.
func ExampleCluster_Follow_benbjohnson() {
	k := withJob(workload.After(time.Hour, workload.Succeed()))
	mock := clock.NewMock()
	defer k.Follow(mock)()
	mock.Add(2 * time.Hour)
	fmt.Println("succeeded:", status(k).Succeeded)
	// Output:
	// succeeded: 1
}

// An operator creates a new Job whenever one fails. Outside a bubble, the operator and the cluster
// take turns. TestOperatorInABubble shows an operator that runs concurrently and uses an informer.
func Example_operator() {
	k, err := kube.New(sim.Config{Workload: workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Job == "pi-3" {
			return workload.Succeed().Run(a)
		}
		return workload.Outcome{ExitCode: 1}
	})})
	if err != nil {
		panic(err)
	}
	ctx, jobs := context.Background(), k.Clientset().BatchV1().Jobs("default")
	for n, failed := 1, true; failed; n++ {
		j := exampleJob()
		j.Name, j.Spec.BackoffLimit = fmt.Sprint("pi-", n), new(int32(0))
		if _, err := jobs.Create(ctx, j, metav1.CreateOptions{}); err != nil {
			panic(err)
		}
		if err := k.Run(); err != nil {
			panic(err)
		}
		if j, err = jobs.Get(ctx, j.Name, metav1.GetOptions{}); err != nil {
			panic(err)
		}
		failed = j.Status.Failed > 0
		fmt.Println(j.Name, "failed:", failed)
	}
	// Output:
	// pi-1 failed: true
	// pi-2 failed: true
	// pi-3 failed: false
}
