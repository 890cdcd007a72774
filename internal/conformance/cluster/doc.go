// Package cluster verifies jobsim's scheduling, node loss, taint eviction, quotas and garbage collection. It runs
// random clusters in jobsim and in Kubernetes' scheduler and controllers, in virtual time. The API calls of users and
// kubelets are the same, and happen at the same times, in both runs.
//
//	go test ./cluster -clusters 5000 -seed 7
package cluster
