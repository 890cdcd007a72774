// Package kubectl simulates kubectl for Jobs, CronJobs and Pods. Its output matches the kubectl of
// jobsim.KubernetesVersion byte for byte.
//
// [Run] and [Command] run a command line against a [Cluster]:
//
//	kubectl.Run(cluster, os.Stdout, "get", "pods", "-l", "job-name=pi")
//
// To print objects without a cluster, use [WriteTable] for the output of get, [Describe] for the
// output of describe, and [Watch] for the output of get -w.
//
// Fields that jobsim does not simulate are printed as if they were empty, for example
// "Volumes: <none>". Times are in UTC. A kind that this package does not know is printed like a
// custom resource, with only a name and an age.
package kubectl
