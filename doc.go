// Package jobsim simulates Kubernetes Jobs and CronJobs in virtual time,
// without a cluster. It answers three questions about a Job:
//
//   - What will happen? It shows every pod, status, condition and event with
//     its time.
//   - Why? It names the rule behind each decision, with the numbers involved.
//   - How likely is it? It repeats the simulation with many random seeds.
//
// This package only holds the types that the other packages share, such as
// [ObjectMeta], [Event], [InvalidError] and [Reason].
//
// # Where to start
//
//   - To see what a manifest will do, run the command
//     [github.com/jobsim/jobsim/examples/jobsim].
//   - To test a Job from Go, build it with job.New and call simtest.RunJob. For
//     more control, create a cluster with sim.New and a workload, add a Job
//     with Create, advance time with Run, RunFor or RunUntil, and read the
//     Jobs, Pods and Events.
//   - To test an operator, use package simenv, kube or fakeclient.
//   - To use the Job controller's logic in your own scheduler, see package job.
//
// # Packages
//
// To run a simulation:
//
//   - [github.com/jobsim/jobsim/sim/simtest] has helpers that make a Go test of
//     a Job a few lines long.
//   - [github.com/jobsim/jobsim/sim] is the simulated cluster: API server,
//     controllers, scheduler, nodes and kubelets.
//   - [github.com/jobsim/jobsim/sim/workload] describes what containers do,
//     such as how long they run and when they fail.
//   - [github.com/jobsim/jobsim/sim/policy] has the ResourceQuotas, LimitRanges,
//     PriorityClasses and PodDisruptionBudgets that a cluster enforces.
//
// To read input files:
//
//   - [github.com/jobsim/jobsim/sim/load] loads manifests together with their
//     Workload and Cluster files.
//   - [github.com/jobsim/jobsim/sim/manifest] parses Jobs, CronJobs and Pods
//     from YAML or JSON.
//   - [github.com/jobsim/jobsim/sim/setup] parses a Cluster file, which
//     describes nodes, settings and incidents.
//   - [github.com/jobsim/jobsim/sim/learn] derives a workload from pods that
//     ran in a real cluster.
//
// To analyze a Job:
//
//   - [github.com/jobsim/jobsim/sim/sweep] runs a scenario with many seeds and
//     reports the odds of each outcome.
//   - [github.com/jobsim/jobsim/sim/bounds] computes the earliest and latest
//     time at which a Job can finish.
//   - [github.com/jobsim/jobsim/sim/lint] finds Jobs that will misbehave.
//   - [github.com/jobsim/jobsim/sim/forecast] explains a Job from a real cluster
//     and predicts what it will do next.
//
// To show a run:
//
//   - [github.com/jobsim/jobsim/sim/kubectl] runs kubectl commands against a
//     simulated cluster and prints kubectl's output.
//   - [github.com/jobsim/jobsim/sim/timeline] draws a run as a timeline.
//   - [github.com/jobsim/jobsim/sim/story] replays a transcript of commands and
//     checks their output.
//
// To work with Kubernetes clients, use the separate module sim/kube. The root
// module does not depend on k8s.io.
//
//   - [github.com/jobsim/jobsim/sim/kube] serves a simulated cluster through an
//     in-memory API server or client-go's fake clientset.
//   - [github.com/jobsim/jobsim/sim/kube/simenv] runs an envtest suite on that
//     API server.
//   - [github.com/jobsim/jobsim/sim/kube/fakeclient] backs controller-runtime's
//     fake client with a simulated cluster.
//   - [github.com/jobsim/jobsim/sim/kube/controller] runs Job and CronJob
//     controllers against a real API server, such as envtest's.
//
// To build objects, or to use Kubernetes' logic without a simulated cluster:
//
//   - [github.com/jobsim/jobsim/job] has the Job API types, defaults,
//     validation and controller logic.
//   - [github.com/jobsim/jobsim/cronjob] has the same for CronJobs, and lists
//     the times at which a schedule fires.
//   - [github.com/jobsim/jobsim/pod] has the Pod API types, defaults and
//     validation.
//   - [github.com/jobsim/jobsim/pod/kubelet] decides which containers of a pod
//     to start and stop, and computes the pod's status.
//   - [github.com/jobsim/jobsim/backoff] computes retry delays.
//
// # How the simulation works
//
// Data flows in one direction. A manifest is parsed into objects. A controller
// observes the objects and returns a decision. The decision is applied to the
// store, which creates a new revision and notifies its subscribers.
//
// A decision is a pure function of the observed objects and the time. It
// changes nothing and reads no clock. It lists its effects as data, and the
// caller applies them in the documented order. You can therefore check a
// decision in a table test, or apply it in your own scheduler, as
// examples/localjobs does.
//
// Time is virtual. The cluster jumps from one event to the next, so a day of
// back-off takes microseconds. Events with the same time run in the order in
// which they were scheduled. The timing of the real controllers is reproduced
// to the second. For example, a Job is synced at once when it is created or its
// spec changes, one second after one of its pods changes, and when a delay or
// deadline expires.
//
// All randomness comes from one seed, and a seed gives the same run on every
// machine. Each container run has its own random stream, derived from the seed,
// the Job, the replica, the container and the run number. Adding a pod
// therefore does not change the random values of the other pods.
//
// # Relation to Kubernetes
//
// jobsim follows the release named by [KubernetesVersion], and statements about
// Kubernetes in this documentation refer to that release. A note such as
// "(upstream: syncJob)" names the Kubernetes code that a declaration follows.
package jobsim

// KubernetesVersion is the Kubernetes release that jobsim follows and is tested
// against. Other releases mostly behave the same. Where they differ, jobsim
// behaves like this release.
const KubernetesVersion = "v1.37.2"
