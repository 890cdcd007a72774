// Package conformance compares jobsim with the Kubernetes release that jobsim.KubernetesVersion names, and
// fails on any difference. It is a separate module, so that jobsim does not depend on Kubernetes.
// See docs/conformance.md for what is compared, what is not, the results, and the other test packages.
//
// # Jobs and CronJobs
//
// TestJobs and TestCronJobs generate random scenarios (package scenario) and run each in Kubernetes' own
// controllers (package kube) and in jobsim (package ours). Both runs record a trace, and the traces must
// match. scenario.Recorder and scenario.Trace.canonical define the fields and orderings that are ignored.
// The real TTL and CronJob controllers run when everything else is idle, before the garbage collector.
//
// Both runs use jobsim's kubelet, so these tests prove nothing about kubelet decisions. They verify that
// the kubelet gets the same input at the same time, how the API server stores its output, and how its
// events are aggregated. Scheduler and node controller events are not compared, because in the Kubernetes
// run the test itself would write them. Nor is an eviction that a node does not carry out, because the
// API server has no part in it.
//
// # Unspecified behavior
//
// If a scenario has several correct outcomes, the test steers Kubernetes to jobsim's outcome if it can:
//
//   - The real controller chooses among pods of equal rank in Go map order. Its informer therefore lists
//     pods in a possible order that puts jobsim's choices first, or else in jobsim's order (kube/choices.go).
//     One impossible order is allowed: if the controller sorts more than twelve pods, pods to be adopted
//     may precede the Job's own (kube/informers.go).
//   - The pod calls of one sync are concurrent. They reach the API server in jobsim's order (kube/podcalls.go).
//   - If a sync and something else are due in the same nanosecond, the sync normally runs last. If the
//     traces then differ, the scenario is rerun up to four times, with the real controllers and the
//     kubelets working in jobsim's order (kube/dispatcher.go). TestRaces and TestOrders target this case.
//   - client-go decides at random whether to combine a repeated message with similar ones. Kubernetes runs
//     up to 21 times, and then only the counts of such events are compared. TestJobs fails if this
//     fallback or the previous one is needed often.
//   - A pod's behavior depends on its scenario.Identity, not on its random name or on other pods.
//
// # Running the tests
//
//	go test ./...                                      about eight minutes of processor time
//	go test -run TestJobs -scenarios 20000 -seed 7 -v  more scenarios, with the coverage table
//	go test -run TestJobs -scenario 0x…                one scenario, by its own seed
//	go test ./... -args -scenarios 20000 -seed 7       one seed for all packages
//
// Runs with different seeds share no scenario (package round). The coverage table also shows how often
// the comparison was relaxed, for example because another release prints specs differently in errors.
//
// TestMutations and TestObjectMutations check that the comparison finds inserted bugs, and
// TestMutationsOfNothing that correct rules pass the same procedure. TestTheRealSideIsDeterminate checks
// that Kubernetes gives the same trace twice. TestDivergences holds regression cases. TestWireTypes
// compares the API types, and TestCrashLoop and TestPodFailureDelay verify package backoff.
package conformance
