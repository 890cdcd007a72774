package share

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// SameTime reports whether two times are the same instant. It tries == first, which is faster,
// because equal times in a status are usually identical.
func SameTime(a, b time.Time) bool { return a == b || a.Equal(b) }

// SameConditions reports whether two lists of conditions are equal.
func SameConditions(a, b []pod.Condition) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if !sameCondition(&a[i], &b[i]) {
			return false
		}
	}
	return true
}

// SameButForOrder reports whether two lists hold equal conditions in any order. Neither list may
// have two conditions of the same type.
func SameButForOrder(a, b []pod.Condition) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(c pod.Condition) bool {
		i := slices.IndexFunc(b, func(other pod.Condition) bool { return other.Type == c.Type })
		return i < 0 || !sameCondition(&c, &b[i])
	})
}

func sameCondition(a, b *pod.Condition) bool {
	return SameTime(a.LastTransitionTime, b.LastTransitionTime) &&
		a.Type == b.Type && a.Status == b.Status && a.Reason == b.Reason && a.Message == b.Message &&
		a.ObservedGeneration == b.ObservedGeneration &&
		(a.LastProbeTime == b.LastProbeTime ||
			a.LastProbeTime != nil && b.LastProbeTime != nil && a.LastProbeTime.Equal(*b.LastProbeTime))
}

// SameContainers reports whether two lists of container statuses are equal.
func SameContainers(a, b []pod.ContainerStatus) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if !SameContainer(&a[i], &b[i]) {
			return false
		}
	}
	return true
}

// SameContainer reports whether two container statuses are equal.
func SameContainer(a, b *pod.ContainerStatus) bool {
	return sameState(&a.State, &b.State) && sameState(&a.LastTerminationState, &b.LastTerminationState) &&
		a.Ready == b.Ready && a.RestartCount == b.RestartCount && field.SamePointer(a.Started, b.Started) &&
		a.Name == b.Name && a.Image == b.Image && a.ImageID == b.ImageID && a.ContainerID == b.ContainerID
}

func sameState(a, b *pod.ContainerState) bool {
	return field.SamePointer(a.Waiting, b.Waiting) &&
		(a.Running == b.Running || a.Running != nil && b.Running != nil && SameTime(a.Running.StartedAt, b.Running.StartedAt)) &&
		(a.Terminated == b.Terminated || a.Terminated != nil && b.Terminated != nil && SameTerminated(a.Terminated, b.Terminated))
}

// SameTerminated reports whether two terminated container states are equal.
func SameTerminated(a, b *pod.ContainerStateTerminated) bool {
	return a.ExitCode == b.ExitCode && a.Signal == b.Signal && a.Reason == b.Reason &&
		a.Message == b.Message && a.ContainerID == b.ContainerID &&
		SameTime(a.StartedAt, b.StartedAt) && SameTime(a.FinishedAt, b.FinishedAt)
}
