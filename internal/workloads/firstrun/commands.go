package firstrun

import (
	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// ProbeOutcome is like [workload.CommandOutcome] for the command of an exec probe. p may be nil.
func ProbeOutcome(p *pod.Probe) (workload.Outcome, bool) {
	steps := shell.ParseProbe(p)
	total := steps.Total()
	return workload.Outcome{After: total.After, Hang: total.Hang, ExitCode: total.ExitCode}, steps != nil
}

// FollowsCommand reports whether [workload.FromCommand] takes the attempt's outcome from its command.
func FollowsCommand(a workload.Attempt) bool { return workload.FromCommand().Run(a).FollowTerm }

// Unmatched returns the workload of the containers that no rule matches.
func Unmatched() workload.Workload { return workload.FromManifest().Else }

// OrManifest returns w or, if w is nil, the workload that nil stands for. It is for callers that wrap the
// workload, or that share its parsed commands between clusters.
func OrManifest(w workload.Workload) workload.Workload {
	if w == nil {
		return workload.FromManifest()
	}
	return w
}
