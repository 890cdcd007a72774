package cronjob

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
)

// jobSpecPath is the field path of the Job spec within a CronJob.
const jobSpecPath = "spec.jobTemplate.spec"

// Warnings returns the warnings that the API server sends when c is created. c
// must have its defaults set (upstream: cronJobStrategy.WarningsOnCreate).
func Warnings(c *CronJob) []string {
	if c == nil {
		return nil
	}
	var warnings []string
	if msgs := field.IsDNS1123Label(c.Name); len(msgs) > 0 {
		warnings = append(warnings, fmt.Sprintf("metadata.name: this is used in Pod names and hostnames, "+
			"which can result in surprising behavior; a DNS label is recommended: %v", msgs))
	}
	return append(warnings, job.SpecWarnings(jobSpecPath, &c.Spec.JobTemplate.Spec)...)
}

// UpdateWarnings returns the warnings that the API server sends when c replaces
// the stored CronJob (old). Call [CronJob.PrepareForUpdate] first (upstream:
// cronJobStrategy.WarningsOnUpdate). As in Kubernetes, the warning about a TZ
// prefix in the schedule gives the field path as "spec.spec.schedule".
func UpdateWarnings(c, old *CronJob) []string {
	if c == nil || old == nil {
		return nil
	}
	var warnings []string
	if c.Generation != old.Generation {
		warnings = job.SpecWarnings(jobSpecPath, &c.Spec.JobTemplate.Spec)
	}
	if hasZone(c.Spec.Schedule) {
		warnings = append(warnings, "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, "+
			"see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details")
	}
	return warnings
}
