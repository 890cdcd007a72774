package job

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// ValidateUpdate validates an update that replaces the stored Job (old) with j,
// and returns its errors, or nil if the update is valid. The errors have the
// API server's wording and order, without duplicates (upstream:
// rest.BeforeUpdate, and ValidateJobUpdate in pkg/apis/batch/validation).
//
// Call [Job.SetDefaults] and [Job.PrepareForUpdate] first. ValidateUpdate does
// not repeat the creation-time checks of the metadata and the generated
// selector, which the stored Job has already passed.
func ValidateUpdate(j, old *Job) []*jobsim.FieldError {
	if j == nil || old == nil {
		return field.Nil("Job")
	}
	var errs field.Errors
	errs.ObjectMetaUpdate("metadata", &j.ObjectMeta, &old.ObjectMeta)
	validateJobSpec(&errs, "spec", &j.Spec, &old.Spec)
	validateSpecUpdate(&errs, "spec", &j.Spec, old)
	validateNameAllowsCompletions(&errs, j)
	return errs.List()
}

func validateSpecUpdate(errs *field.Errors, p field.Path, s *Spec, oldJob *Job) {
	old := &oldJob.Spec
	validateCompletionsUpdate(errs, p, s, old)
	errs.Immutable(p.Child("selector"), s.Selector, old.Selector)
	validateTemplateUpdate(errs, p.Child("template"), &s.Template, &old.Template, hasMutableTemplate(oldJob))
	errs.Immutable(p.Child("completionMode"), s.CompletionMode, old.CompletionMode)
	if !field.Equal(s.PodFailurePolicy, old.PodFailurePolicy) {
		errs.Invalid(p.Child("podFailurePolicy"), field.Internal{Value: s.PodFailurePolicy}, field.Immutable)
	}
	errs.Immutable(p.Child("backoffLimitPerIndex"), s.BackoffLimitPerIndex, old.BackoffLimitPerIndex)
	errs.Immutable(p.Child("managedBy"), s.ManagedBy, old.ManagedBy)
	if !field.Equal(s.SuccessPolicy, old.SuccessPolicy) {
		errs.Invalid(p.Child("successPolicy"), field.Internal{Value: s.SuccessPolicy}, field.Immutable)
	}
}

// validateCompletionsUpdate checks that an update does not change completions. An Indexed Job may
// change completions if the new value equals parallelism (KEP-3715).
func validateCompletionsUpdate(errs *field.Errors, p field.Path, s, old *Spec) {
	at := p.Child("completions")
	if !s.isIndexed() {
		errs.Immutable(at, s.Completions, old.Completions)
		return
	}
	if s.Completions == nil || field.Equal(s.Completions, old.Completions) || field.Equal(s.Completions, s.Parallelism) {
		return
	}
	errs.Invalid(at, *s.Completions, "can only be modified in tandem with "+string(p.Child("parallelism")))
}

// hasMutableTemplate reports whether parts of the stored Job's pod template may be updated
// (KEP-5440). The Job must be suspended and have no active pods. It must also either have no start
// time or have the Suspended condition.
func hasMutableTemplate(j *Job) bool {
	if !j.suspended() || j.Status.Active != 0 {
		return false
	}
	return j.Status.StartTime == nil || j.Status.IsTrue(Suspended)
}
