package main_test

import (
	"errors"
	"fmt"
	"log"
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// The queue admits only its newest Job, so "urgent" preempts "train" after 100 minutes. Each Job has one pod with four GPUs.
func Example_queue() {
	c, err := sim.New(sim.Config{RecordUsage: true, Workload: workload.PerJob(map[string]workload.Workload{
		"train":  workload.MustParseRun("succeed after 4h checkpoint 30m"),
		"urgent": workload.MustParseRun("oomKilled after 15m"),
	})})
	if err != nil {
		log.Fatal(err)
	}
	var queue []string
	admit := func(c *sim.Cluster) (err error) {
		for i, name := range queue {
			err = errors.Join(err, c.UpdateJob("", name, func(j *job.Job) { j.Spec.Suspend = new(i > 0) }))
		}
		return err
	}
	c.Watch(func(e sim.WatchEvent) {
		if j, ok := e.Object.(*job.Job); ok && j.Status.Finished() {
			queue = slices.DeleteFunc(queue, func(name string) bool { return name == j.Name })
			c.At(e.At, admit) // a watcher must not change the cluster
		}
	})
	for i, name := range []string{"train", "urgent"} {
		c.At(time.Duration(i)*100*time.Minute, func(c *sim.Cluster) error {
			queue = slices.Insert(queue, 0, name)
			j := job.New(name, "app").WithLimits(pod.ResourceList{"nvidia.com/gpu": "4"}).WithBackoffLimit(0)
			return errors.Join(c.Create(j.WithSuspend(true).WithTTLSecondsAfterFinished(0)), admit(c))
		})
	}
	if err := c.Run(); err != nil {
		log.Fatal(err)
	}
	usage, _ := c.Usage()
	for _, j := range usage.Jobs {
		fmt.Printf("%s: waited %s, %.1f GPU-hours, lost %s, %s\n", j.Name, j.Queued, 4*j.AllocatedTime.Hours(), j.WastedTime, j.Reason)
	}
	// Output:
	// train: waited 15m1s, 16.7 GPU-hours, lost 10m0s, CompletionsReached
	// urgent: waited 0s, 1.0 GPU-hours, lost 15m0s, BackoffLimitExceeded
}
