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
	p := j.NewPod(job.Creation{})
	p.SetDefaults()
	p.PrepareForCreate()
	for _, err := range pod.Validate(p) {
		if strings.HasPrefix(err.Field, "spec.") {
			return err
		}
	}
	return nil
}
