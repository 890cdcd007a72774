package job

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/pod"
)

// policyMatch is the result of applying a podFailurePolicy to a pod. The zero value means that no
// rule matches, so the failure counts.
type policyMatch struct {
	action PodFailurePolicyAction
	// rule is the index of the matching rule.
	rule int
	// container is the container whose exit code matches. If it is nil, condition is the type of
	// the matching pod condition.
	container *pod.ContainerStatus
	condition pod.ConditionType
}

// matchPodFailurePolicy returns the first rule that matches the pod. A rule with an unknown action
// never matches.
func (j *Job) matchPodFailurePolicy(p *pod.Pod) policyMatch {
	if j.Spec.PodFailurePolicy == nil {
		return policyMatch{}
	}
	for i := range j.Spec.PodFailurePolicy.Rules {
		rule := &j.Spec.PodFailurePolicy.Rules[i]
		m := policyMatch{action: rule.Action, rule: i}
		matches := false
		if rule.OnExitCodes != nil {
			m.container = matchOnExitCodes(&p.Status, rule.OnExitCodes)
			matches = m.container != nil
		} else {
			m.condition, matches = matchOnPodConditions(&p.Status, rule.OnPodConditions)
		}
		if matches && slices.Contains(podFailurePolicyActions, rule.Action) {
			return m
		}
	}
	return policyMatch{}
}

// PodFailurePolicyRuleFor returns the index of the first rule of the podFailurePolicy that matches
// a failed pod. It returns false if no rule matches.
func (j *Job) PodFailurePolicyRuleFor(p *pod.Pod) (index int, ok bool) {
	if j == nil || p == nil {
		return 0, false
	}
	m := j.matchPodFailurePolicy(p)
	return m.rule, m.action != ""
}

// matchOnExitCodes returns the first container whose exit code matches the rule, or nil if there is
// none. It checks the init containers last.
func matchOnExitCodes(status *pod.Status, rule *PodFailurePolicyOnExitCodes) *pod.ContainerStatus {
	for _, list := range [][]pod.ContainerStatus{status.ContainerStatuses, status.InitContainerStatuses} {
		for i := range list {
			c := &list[i]
			if (rule.ContainerName == nil || *rule.ContainerName == c.Name) && rule.matches(c.State.Terminated) {
				return c
			}
		}
	}
	return nil
}

// matches reports whether a container's exit code meets the requirement. A container that succeeded
// or has not ended never matches.
func (c *PodFailurePolicyOnExitCodes) matches(end *pod.ContainerStateTerminated) bool {
	if end == nil || end.ExitCode == 0 {
		return false
	}
	switch listed := slices.Contains(c.Values, end.ExitCode); c.Operator {
	case ExitCodesIn:
		return listed
	case ExitCodesNotIn:
		return !listed
	}
	return false
}

// matchOnPodConditions returns the type of the pod's first condition that matches any of the
// patterns.
func matchOnPodConditions(status *pod.Status, patterns []PodFailurePolicyOnPodCondition) (pod.ConditionType, bool) {
	for i := range status.Conditions {
		c := &status.Conditions[i]
		for _, pattern := range patterns {
			if c.Type == pattern.Type && c.Status == pattern.Status {
				return c.Type, true
			}
		}
	}
	return "", false
}

// message returns the message of the Job condition for a pod that matches a FailJob rule.
func (m policyMatch) message(p *pod.Pod) string {
	if m.container != nil {
		return fmt.Sprintf("Container %s for pod %s/%s failed with exit code %d matching %s rule at index %d",
			m.container.Name, p.Namespace, p.Name, m.container.State.Terminated.ExitCode, m.action, m.rule)
	}
	return fmt.Sprintf("Pod %s/%s has condition %s matching %s rule at index %d",
		p.Namespace, p.Name, m.condition, m.action, m.rule)
}

// getFailJobMessage returns a message that names a pod and the FailJob rule that it matches, or ""
// if no pod matches one. A pod that was already counted can still match, if it gets a condition
// later.
func (s *planContext) getFailJobMessage() string {
	if !s.job.mayFailByPolicy() {
		return ""
	}
	for _, p := range s.pods {
		if s.job.result(p) != pod.Failed {
			continue
		}
		if m := s.job.matchPodFailurePolicy(p); m.action == ActionFailJob {
			return m.message(p)
		}
	}
	return ""
}

// mayFailByPolicy reports whether the podFailurePolicy has a FailJob rule.
func (j *Job) mayFailByPolicy() bool {
	policy := j.Spec.PodFailurePolicy
	return policy != nil && slices.ContainsFunc(policy.Rules, func(r PodFailurePolicyRule) bool { return r.Action == ActionFailJob })
}
