package forecast

import (
	"cmp"
	"slices"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file orders the pods that were created in the same second. An export does not show their order, but the
// order decides which attempts of a workload they get.

// failsFirstAttempt reports whether the workload is certain to fail the first attempt of one of the Job's
// containers, as "fail x3" does.
func failsFirstAttempt(w workload.Workload, j *job.Job) bool {
	return slices.ContainsFunc(containersOf(&j.Spec.Template.Spec), func(c pod.Container) bool {
		a := inJob(workload.Attempt{Container: c.Name, Sidecar: c.IsSidecar(), Index: -1, Replica: 1, Run: 1, Try: 1}, j)
		if _, err := workload.ExtentOf(w, a); err != nil { // a user's function must not be called for a run that does not happen
			return false
		}
		instance, _ := workload.Start(w) // ExtentOf has validated w
		// Several seeds tell a certain failure from a likely one.
		const seeds = 32
		for seed := range uint64(seeds) {
			a.Rand = workload.NewRand(seed)
			if instance.Run(a).ExitCode == 0 {
				return false
			}
		}
		return true
	})
}

// failedFirst orders pods by their creation time. Within one second, the pods that show a failure come first.
func failedFirst(a, b *pod.Pod) int {
	rank := func(p *pod.Pod) int {
		if p.Status.Phase == pod.Failed || p.Status.Restarts() > 0 {
			return 0
		}
		return 1
	}
	return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp), cmp.Compare(rank(a), rank(b)))
}
