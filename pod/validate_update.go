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
// and may remove scheduling gates. While the old pod has gates, the update may
// also narrow the node selector and the node affinity. Any other change to the
// spec is an error.
// This is stricter than Kubernetes, which also allows changes to images,
// activeDeadlineSeconds and tolerations.
func ValidateUpdate(p, old *Pod) []*jobsim.FieldError {
	if p == nil || old == nil {
		return field.Nil("Pod")
	}
	var errs field.Errors
	errs.ObjectMetaUpdate("metadata", &p.ObjectMeta, &old.ObjectMeta)
	validateOnlyDeletedGates(&errs, "spec.schedulingGates", p.Spec.SchedulingGates, old.Spec.SchedulingGates)
	// Undo the allowed changes in a copy of the spec. Any difference that remains is an error.
	spec := p.Spec
	spec.SchedulingGates = old.Spec.SchedulingGates
	if len(old.Spec.SchedulingGates) > 0 {
		validateNarrowing(&errs, &spec, &old.Spec)
		affinity := field.ValueOr(spec.Affinity, Affinity{})
		before := field.ValueOr(old.Spec.Affinity, Affinity{})
		affinity.NodeAffinity = before.NodeAffinity
		if field.Equal(affinity, before) {
			spec.Affinity = old.Spec.Affinity
		}
		spec.NodeSelector = old.Spec.NodeSelector
	}
	if !field.Equal(spec, old.Spec) {
		errs.Forbidden("spec", "this change to a pod's spec is not simulated; removing schedulingGates is supported")
	}
	return errs.List()
}

// validateNarrowing rejects a node selector or node affinity that could select more nodes than
// before (upstream: validateNodeSelectorMutation, validateNodeAffinityMutation).
func validateNarrowing(errs *field.Errors, s, old *Spec) {
	for key, value := range old.NodeSelector {
		if now, ok := s.NodeSelector[key]; !ok || now != value {
			errs.Invalid("spec.nodeSelector", s.NodeSelector, "only additions to spec.nodeSelector are allowed (no mutations or deletions)")
			break
		}
	}
	errs.Labels("spec.nodeSelector", s.NodeSelector)
	if !field.Equal(s.Affinity, old.Affinity) {
		validateAffinity(errs, "spec.affinity", s.Affinity, allowancesOf(&Template{Spec: *old}))
	}
	const path field.Path = "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms"
	terms := requiredNodeTerms(s)
	oldTerms := requiredNodeTerms(old)
	if len(oldTerms) > 0 && len(terms) != len(oldTerms) {
		errs.Invalid(path, field.Internal{Value: terms}, "no additions/deletions to non-empty NodeSelectorTerms list are allowed")
		return
	}
	for i, was := range oldTerms {
		if t := terms[i]; !narrowsTerm(t, was) {
			errs.Invalid(path.Index(i), field.Internal{Value: t}, "only additions are allowed (no mutations or deletions)")
		}
	}
}

// narrowsTerm reports whether t selects no more nodes than old, because it only appends requirements.
func narrowsTerm(t, old NodeSelectorTerm) bool {
	isEmpty := func(t NodeSelectorTerm) bool { return len(t.MatchExpressions)+len(t.MatchFields) == 0 }
	if isEmpty(old) { // it selects no node
		return isEmpty(t)
	}
	startsWith := func(list, prefix []NodeSelectorRequirement) bool {
		if len(prefix) == 0 {
			return true
		}
		return len(list) >= len(prefix) && field.Equal(list[:len(prefix)], prefix)
	}
	return startsWith(t.MatchExpressions, old.MatchExpressions) && startsWith(t.MatchFields, old.MatchFields)
}

// requiredNodeTerms returns the terms of the required node affinity, or nil if there is none.
func requiredNodeTerms(s *Spec) []NodeSelectorTerm {
	if s.Affinity == nil || s.Affinity.NodeAffinity == nil {
		return nil
	}
	required := s.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if required == nil {
		return nil
	}
	return required.NodeSelectorTerms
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
