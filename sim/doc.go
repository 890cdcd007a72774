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
// Packages job, cronjob and pod/kubelet hold Kubernetes' decision logic as pure functions. This
// package adds time and state, and carries out their decisions. It has four parts.
//
// The task queue holds all future work, ordered by time and then by insertion. A run executes one
// task at a time; each task is one step (queue.go, run.go). The errors that stop a run early are
// in stopped.go.
//
// The store has one typed table for each kind, and only the table writes its objects (table.go,
// changes.go). It ignores changes that have no effect. It numbers every other change and passes
// the old and new object to its subscribers. Subscribers maintain all derived state, such as pod
// ownership, the number of pods on each node and quota usage.
//
// The API server sends every request, from a user or a controller, through the same admission
// checks, including quotas (door.go, create.go, update.go, delete.go). [Config.Faults] and
// [Config.Intercept] can fail a component's request before or after it takes effect (faults.go,
// intercept.go).
//
// Each controller reads the store through an informer, has work queues and makes API requests
// (informer.go, workqueue.go). With [Config.WatchLag], the informer reads replicas of the tables
// that receive each change late. The Job and CronJob controllers are in job*.go and cronjob*.go,
// and the kubelets are in kubelet*.go and container.go. Quotas, the scheduler, node lifecycle, the
// TTL controller and both garbage collectors follow the same pattern.
//
// To add a kind or a controller, add an entry to the list in kinds.go or cluster.go. The code may
// live in its own package; see internal/control. The simulated kubectl serves every listed kind.
// To load a new kind from manifests, also add it to sim/manifest/kinds.go.
package sim
