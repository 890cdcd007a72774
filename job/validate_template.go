package job

import (
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// validateTemplateUpdate checks that an update leaves the template as it was
// (upstream: validatePodTemplateUpdate). Where mutable is set, what says where the
// pods run may change, their labels and annotations, and the resources of their
// containers (KEP-2926 and KEP-5440).
func validateTemplateUpdate(errs *field.Errors, p field.Path, t, old *pod.Template, mutable bool) {
	switch {
	case mutable && !field.Equal(t.Spec, withMutableOf(old.Spec, &t.Spec)):
		errs.Invalid(p.Child("spec"), showSpec(&t.Spec), field.Immutable)
	case !mutable && !field.Equal(*t, *old):
		errs.Invalid(p, showTemplate(t), field.Immutable)
	}
}

// withMutableOf is the spec with all that may change of another one.
func withMutableOf(s pod.Spec, other *pod.Spec) pod.Spec {
	s.NodeSelector, s.Tolerations, s.SchedulingGates = other.NodeSelector, other.Tolerations, other.SchedulingGates
	s.Affinity = withNodesOf(s.Affinity, other.Affinity)
	s.InitContainers = withResourcesOf(s.InitContainers, other.InitContainers)
	s.Containers = withResourcesOf(s.Containers, other.Containers)
	return s
}

// withNodesOf is the affinity with the node affinity of another one. That an
// affinity is there at all may change where it is about nodes only.
func withNodesOf(a, other *pod.Affinity) *pod.Affinity {
	if a == nil && other == nil {
		return nil
	}
	var changed pod.Affinity
	if a != nil {
		changed = *a
	}
	changed.NodeAffinity = nil
	if other != nil {
		changed.NodeAffinity = other.NodeAffinity
	}
	if other == nil && changed == (pod.Affinity{}) {
		return nil
	}
	return &changed
}

// withResourcesOf are the containers with the resources of others, where these
// have the same name at the same place and are as many (upstream:
// validatePodResourceUpdatesOnly).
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
