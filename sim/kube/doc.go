// Package kube backs the fake Kubernetes clients with a simulated cluster. Use
// it to test an operator, workflow engine or queue that creates Jobs. The Jobs
// run in virtual time and fail as the test specifies, so the test never has to
// write a Job status by hand.
//
//	k, err := kube.New(sim.Config{Workload: workload.Sequence(workload.Fail(), workload.Succeed())})
//	c := k.Clientset() // for a controller-runtime client, see package fakeclient
//	c.BatchV1().Jobs("default").Create(ctx, job, metav1.CreateOptions{}) // the code under test
//	err = k.Run()
//	j, _ := c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{}) // Complete after one retry
//
// A [Cluster] needs no API server. If your test already has an API server
// without controllers, such as envtest's, use package sim/kube/controller to
// run its Jobs and a [Kubelet] to run its pods.
//
// # What is simulated
//
// Jobs, CronJobs and Pods are simulated. They are defaulted and validated, and
// they get UIDs, generated names and resourceVersions. Graceful deletion and
// garbage collection apply to them. Objects of all other kinds are stored in an
// ordinary client-go object tracker.
//
// Fields that jobsim's types do not have, such as those behind a feature gate
// that is off by default, are preserved. Clients read them back unchanged, and
// pods inherit them from their template.
//
// # Fixtures
//
// A test can load existing Jobs, CronJobs and Pods with the tracker's Add
// method or controller-runtime's WithObjects. These objects keep their UID,
// creationTimestamp and status. Their spec is validated, but their status is
// not. Add them in any order, but before time advances and before calling
// [Cluster.Follow]. See also [sim.Import].
//
//   - A running container keeps running. Its workload starts when the pod is
//     added.
//   - Timestamps and node names are not adjusted, so set Start and Nodes in
//     [sim.Config] to match. A pod on an unknown node is deleted, as in a real
//     cluster. An unfinished Job whose startTime is in the future is rejected.
//   - An open watch receives an Added event without the status, followed by a
//     Modified event.
//   - If an added object has a resourceVersion, it is overwritten with the
//     stored object so that the test can update it. WithObjects gives every
//     object a resourceVersion, so pass each cluster its own copy. An
//     Unstructured object passed to WithObjects must be read back before it is
//     updated.
//
// # Time
//
// Virtual time advances during [Cluster.Run], [Cluster.RunFor] and
// [Cluster.RunUntil], or while the cluster follows a clock (see
// [Cluster.Follow]). Inside a testing/synctest bubble, an operator reacts to
// each change at the virtual time of that change.
//
// In a bubble, every request for a simulated object also advances the cluster
// to the bubble's time. Code that sleeps and polls therefore needs neither Run
// nor Follow. Code that only waits on a watch or an informer makes no requests.
// Its Jobs make progress only during a run, or if the test calls:
//
//	defer k.Follow(sim.RealClock{})()
//
// # Limitations
//
//   - Server-side apply of a simulated kind returns an error, as do
//     subresources other than status and eviction.
//   - PodDisruptionBudgets do not block evictions.
//   - Events from the simulation are read-only, and watches do not report when
//     they expire. A watch can resume from the resourceVersion of a simulated
//     event. Events written by clients get no resourceVersion.
//   - Fields that jobsim's types do not have are neither defaulted nor
//     validated. They are immutable in a Job's template and a pod's spec.
//     Elsewhere, an update that changes only such fields creates no new
//     revision.
//   - Objects of other kinds, and the objects that they own, are not garbage
//     collected. A Job therefore outlives any owner other than a CronJob.
//   - Watches of other kinds use client-go's fake watcher, which panics after
//     100 unread events.
package kube
