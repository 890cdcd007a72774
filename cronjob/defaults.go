package cronjob

import (
	"cmp"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// These are the numbers of finished Jobs to keep if the spec sets no history limits.
const (
	defaultSuccessfulJobsHistoryLimit = 3
	defaultFailedJobsHistoryLimit     = 1
)

// SetDefaults sets unset fields to their defaults, as the API server does
// (upstream: SetObjectDefaults_CronJob in pkg/apis/batch/v1). It is idempotent.
//
// In the Job template, only the pod template and podFailurePolicy are
// defaulted. Other fields, such as backoffLimit, get their defaults when each
// Job is created.
func (c *CronJob) SetDefaults() {
	s := &c.Spec
	s.ConcurrencyPolicy = cmp.Or(s.ConcurrencyPolicy, AllowConcurrent)
	field.SetDefault(&s.Suspend, false)
	field.SetDefault(&s.SuccessfulJobsHistoryLimit, defaultSuccessfulJobsHistoryLimit)
	field.SetDefault(&s.FailedJobsHistoryLimit, defaultFailedJobsHistoryLimit)
	s.JobTemplate.Spec.SetTemplateDefaults()
}

// PrepareForCreate clears the status and sets the generation to 1. The API
// server does this to a new CronJob between defaulting and validation
// (upstream: cronJobStrategy in pkg/registry/batch/cronjob).
func (c *CronJob) PrepareForCreate() {
	c.Status = Status{}
	c.Generation = 1
}

// PrepareForUpdate prepares c to replace the stored CronJob, which is passed as
// old. It does what the API server does between defaulting and validation. It
// copies the status, UID and server-set timestamps from the stored CronJob. It
// sets c's generation to the stored generation, plus one if the spec changed.
func (c *CronJob) PrepareForUpdate(old *CronJob) {
	if old == nil {
		return
	}
	c.Status = old.Status
	field.KeepServerManaged(&c.ObjectMeta, &old.ObjectMeta, !field.Equal(c.Spec, old.Spec))
}
