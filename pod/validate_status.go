package pod

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// ValidateStatusUpdate checks the change from the status of the stored pod
// (old) to the status of p, and returns its field errors, or nil if it is
// valid. The errors have the same order and wording as the API server's
// (upstream: ValidatePodStatusUpdate in pkg/apis/core/validation). Both pods
// must have the same spec and metadata.
//
// Like the API server, it does not validate the phase or the Status field of a
// condition.
func ValidateStatusUpdate(p, old *Pod) []*jobsim.FieldError {
	if p == nil || old == nil {
		return field.Nil("Pod")
	}
	return field.Check("status", func(errs *field.Errors, at field.Path) {
		validateConditions(errs, at.Child("conditions"), p.Status.Conditions)
		validateObservedGeneration(errs, at, p.Status.ObservedGeneration)
		s, before := &old.Spec, &old.Status
		validateStates(errs, at.Child("containerStatuses"), s, s.Containers, p.Status.ContainerStatuses, before.ContainerStatuses)
		validateStates(errs, at.Child("initContainerStatuses"), s, s.InitContainers, p.Status.InitContainerStatuses, before.InitContainerStatuses)
	})
}

// builtIn lists the standard pod condition types, whose names need no validation.
var builtIn = []ConditionType{Scheduled, Ready, Initialized, ContainersReady, ReadyToStartContainers, DisruptionTarget}

// validateConditions validates status.conditions (upstream: validatePodConditions).
func validateConditions(errs *field.Errors, p field.Path, conditions []Condition) {
	for i := range conditions {
		c := &conditions[i]
		if c.ObservedGeneration >= 0 && slices.Contains(builtIn, c.Type) {
			continue
		}
		at := p.Index(i)
		validateObservedGeneration(errs, at, c.ObservedGeneration)
		errs.InvalidEach(at.Child("Type"), string(c.Type), field.IsQualifiedName(string(c.Type)))
	}
}

func validateObservedGeneration(errs *field.Errors, p field.Path, n int64) {
	if n < 0 {
		errs.Invalid(p.Child("observedGeneration"), n, "must be a non-negative integer")
	}
}

// validateStates rejects a status update in which a terminated container leaves that state although
// it must not be restarted (upstream: ValidateContainerStateTransition,
// ValidateInitContainerStateTransition).
func validateStates(errs *field.Errors, p field.Path, s *Spec, containers []Container, statuses, old []ContainerStatus) {
	if s.AllContainersCouldRestart() {
		return
	}
	for i := range old {
		end := old[i].State.Terminated
		if end == nil {
			continue
		}
		k := i // try the same position first, because the kubelet keeps statuses in order
		if k >= len(statuses) || statuses[k].Name != old[i].Name {
			k = slices.IndexFunc(statuses, func(c ContainerStatus) bool { return c.Name == old[i].Name })
		}
		if k < 0 || statuses[k].State.Terminated != nil {
			continue
		}
		c := slices.IndexFunc(containers, func(c Container) bool { return c.Name == old[i].Name })
		if c < 0 || !s.ContainerShouldRestart(&containers[c], end.ExitCode) {
			errs.Forbidden(p.Index(i).Child("state"), "may not be transitioned to non-terminated state")
		}
	}
}
