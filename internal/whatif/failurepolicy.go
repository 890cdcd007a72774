package whatif

import (
	"cmp"
	"slices"

	"github.com/jobsim/jobsim/internal/casename"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// drainFailsByExitCode reports whether a FailJob rule matches the exit code of a drained pod. It is false if
// a FailJob rule names a pod condition, because the author then means a disruption to fail the Job.
func (r *Report) drainFailsByExitCode() bool {
	policy := r.subject.spec.PodFailurePolicy
	if policy == nil || slices.ContainsFunc(policy.Rules, failsJobOnCondition) || slices.IndexFunc(policy.Rules, ignoresDisruption) == 0 {
		return false
	}
	return slices.ContainsFunc(r.casesOf(FailurePolicy), func(c *Case) bool {
		wasReplaced := c.retries > r.undisturbed().retries // then the rule has matched a later pod
		return c.lastFailure() == casename.Drain && !wasReplaced
	})
}

func failsJobOnCondition(rule job.PodFailurePolicyRule) bool {
	return rule.Action == job.ActionFailJob && len(rule.OnPodConditions) > 0
}

func ignoresDisruption(rule job.PodFailurePolicyRule) bool {
	for _, c := range rule.OnPodConditions {
		if c.Type == pod.DisruptionTarget && cmp.Or(c.Status, "True") == "True" {
			return rule.Action == job.ActionIgnore
		}
	}
	return false
}
