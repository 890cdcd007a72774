// Package kube puts a simulated cluster behind Kubernetes' own clients, so that the
// test of an operator, a workflow engine or a queue has Jobs that run: in virtual
// time, with the failures that the test chooses, and with no status written by hand.
//
//	k, err := kube.New(sim.Config{Workload: workload.Sequence(workload.Fail(), workload.Succeed())})
//	c := k.Clientset() // client-go's fake; for controller-runtime's see package fakeclient
//	c.BatchV1().Jobs("default").Create(ctx, job, metav1.CreateOptions{}) // the code under test
//	err = k.Run()
//	j, _ := c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{}) // Complete, as Kubernetes would
//
// It stands in for a whole cluster. An API server that has no controllers, such as that of
// envtest, gets them from package controller below this one, and a [Kubelet] runs its pods.
//
// # What is where
//
// Jobs, CronJobs and Pods are objects of the simulation: they have defaults, are
// checked, get UIDs, generated names and resourceVersions, are deleted gracefully and
// garbage collected. Objects of all other kinds are in a stock tracker of client-go.
// What the simulation has no field for (volumes, service accounts, lifecycle hooks) is kept
// beside it and comes back with the object, and on the pods that are made from a
// template.
//
// # Fixtures
//
// A Job, CronJob or Pod that a test adds (Add of the tracker, WithObjects of controller-runtime)
// keeps its UID, its creationTimestamp and its status. The spec is checked, the status is not. The
// order does not matter, as long as all are added before time passes and before [Cluster.Follow].
// A running container goes on, and its workload begins then. Times and names of nodes are taken
// as they are: choose Start and Nodes of the [sim.Config] to fit, since a pod on an unknown node
// is removed as in any cluster, and an unfinished Job whose startTime is yet to come is refused.
// A watch that is open sees the object added without its status, and then modified. See [sim.Import].
//
// An added object that has a resourceVersion, as WithObjects gives one to each, is filled with what
// was stored, so that it can be updated: give each cluster a copy of its own. An Unstructured
// of WithObjects has to be read first.
//
// # Time
//
// Time passes in [Cluster.Run], [Cluster.RunFor] and [Cluster.RunUntil], or while a
// clock drives the cluster ([Cluster.Follow]). Inside a bubble of testing/synctest an
// operator then reacts at the virtual moment of each revision.
//
// In a bubble each request about what is simulated also brings the cluster to the time of the
// bubble, so code that sleeps and polls needs neither. Code that only waits on a watch or an
// informer makes no request: its Jobs stand still unless a run is under way, or the test has
//
//	defer k.Follow(sim.RealClock{})()
//
// # What is not there
//
// A server-side apply of what is simulated, and subresources other than status and eviction, are
// refused in one sentence. No PodDisruptionBudget holds an eviction up. Events of the simulation
// can be read and watched only, and no watch shows that one expires. A watch can go on from their
// resourceVersion, but not from an event that a client wrote: the cluster gives that none.
// What the simulation has no field for gets no defaults and is not validated, except that it is
// immutable in the template of a Job and the spec of a pod; elsewhere a change of nothing else
// has no revision.
//
// A Job outlives its owner, unless that is a CronJob: objects of other kinds are
// not garbage collected, nor is what they own. Watches of other kinds are client-go's: one that does not
// receive panics after 100 events.
package kube
