package pod

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// ValidateTemplateUpdate returns an error if a Job's pod template t differs
// from the stored template (old). The path argument is the template's field
// path, such as "spec.template". If the mutable argument is true, the labels,
// the annotations, the scheduling directives and the resources of containers
// may differ.
//
// Deprecated: Use job.ValidateUpdate, which also decides whether the template is mutable.
func ValidateTemplateUpdate(t, old *Template, path string, mutable bool) []*jobsim.FieldError {
	if t == nil || old == nil {
		return field.Nil("PodTemplate")
	}
	var errs field.Errors
	switch p := field.Path(path); {
	case !mutable:
		errs.Immutable(p, *t, *old)
	case !field.Equal(immutablePart(t.Spec), immutablePart(old.Spec)):
		errs.Invalid(p.Child("spec"), t.Spec, field.Immutable)
	}
	return errs.List()
}

// immutablePart returns s without the fields that may change in a suspended Job.
func immutablePart(s Spec) Spec {
	s.NodeSelector, s.Tolerations, s.SchedulingGates = nil, nil, nil
	affinity := field.ValueOr(s.Affinity, Affinity{})
	affinity.NodeAffinity = nil
	s.Affinity = &affinity
	s.InitContainers, s.Containers = withoutResources(s.InitContainers), withoutResources(s.Containers)
	return s
}

func withoutResources(containers []Container) []Container {
	containers = slices.Clone(containers)
	for i := range containers {
		containers[i].Resources = Container{}.Resources
	}
	return containers
}
