// Package cluster verifies jobsim's scheduling, node loss, taint eviction, quotas and garbage collection.
// It runs random clusters in jobsim and in Kubernetes' scheduler and controllers, in virtual time.
// Users and kubelets make the same API calls at the same times on both sides.
//
//	go test ./cluster -clusters 5000 -seed 7
package cluster
