package pod

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// ValidateUpdate checks an update that replaces the stored pod (old) with p,
// and returns its field errors (upstream: ValidatePodUpdate in
// pkg/apis/core/validation). Call [Pod.SetDefaults] and [Pod.PrepareForUpdate]
// first.
//
// An update may change labels, annotations, finalizers and owner references,
// and may remove scheduling gates. Any other change to the spec is an error.
// This is stricter than Kubernetes, which also allows changes to images,
// activeDeadlineSeconds and tolerations.
func ValidateUpdate(p, old *Pod) []*jobsim.FieldError {
	if p == nil || old == nil {
		return field.Nil("Pod")
	}
	var errs field.Errors
	errs.ObjectMetaUpdate("metadata", &p.ObjectMeta, &old.ObjectMeta)
	validateOnlyDeletedGates(&errs, "spec.schedulingGates", p.Spec.SchedulingGates, old.Spec.SchedulingGates)
	spec := p.Spec
	spec.SchedulingGates = old.Spec.SchedulingGates
	if !field.Equal(spec, old.Spec) {
		errs.Forbidden("spec", "a change of the spec of a pod is not simulated, but for the removal of schedulingGates")
	}
	return errs.List()
}

// validateOnlyDeletedGates rejects an update that adds a scheduling gate (upstream:
// validateOnlyDeletedSchedulingGates).
func validateOnlyDeletedGates(errs *field.Errors, p field.Path, gates, old []SchedulingGate) {
	for i, gate := range gates {
		if !slices.Contains(old, gate) && !slices.Contains(gates[i+1:], gate) {
			errs.Forbidden(p.Index(i).Child("name"), fmt.Sprintf("only deletion is allowed, but found new scheduling gate '%s'", gate.Name))
		}
	}
}

// PrepareForUpdate copies the status from the stored pod (old) to p, because an
// ordinary update cannot change the status. If the spec has changed, it also
// increments p's generation (upstream: podStrategy.PrepareForUpdate).
func (p *Pod) PrepareForUpdate(old *Pod) {
	if old == nil {
		return
	}
	p.Status = old.Status
	if !field.Equal(p.Spec, old.Spec) {
		p.Generation++
	}
}
