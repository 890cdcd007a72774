package podrules

import (
	"slices"

	"github.com/jobsim/jobsim/pod"
)

// This file defines which pod conditions the kubelet owns, and how the kubelet and the API server merge a status
// update with the stored conditions.

// KubeletConditions lists the conditions that the kubelet owns, in the order in which it writes them. It
// writes AllContainersRestarting only for pods with a RestartAllContainers rule. It keeps all other
// conditions and lists them first.
var KubeletConditions = [...]pod.ConditionType{pod.ReadyToStartContainers, pod.Initialized, pod.Ready, pod.ContainersReady, pod.Scheduled, pod.AllContainersRestarting}

// IsKubeletCondition reports whether the kubelet writes the condition.
func IsKubeletCondition(t pod.ConditionType) bool { return slices.Contains(KubeletConditions[:], t) }

// MergeConditions combines the stored conditions with the conditions that the kubelet reports, which may be
// out of date. Conditions that the kubelet does not own keep their stored values, except for a
// DisruptionTarget that the kubelet reports (upstream: mergePodStatus).
func MergeConditions(stored, own []pod.Condition) []pod.Condition {
	keeps := func(c pod.Condition) bool {
		return !IsKubeletCondition(c.Type) && (c.Type != pod.DisruptionTarget || !hasCondition(own, c.Type))
	}
	if !slices.ContainsFunc(stored, func(c pod.Condition) bool { return keeps(c) && !slices.Contains(own, c) }) {
		return own
	}
	var merged []pod.Condition
	for _, c := range stored {
		if keeps(c) {
			merged = append(merged, c)
		}
	}
	for _, c := range own {
		if !hasCondition(merged, c.Type) {
			merged = append(merged, c)
		}
	}
	return merged
}

// KeepGenerations returns the given conditions, with each unset observedGeneration filled in from
// the stored condition of the same type (upstream: preserveOldObservedGeneration in the pod status
// strategy).
func KeepGenerations(stored, given []pod.Condition) []pod.Condition {
	isCopy := false
	for i := range given {
		if given[i].ObservedGeneration != 0 {
			continue
		}
		old := slices.IndexFunc(stored, func(old pod.Condition) bool { return old.Type == given[i].Type })
		if old < 0 || stored[old].ObservedGeneration == 0 {
			continue
		}
		if !isCopy {
			given, isCopy = slices.Clone(given), true
		}
		given[i].ObservedGeneration = stored[old].ObservedGeneration
	}
	return given
}

// WithCondition returns a copy of list in which c replaces the condition of the same type, or is appended.
// If the status is unchanged, the old lastTransitionTime is kept (upstream: UpdatePodCondition).
func WithCondition(list []pod.Condition, c pod.Condition) []pod.Condition {
	list = slices.Clone(list)
	i := slices.IndexFunc(list, func(old pod.Condition) bool { return old.Type == c.Type })
	if i < 0 {
		return append(list, c)
	}
	if list[i].Status == c.Status {
		c.LastTransitionTime = list[i].LastTransitionTime
	}
	list[i] = c
	return list
}

func hasCondition(list []pod.Condition, t pod.ConditionType) bool {
	return slices.ContainsFunc(list, func(c pod.Condition) bool { return c.Type == t })
}
