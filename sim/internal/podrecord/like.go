package podrecord

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// isLike reports whether a pod equals the model, ignoring its name, UID, completion index and
// timestamps. It also ignores the lists in the status, which areListsLike compares. Slices and maps
// from the template are compared by identity, so a standalone or edited pod does not match.
func (m *model) isLike(a *pod.Pod) bool {
	b := &m.pod
	return a.TypeMeta == b.TypeMeta && isLikeMeta(&a.ObjectMeta, &b.ObjectMeta) &&
		isLikeSpec(&a.Spec, &b.Spec) && isLikeStatus(&a.Status, &b.Status) && m.matchesIndexFields(a)
}

// matchesIndexFields reports whether the pod matches the model in the fields that can depend on the
// completion index: labels, annotations, generateName and hostname.
func (m *model) matchesIndexFields(p *pod.Pod) bool {
	if m.others != nil {
		return m.others.match(p)
	}
	return p.GenerateName == m.pod.GenerateName && p.Spec.Hostname == m.pod.Spec.Hostname &&
		field.SameMap(p.Labels, m.pod.Labels) && field.SameMap(p.Annotations, m.pod.Annotations)
}

func isLikeMeta(a, b *jobsim.ObjectMeta) bool {
	return a.Namespace == b.Namespace && a.ResourceVersion == b.ResourceVersion &&
		a.Generation == b.Generation && a.DeletionTimestamp == b.DeletionTimestamp &&
		a.DeletionGracePeriodSeconds == b.DeletionGracePeriodSeconds &&
		isSame(a.OwnerReferences, b.OwnerReferences) && isSame(a.Finalizers, b.Finalizers)
}

func isLikeSpec(a, b *pod.Spec) bool {
	return a.NodeName == b.NodeName && a.RestartPolicy == b.RestartPolicy &&
		a.PriorityClassName == b.PriorityClassName && a.Affinity == b.Affinity && a.Extra == b.Extra &&
		a.TerminationGracePeriodSeconds == b.TerminationGracePeriodSeconds && a.ActiveDeadlineSeconds == b.ActiveDeadlineSeconds &&
		isSame(a.InitContainers, b.InitContainers) && isSame(a.Containers, b.Containers) &&
		isSame(a.Tolerations, b.Tolerations) && isSame(a.SchedulingGates, b.SchedulingGates) &&
		field.SameMap(a.NodeSelector, b.NodeSelector)
}

func isLikeStatus(a, b *pod.Status) bool {
	return a.ObservedGeneration == b.ObservedGeneration && a.Phase == b.Phase && a.Message == b.Message && a.Reason == b.Reason &&
		a.HostIP == b.HostIP && a.PodIP == b.PodIP && a.QOSClass == b.QOSClass && (a.StartTime == nil) == (b.StartTime == nil)
}

// areListsLike reports whether two statuses have equal conditions and container statuses, ignoring
// timestamps.
func areListsLike(a, b *pod.Status) bool {
	return areLike(a.Conditions, b.Conditions, isLikeCondition) &&
		areLike(a.InitContainerStatuses, b.InitContainerStatuses, isLikeContainer) &&
		areLike(a.ContainerStatuses, b.ContainerStatuses, isLikeContainer)
}

// areSameLists reports whether two statuses share the memory of their start time, conditions and
// container statuses.
func areSameLists(a, b *pod.Status) bool {
	return a.StartTime == b.StartTime && isSame(a.Conditions, b.Conditions) &&
		isSame(a.InitContainerStatuses, b.InitContainerStatuses) && isSame(a.ContainerStatuses, b.ContainerStatuses)
}

func isLikeCondition(a, b pod.Condition) bool {
	a.LastTransitionTime, b.LastTransitionTime = time.Time{}, time.Time{}
	return a == b
}

func isLikeContainer(a, b pod.ContainerStatus) bool {
	same := field.SamePointer(a.Started, b.Started) && isLikeState(&a.State, &b.State) && isLikeState(&a.LastTerminationState, &b.LastTerminationState)
	a.Started, a.State, a.LastTerminationState = b.Started, b.State, b.LastTerminationState
	return same && a == b
}

func isLikeState(a, b *pod.ContainerState) bool {
	if (a.Running == nil) != (b.Running == nil) || (a.Terminated == nil) != (b.Terminated == nil) {
		return false
	}
	return field.SamePointer(a.Waiting, b.Waiting) && (a.Terminated == nil || isLikeEnd(*a.Terminated, *b.Terminated))
}

func isLikeEnd(a, b pod.ContainerStateTerminated) bool {
	a.StartedAt, a.FinishedAt = b.StartedAt, b.FinishedAt
	return a == b
}

// areLike reports whether two slices match element by element. A nil slice does not match an empty
// slice.
func areLike[T any](a, b []T, isLike func(a, b T) bool) bool {
	return (a == nil) == (b == nil) && slices.EqualFunc(a, b, isLike)
}

// isSame reports whether two slices have the same length and share their memory. Empty slices are
// the same if both or neither are nil.
func isSame[T any](a, b []T) bool {
	return len(a) == len(b) && (len(a) > 0 && &a[0] == &b[0] || len(a) == 0 && (a == nil) == (b == nil))
}
