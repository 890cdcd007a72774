package cmdinput

import (
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim/load"
)

// noteMissingNeighbor prints a note about the first object whose required pod affinity no simulated pod satisfies.
// The application may be in the input all the same, because jobsim ignores some kinds, such as ReplicaSet.
func noteMissingNeighbor(e *cmdutil.Environment, run *load.Run) {
	if len(run.Config.Steps) > 0 { // a step may label a pod
		return
	}
	pods := legible.Each(run.Objects, firstrun.Pod)
	for i, p := range pods {
		if !podrules.WaitsForNeighbor(p, run.Config.Neighbors, pods) {
			continue
		}
		kind, _, _ := firstrun.Attempt(run.Objects[i])
		e.Note("no simulated pod satisfies the required pod affinity of " + kind + " " + firstrun.Name(run.Objects[i]) +
			"; also pass the Deployment, StatefulSet, DaemonSet or Pod that it must run beside, " +
			"and check that the affinity selects the labels and the namespace of its pods")
		return
	}
}
