package sim_test

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// inCluster returns a cluster that has run the Job pi for 10 seconds. The Job's pod runs until it is stopped.
func inCluster(cfg sim.Config) *sim.Cluster {
	cfg.Workload = workload.Hang()
	c, err := sim.New(cfg)
	must(err)
	must(c.Create(pi()))
	must(c.RunFor(10 * time.Second))
	return c
}

// By default, the API server keeps the pods of a deleted Job and returns a warning. With the Background policy,
// which kubectl uses, the pods are deleted too.
func ExampleCluster_DeleteJob() {
	for _, policy := range []jobsim.DeletionPropagation{"", jobsim.PropagateBackground} {
		c := inCluster(sim.Config{})
		c.OnWarning(func(text string) { fmt.Println("Warning:", text) })
		must(c.DeleteJob("default", "pi", policy))
		must(c.RunFor(time.Minute))
		fmt.Printf("policy %q: %d pods\n", policy, len(c.Pods("default")))
	}
	// Output:
	// Warning: child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning
	// policy "": 1 pods
	// policy "Background": 0 pods
}

// A pod keeps running when its node loses contact with the control plane. After 350 s the pod is marked for deletion
// and the Job creates a replacement. Both pods do the same work until the node recovers.
func ExampleCluster_LoseNode() {
	c := inCluster(sim.Config{Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}})
	lost := c.PodOf("default", "pi", 1)
	must(c.LoseNode(lost.Spec.NodeName))
	must(c.RunUntil(func(c *sim.Cluster) bool { return c.PodOf("default", "pi", 2) != nil }))
	fmt.Println(c.Elapsed(), "pods:", len(c.Pods("default")))
	must(c.RecoverNode(lost.Spec.NodeName))
	must(c.RunFor(time.Minute))
	fmt.Println(c.Elapsed(), "pods:", len(c.Pods("default")))
	// Output:
	// 6m1s pods: 2
	// 7m1s pods: 1
}

// An evicted pod counts as failed, and the Job creates a replacement.
func ExampleCluster_EvictPod() {
	c := inCluster(sim.Config{})
	evicted := c.PodOf("default", "pi", 1)
	must(c.EvictPod("default", evicted.Name, sim.Memory))
	must(c.RunFor(11 * time.Second))
	status := c.Pod("default", evicted.Name).Status
	fmt.Println(status.Phase, status.Reason)
	fmt.Println("failed:", c.Job("default", "pi").Status.Failed, "pods:", len(c.Pods("default")))
	// Output:
	// Failed Evicted
	// failed: 1 pods: 2
}

// A Job does not fail when a quota rejects its pods. The controller keeps retrying with exponential back-off (1 s,
// 2 s, 4 s and so on). Here the quota is raised at 10 s, and the next retry succeeds.
func ExampleCluster_SetPodQuota() {
	c, err := sim.New(sim.Config{})
	must(err)
	must(c.SetPodQuota("default", "no-pods", 0))
	c.At(10*time.Second, func(c *sim.Cluster) error { return c.SetPodQuota("default", "no-pods", 1) })
	must(c.Create(pi()))
	must(c.Run())
	for _, e := range c.Events("default") {
		if e.InvolvedObject.Kind == job.Kind {
			fmt.Println(e.FirstTimestamp.Sub(c.Start()), e.Reason)
		}
	}
	// Output:
	// 0s FailedCreate
	// 1s FailedCreate
	// 3s FailedCreate
	// 7s FailedCreate
	// 15s SuccessfulCreate
	// 21s Completed
}

func ExampleCluster_Revisions() {
	c, err := sim.New(sim.Config{})
	must(err)
	must(c.Create(pi()))
	for e, err := range c.Revisions() {
		must(err)
		if p, ok := e.Object.(*pod.Pod); ok {
			fmt.Println(e.At, e.Type, p.Status.Phase)
		}
	}
	// Output:
	// 0s ADDED Pending
	// 0s MODIFIED Pending
	// 0s MODIFIED Running
	// 5s MODIFIED Succeeded
	// 6s MODIFIED Succeeded
}

