// Package sim simulates Kubernetes Jobs and CronJobs in virtual time. It needs no real cluster,
// starts no containers and never sleeps, so a test can cover hours of retries without waiting.
//
// You supply a Job and a [workload.Workload], which says what the Job's containers do: for
// example, fail twice and then succeed. The simulator plays the API server, the controllers, the
// scheduler and the kubelets, and reports what happens and why.
//
// # Running one Job
//
// [RunJob] simulates one Job and returns a [Result]:
//
//	j := job.New("pi", "perl:5.34")
//	r, err := sim.RunJob(j, workload.MustParseRun("fail x2, succeed after 5s"))
//	if err != nil {
//		log.Fatal(err)
//	}
//	fmt.Println(r.Status, r.Failed) // Complete 2
//	fmt.Println(r)                  // explains the outcome in a few lines
//
// In tests, package sim/simtest handles the errors and logs the explanation if the test fails.
//
// # Running a cluster
//
// Use a [Cluster] to run several objects, to configure nodes, quotas or API failures with a
// [Config], or to make a change during the run. This example deletes a Job's first pod after one
// minute (error checks omitted):
//
//	c, err := sim.New(sim.Config{Workload: workload.MustParseRun("succeed after 5m"), RecordRuns: true})
//	err = c.Create(job.New("pi", "perl:5.34"))
//	c.At(time.Minute, func(c *sim.Cluster) error {
//		return c.DeletePod("default", c.PodOf("default", "pi", 1).Name, nil)
//	})
//	err = c.Run() // until every Job has finished
//	fmt.Println(c.Result("default", "pi"))
//
// [Cluster.Job], [Cluster.Pods], [Cluster.Events] and [Cluster.Logs] return what kubectl would
// show. A CronJob never finishes, so run it with [Cluster.RunFor] or [Cluster.RunUntil], or use
// [Cluster.Slots] to see what happens at each scheduled time. To run a cluster in step with a real
// or mock clock, use [Follow].
//
// # Evicting a pod
//
// Use [Cluster.EvictByAPI] for an eviction such as kubectl drain makes, or [Cluster.Evict] to give
// that eviction its own options. Use [Cluster.EvictPod] if the node runs out of memory or disk, and
// [Cluster.EvictPodOverLimit] if the pod exceeds its own storage limit.
//
// # Guarantees
//
// A simulation is deterministic. The same Config and the same calls produce the same revisions
// (versions of objects), byte for byte, on every machine. All randomness comes from [Config.Seed].
//
// A failed Job is a result, not an error. A run returns an [*IdleError] if it would wait forever,
// and a [*BoundError] if it reaches a limit on virtual time, steps or memory. Both errors include
// the seed that reproduces the run.
//
// A Cluster is not safe for concurrent use, but separate Clusters may run concurrently.
//
// # How the simulator is built
//
// Packages job, cronjob and pod/kubelet hold Kubernetes' decision logic as pure functions. The
// packages under sim/internal add time and state, with one package for each component of the
// cluster. This package declares the API and connects the components; see new.go and
// docs/architecture.md.
package sim
