package job

import (
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// validateTemplateUpdate checks that an update does not change the pod template (upstream:
// validatePodTemplateUpdate). If mutable is true, the scheduling directives, labels, annotations
// and container resources may change (KEP-2926 and KEP-5440).
func validateTemplateUpdate(errs *field.Errors, p field.Path, t, old *pod.Template, mutable bool) {
	switch {
	case mutable && !field.Equal(t.Spec, withMutableOf(old.Spec, &t.Spec)):
		errs.Invalid(p.Child("spec"), showSpec(&t.Spec), field.Immutable)
	case !mutable && !field.Equal(*t, *old):
		errs.Invalid(p, showTemplate(t), field.Immutable)
	}
}

// withMutableOf returns s with the fields that may change in a suspended Job copied from other.
func withMutableOf(s pod.Spec, other *pod.Spec) pod.Spec {
	s.NodeSelector, s.Tolerations, s.SchedulingGates = other.NodeSelector, other.Tolerations, other.SchedulingGates
	s.Affinity = withNodesOf(s.Affinity, other.Affinity)
	s.InitContainers = withResourcesOf(s.InitContainers, other.InitContainers)
	s.Containers = withResourcesOf(s.Containers, other.Containers)
	return s
}

// withNodesOf returns a copy of the affinity a with its node affinity taken from other. If other is
// nil and the copy would be empty, it returns nil, so that the two compare as equal.
func withNodesOf(a, other *pod.Affinity) *pod.Affinity {
	changed := field.ValueOr(a, pod.Affinity{})
	changed.NodeAffinity = field.ValueOr(other, pod.Affinity{}).NodeAffinity
	if other == nil && changed == (pod.Affinity{}) {
		return nil
	}
	return &changed
}

// withResourcesOf returns containers with the resources copied from others. It copies only between
// containers with the same name and position, and only if both lists have the same length
// (upstream: validatePodResourceUpdatesOnly).
func withResourcesOf(containers, others []pod.Container) []pod.Container {
	if len(containers) != len(others) {
		return containers
	}
	containers = slices.Clone(containers)
	for i := range containers {
		if containers[i].Name == others[i].Name {
			containers[i].Resources = others[i].Resources
		}
	}
	return containers
}
