package obstacle

import (
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Refusal returns the error with which the API server refuses each pod of a valid Job, or nil if the pods are valid.
// The error's field is relative to the pod.
func Refusal(j *job.Job) *jobsim.FieldError {
	if !podrules.MayBeInvalidAsPod(&j.Spec.Template.Spec) {
		return nil
	}
	j = clone.Of(j)
	j.SetDefaults()
	j.PrepareForCreate() // matchLabelKeys may name a generated label
	return firstErrorBelow("spec.", j.NewPod(job.Creation{}))
}

// hasInvalidResources reports whether the pod's own resources are invalid once the API server has completed them.
func hasInvalidResources(s *pod.Spec) bool {
	return s.Extra != nil && s.Extra.Resources != nil && firstErrorBelow("spec.resources", &pod.Pod{Spec: *s}) != nil
}

// firstErrorBelow validates a copy of a new pod, and returns the first error whose field has the prefix, or nil.
func firstErrorBelow(prefix string, p *pod.Pod) *jobsim.FieldError {
	p = clone.Of(p)
	p.SetDefaults()
	p.PrepareForCreate()
	for _, err := range pod.Validate(p) {
		if strings.HasPrefix(err.Field, prefix) {
			return err
		}
	}
	return nil
}
