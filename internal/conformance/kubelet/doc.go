// Package kubelet runs random pods in jobsim and in Kubernetes' kubelet, in virtual time, and compares the
// results. The pod workers, pod syncs, status manager, prober and runtime manager are real. The container
// runtime is a fake that follows the scenario. TestWholeKubelet also runs the kubelet's periodic loops,
// as on a real node, and compares the order of changes.
//
//	go test ./kubelet -pods 5000 -whole 1000 -seed 7
package kubelet
