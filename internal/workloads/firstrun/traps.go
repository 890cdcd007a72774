package firstrun

import (
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// PolicyReadsAssumedCode reports whether the policy, which may be nil, checks the exit code of the container c, and
// neither the container's trap for SIGTERM nor its run o gives that code. jobsim then assumes 143.
func PolicyReadsAssumedCode(policy *job.PodFailurePolicy, c *pod.Container, o workload.Outcome) bool {
	readsCode := func(r job.PodFailurePolicyRule) bool {
		return r.OnExitCodes != nil && field.ValueOr(r.OnExitCodes.ContainerName, c.Name) == c.Name
	}
	if policy == nil || !slices.ContainsFunc(policy.Rules, readsCode) {
		return false
	}
	_, isKnown := shell.RespondAtAnyTime(c)
	scriptResponds := o.FollowTerm && isKnown
	return shell.TrapsTerm(c) && o.Term == nil && !scriptResponds
}
