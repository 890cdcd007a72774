// Package job is the Kubernetes Job: its API types, defaults and validation,
// and the decisions of its controller as pure functions.
//
// [New] and its With methods build a Job. To run a Job in your own scheduler, call [Job.Prepare]
// and then [Controller.Reconcile] in a loop, as the scheduler example does.
//
// A caller who makes API calls asks [Controller.Plan] which to make, and
// [Controller.Settle] what follows from their results, as raft's Ready and
// Advance; one whose calls do not fail asks [Controller.Reconcile]. What decides
// how often a caller looks is in [Controller.SyncDelay] and
// [Controller.RetryAfter].
//
// The controller is upstream's syncJob in pieces: plan.go and settle.go have its
// frame, finished.go which pods have finished, finish.go the ways in which a Job ends,
// manage.go the creation and deletion of pods, and track.go how they are counted.
package job
