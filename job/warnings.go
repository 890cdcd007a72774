package job

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// Above these limits, the API server warns that the status of an Indexed Job may become too large
// (upstream: pkg/api/job/warnings.go).
const (
	completionsSoftLimit                        = 100_000
	parallelismSoftLimitForUnlimitedCompletions = 10_000
)

// Warnings returns the warnings that the API server sends when j is created. j
// must have its defaults set (upstream: jobStrategy.WarningsOnCreate).
func Warnings(j *Job) []string {
	if j == nil {
		return nil
	}
	var warnings []string
	if msgs := field.IsDNS1123Label(j.Name); len(msgs) > 0 {
		warnings = append(warnings, fmt.Sprintf("metadata.name: this is used in Pod names and hostnames, "+
			"which can result in surprising behavior; a DNS label is recommended: %v", msgs))
	}
	return append(warnings, SpecWarnings("spec", &j.Spec)...)
}

// UpdateWarnings returns the warnings that the API server sends when j replaces
// the stored Job (old). Call [Job.PrepareForUpdate] first (upstream:
// jobStrategy.WarningsOnUpdate).
func UpdateWarnings(j, old *Job) []string {
	if j == nil || old == nil || j.Generation == old.Generation {
		return nil
	}
	return SpecWarnings("spec", &j.Spec)
}

// SpecWarnings returns the API server's warnings for a Job spec (upstream:
// WarningsForJobSpec). The path argument is the spec's field path, such as
// "spec" or "spec.jobTemplate.spec". Use it with [ValidateTemplateSpec] for a
// resource that contains a Job template.
func SpecWarnings(path string, s *Spec) []string {
	if s == nil {
		return nil
	}
	var warnings []string
	manyCompletions := field.ValueOr(s.Completions, 0) > completionsSoftLimit
	if s.isIndexed() && manyCompletions && field.ValueOr(s.Parallelism, 0) > parallelismSoftLimitForUnlimitedCompletions {
		warnings = append(warnings, path+": In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, "+
			"Kubernetes might not be able to track completedIndexes when a big number of indexes fail")
	}
	return append(warnings, pod.TemplateWarnings(path+".template", &s.Template)...)
}