func ExampleCreate() {
	c, err := sim.New(sim.Config{})
	must(err)
	j, err := sim.Create(c, pi())
	must(err)
	fmt.Println(j.Namespace, *j.Spec.BackoffLimit, j.Generation)
	// Output: default 6 1
}

// No new pod is scheduled to a cordoned node. Here the Job waits a minute, until the only node is uncordoned.
// Cordoning a node that does not exist is an error.
func ExampleCluster_Cordon() {
	c, err := sim.New(sim.Config{})
	must(err)
	must(c.Cordon(sim.DefaultNode))
	c.At(time.Minute, func(c *sim.Cluster) error { return c.Uncordon(sim.DefaultNode) })
	must(c.Create(pi()))
	must(c.Run())
	fmt.Println(c.Elapsed(), c.Cordon("node-2"))
	// Output: 1m6s nodes "node-2" not found
}

// This CronJob is due every minute, but its Jobs take 90 s. With concurrencyPolicy Forbid, Jobs start late and every
// third scheduled time is skipped.
func ExampleCluster_Slots() {
	c, err := sim.New(sim.Config{Workload: workload.After(90*time.Second, workload.Succeed())})
	must(err)
	must(c.Create(&cronjob.CronJob{
		ObjectMeta: jobsim.ObjectMeta{Name: "busy"},
		Spec: cronjob.Spec{
			Schedule: "* * * * *", ConcurrencyPolicy: cronjob.ForbidConcurrent,
			JobTemplate: cronjob.JobTemplate{Spec: job.New("busy", "busybox:1").Spec},
		},
	}))
	for s, err := range c.Slots("default", "busy", 8*time.Minute) {
		must(err)
		fmt.Println(s.Time.Format(time.TimeOnly), s.Outcome)
	}
	// Output:
	// 00:01:00 Run
	// 00:02:00 Run
	// 00:03:00 Forbidden
	// 00:04:00 Run
	// 00:05:00 Run
	// 00:06:00 Forbidden
	// 00:07:00 Run
}

// This example makes the Job controller's first request to create a pod fail. The controller retries, and the Job
// completes.
func ExampleCall() {
	refused := false
	c, err := sim.New(sim.Config{Intercept: func(call sim.Call, _ func() error) error {
		if refused || call.Component != sim.ComponentJobController || call.Verb != sim.VerbCreate || call.Kind != pod.Kind {
			return nil
		}
		refused = true
		return &sim.APIError{Reason: "InternalError", Message: "try again"}
	}})
	must(err)
	must(c.Create(pi()))
	must(c.Run())
	for _, e := range c.Events("default") {
		if e.Source.Component == string(sim.ComponentJobController) {
			fmt.Println(e.Reason)
		}
	}
	// Output:
	// FailedCreate
	// SuccessfulCreate
	// Completed
}

// A podFailurePolicy can match a condition that another controller sets on a pod. Here the Job ignores the failure
// of a pod that has the condition example.com/Broken.
func ExampleCluster_SetPodCondition() {
	j := pi()
	j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{{
		Action:          job.ActionIgnore,
		OnPodConditions: []job.PodFailurePolicyOnPodCondition{{Type: "example.com/Broken"}},
	}}}
	c, err := sim.New(sim.Config{Workload: workload.Sequence(workload.Hang(), workload.Succeed())})
	must(err)
	must(c.Create(j))
	must(c.RunFor(10 * time.Second))
	name := c.PodOf("default", "pi", 1).Name
	must(c.SetPodCondition("default", name, pod.Condition{Type: "example.com/Broken", Status: jobsim.ConditionTrue}))
	must(c.EvictPod("default", name, sim.Memory))
	must(c.Run())
	status := c.Job("default", "pi").Status
	fmt.Println("succeeded:", status.Succeeded, "failed:", status.Failed)
	// Output:
	// succeeded: 1 failed: 0
}
